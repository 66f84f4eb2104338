package dev.odradek.broker.security.quota;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.dispatch.RecordingSlot;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.forward.ForwardedHandler;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests quotas from a custom quota callback, in virtual time.
class QuotaCallbackCacheTest {
    private static final int QUOTA = 1_000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final PerClient plugin = new PerClient();
    private final QuotaCallbackCache cache =
            new QuotaCallbackCache(plugin, clock, tasks.pool("quota", 2), 10_000);
    private final ClientQuotas quotas =
            new ClientQuotas(
                    clock,
                    BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of())),
                    Authorization.NONE,
                    cache,
                    10_000);
    private final TestConnection broker = new TestConnection(tasks, ListenerRole.BROKER);

    /// Gives each client ID its own quota.
    private static final class PerClient implements QuotaCallbackPlugin {
        private final List<PrincipalBuilder.@Nullable CustomPrincipal> seen = new ArrayList<>();
        private boolean isBroken;
        private int perSecond = QUOTA;

        @Override
        public @Nullable Map<QuotaKind, Limit> limits(
                Principal principal,
                PrincipalBuilder.@Nullable CustomPrincipal built,
                String clientId) {
            seen.add(built);
            var limit = new Limit(Map.of("client-id", clientId), perSecond);
            return isBroken ? null : Map.of(QuotaKind.PRODUCE, limit, QuotaKind.MUTATION, limit);
        }

        @Override
        public boolean onImage(ImageDelta delta, ClusterImage image) {
            return true;
        }
    }

    /// Gives a new limit to each combination of the attributes that a callback can see.
    private static final class PerTenant implements QuotaCallbackPlugin {
        private final Map<List<Object>, Double> limits = new HashMap<>();
        private double last;

        double limit(Principal principal, String clientId) {
            return limits.computeIfAbsent(
                    List.of(
                            principal.name(),
                            principal.isByToken(),
                            principal.fingerprint(),
                            clientId),
                    _ -> ++last);
        }

        @Override
        public Map<QuotaKind, Limit> limits(
                Principal principal,
                PrincipalBuilder.@Nullable CustomPrincipal built,
                String clientId) {
            return Map.of(QuotaKind.PRODUCE, new Limit(Map.of(), limit(principal, clientId)));
        }

        @Override
        public boolean onImage(ImageDelta delta, ClusterImage image) {
            return true;
        }
    }

    private record ImmediateProduce() implements RequestHandler<ProduceRequest, ProduceResponse> {
        @Override
        public Api<ProduceRequest, ProduceResponse> api() {
            return Apis.PRODUCE;
        }

        @Override
        public void handle(
                RequestContext context,
                ProduceRequest request,
                Responder<ProduceResponse> responder) {
            responder.send(new ProduceResponse());
        }
    }

    private RequestContext from(String clientId) {
        return new RequestContext((short) 7, 1, clientId, 0, broker.state());
    }

    /// Returns the throttle time in ms.
    private int produce(String clientId, int sizeBytes) {
        var request = new ProduceRequest();
        var pending = quotas.pendingFor(from(clientId), request);
        tasks.runDue();
        RequestQuotas known = pending == null ? quotas : pending.resultNow();
        return known.begin(from(clientId), request, sizeBytes).completed(new ProduceResponse());
    }

    /// The handler responds at once, before any worker can run.
    @Test
    void firstRequestOfNewClientIsThrottled() {
        var dispatcher = new RequestDispatcher();
        dispatcher.install(List.of(new ImmediateProduce()), quotas);
        short version = 12;
        var writer = new MessageWriter(Unpooled.buffer());
        new RequestHeader()
                .requestApiKey(Apis.PRODUCE.key().id())
                .requestApiVersion(version)
                .clientId("new")
                .write(writer, Apis.PRODUCE.requestHeaderVersion(version));
        new ProduceRequest().transactionalId("x".repeat(3 * QUOTA)).write(writer, version);
        int sizeBytes = writer.sizeBytes();
        var slot = new RecordingSlot();

        dispatcher.dispatch(broker.state(), writer.buffer(), 0, slot);
        tasks.runDue();

        assertThat(slot.responses.getFirst().body().throttleTimeMs()).isEqualTo(sizeBytes - QUOTA);
    }

    /// Compares with a call of the callback for each request.
    @Test
    void cachedLimitsEqualThoseOfTheCallback() {
        var random = new Random(1);
        var callback = new PerTenant();
        var cached = new QuotaCallbackCache(callback, clock, tasks.pool("tenant-quota", 2), 100);
        for (int step = 0; step < 500; step++) {
            switch (random.nextInt(20)) {
                case 0 -> {
                    callback.limits.clear();
                    cached.onImage(new ImageDelta(ClusterImage.EMPTY), ClusterImage.EMPTY);
                }
                case 1 -> {
                    // The callback changes its limits by itself, while all clients are idle.
                    callback.limits.clear();
                    tasks.runForMs(2_000);
                }
                default -> tasks.runForMs(random.nextInt(200));
            }
            String clientId = "client" + random.nextInt(2);
            var principal =
                    new Principal(
                            "User",
                            "user" + random.nextInt(2),
                            random.nextBoolean(),
                            "tenant" + random.nextInt(2));
            broker.state().principal(principal);

            var lookup = cached.of(from(clientId), quotas.usage());
            tasks.runDue();

            assertThat(List.of(lookup.resultNow(), cached.cached(principal, clientId)))
                    .as("step %d", step)
                    .extracting(found -> requireNonNull(found.get(QuotaKind.PRODUCE)).perSecond())
                    .containsOnly(callback.limit(principal, clientId));
        }
    }

    @Test
    void changedQuotaAppliesToNextRequest() {
        assertThat(produce("app", 0)).isZero();

        plugin.perSecond = QUOTA / 10;
        quotas.onImage(new ImageDelta(ClusterImage.EMPTY), ClusterImage.EMPTY);

        assertThat(produce("app", QUOTA)).isEqualTo(9_000);
    }

    @Test
    void onlyIdleClientWaitsForRefresh() {
        produce("app", 0);

        tasks.runForMs(1_000);
        assertThat(quotas.pendingFor(from("app"), new ProduceRequest())).isNull();
        tasks.runDue();
        assertThat(plugin.seen).hasSize(2);

        tasks.runForMs(2_000);
        assertThat(quotas.pendingFor(from("app"), new ProduceRequest())).isNotDone();
    }

    @Test
    void keepsLastLimitWhileCallbackFails() {
        assertThat(produce("app", 11 * QUOTA)).isEqualTo(10_000);
        plugin.isBroken = true;
        tasks.runForMs(10_000);

        assertThat(produce("app", QUOTA)).isEqualTo(1_000);
        assertThat(plugin.seen).hasSize(2);
    }

    @Test
    void boundsCacheOfClientIds() {
        for (int i = 0; i < 30_000; i++) {
            produce("client-" + i, 100);
            if (i % 1_000 == 0) {
                tasks.runForMs(1_000);
            }
        }
        assertThat(cache.clientCount()).isLessThanOrEqualTo(10_000);
        assertThat(quotas.limiterCount()).isLessThanOrEqualTo(20_000);
    }

    @Test
    void activeClientKeepsItsQuotaDuringAFloodOfClientIds() {
        assertThat(produce("app", 11 * QUOTA)).isEqualTo(10_000);
        // If the entry were evicted, the failing callback would leave the client without a quota.
        plugin.isBroken = true;

        for (int i = 0; i < 30_000; i++) {
            produce("client-" + i, 100);
            if (i % 1_000 == 0) {
                assertThat(produce("app", 1)).isGreaterThanOrEqualTo(10_000);
            }
        }
    }

    @Test
    void enforcesQuotasForLongClientIds() {
        String id = "x".repeat(32_000);
        assertThat(produce(id + "1", 11 * QUOTA)).isEqualTo(10_000);
        assertThat(produce(id + "1", QUOTA)).isEqualTo(11_000);
        assertThat(produce(id + "2", QUOTA)).isZero();
        assertThat(ShortName.of(id)).hasSizeLessThan(100);
    }

    @Test
    void cachesNothingForUnauthenticatedClient() {
        broker.state().awaitsAuthentication(true);
        assertThat(produce("app", 11 * QUOTA)).isZero();
        assertThat(cache.clientCount()).isZero();

        broker.state().awaitsAuthentication(false);
        assertThat(produce("app", 11 * QUOTA)).isPositive();
    }

    /// Otherwise a client could evade the quota by using a new client ID for each request.
    @Test
    void topicMutationsWaitForFirstCallbackResult() {
        var alice = new Principal("User", "alice");
        var built = new PrincipalBuilder.CustomPrincipal(alice, new Object(), new byte[0]);
        broker.state().setCustomPrincipal(built);
        broker.state().principal(alice);
        List<MutationQuota> found = new ArrayList<>();
        RequestContext context = from("new");
        quotas.whenKnown(
                context,
                () -> found.add(quotas.of(ForwardedHandler.controllerContext(context), 6)));
        assertThat(found).isEmpty();
        tasks.runDue();

        MutationQuota quota = found.getFirst();
        assertThat(quota.take(12 * QUOTA).isFailure()).isFalse();
        assertThat(quota.take(1).code()).isEqualTo(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
        assertThat(plugin.seen).containsExactly(built);
    }
}
