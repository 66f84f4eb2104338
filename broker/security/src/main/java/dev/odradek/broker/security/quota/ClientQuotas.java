package dev.odradek.broker.security.quota;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The quotas of users and clients as they are now. Where nobody has one, a request costs one
/// volatile read.
///
/// Bytes are spread evenly: after a quiet time there may come at once what the quota gives in one
/// window, and from then on every answer has its client wait until the quota has made up for it.
/// Source: KIP-124, KIP-219, KIP-599.
public final class ClientQuotas implements RequestQuotas, MutationQuotas, AutoCloseable {
    /// Clients choose their ids, so there may be any number.
    private static final int CLIENTS_MAX = 10_000;

    private static final int REMEMBERED_ID_MAX = 256;

    /// A fetch gets no more than makes its client wait for this part of a window.
    private static final int FETCHES_PER_WINDOW = 10;

    private final Clock clock;
    private final @Nullable AskedQuotas asked;
    private final UsedQuotas used;

    /// Null while nobody has a quota.
    private volatile @Nullable Quotas quotas;

    /// The quotas of one image.
    ///
    /// @param clients what they are for each client that was seen since
    private record Quotas(
            Map<QuotaKind, QuotaLimits> limits,
            BoundedCache<Client, Map<QuotaKind, Allowance>> clients) {}

    private record Client(String user, String id) {}

    public ClientQuotas(Clock clock, BrokerConfig config) {
        this(clock, config, null);
    }

    /// @param asked decides in place of the cluster's metadata; null where those do
    public ClientQuotas(Clock clock, BrokerConfig config, @Nullable AskedQuotas asked) {
        this.asked = asked;
        this.clock = clock;
        this.used = new UsedQuotas(clock, config);
    }

    /// Takes the quotas of a new image; on the metadata queue.
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (asked != null) {
            asked.plugged().onImage(delta, image);
            return;
        }
        if (delta.clientQuotas().isEmpty()) {
            return;
        }
        Map<QuotaKind, QuotaLimits> limits = new EnumMap<>(QuotaKind.class);
        for (QuotaKind kind : QuotaKind.values()) {
            var ofKind = new QuotaLimits(kind, image);
            if (!ofKind.isEmpty()) {
                limits.put(kind, ofKind);
            }
        }
        quotas = limits.isEmpty() ? null : new Quotas(limits, new BoundedCache<>(CLIENTS_MAX));
        used.forgetIdle();
    }

    @Override
    public Charge begin(RequestContext context, Message request, int sizeBytes) {
        Quotas now = quotas;
        if ((now == null && asked == null)
                || isOfNode(context, request)
                || context.connection().awaitsLogin()) {
            return Charge.NONE;
        }
        Map<QuotaKind, Allowance> allowances;
        if (now == null) {
            // Filled later, if the answer is not there yet.
            allowances =
                    requireNonNull(asked)
                            .of(
                                    context.principal(),
                                    context.connection().built(),
                                    context.clientId(),
                                    used);
        } else {
            allowances =
                    allowances(now, new Client(context.principal().name(), context.clientId()));
            if (allowances.isEmpty()) {
                return Charge.NONE;
            }
        }
        Allowance fetch = allowances.get(QuotaKind.FETCH);
        if (fetch != null) {
            if (request instanceof FetchRequest wanted) {
                wanted.maxBytes(Math.min(wanted.maxBytes(), room(fetch)));
            } else if (request instanceof ShareFetchRequest wanted) {
                wanted.maxBytes(Math.min(wanted.maxBytes(), room(fetch)));
            }
        }
        return new ClientCharge(
                clock, allowances, request instanceof ProduceRequest ? sizeBytes : 0);
    }

    /// How many bytes a fetch may get; one batch comes in any case.
    private int room(Allowance fetch) {
        return (int)
                Math.max(1, fetch.room(used.windowMs() / FETCHES_PER_WINDOW, clock.nanoTime()));
    }

    @Override
    public MutationQuota of(ControllerContext context, int refusalSince) {
        Quotas now = quotas;
        if ((now == null && asked == null) || context.isLocal()) {
            return MutationQuota.UNLIMITED;
        }
        Map<QuotaKind, Allowance> allowances =
                now == null
                        ? requireNonNull(asked).known(context.principal(), context.clientId())
                        : allowances(
                                now, new Client(context.principal().name(), context.clientId()));
        Allowance allowance = allowances.get(QuotaKind.MUTATION);
        return allowance == null
                ? MutationQuota.UNLIMITED
                : new ClientMutations(clock, allowance, context.apiVersion() >= refusalSince);
    }

    /// Whether [#of] knows a client only after [#whenKnown].
    public boolean areAsked() {
        return asked != null;
    }

    /// Has `then` run when it is known what a client may change: at once, or on a thread that may
    /// wait. A client that takes another id for each request would never be held to a quota else.
    public void whenKnown(RequestContext client, Runnable then) {
        if (asked == null) {
            then.run();
        } else {
            asked.whenKnown(
                    client.principal(), client.connection().built(), client.clientId(), used, then);
        }
    }

    @Override
    public void close() {
        if (asked != null) {
            asked.close();
        }
    }

    /// What nodes ask of each other must not wait for clients.
    private static boolean isOfNode(RequestContext context, Message request) {
        return context.role() == ListenerRole.CONTROLLER
                || request instanceof WriteTxnMarkersRequest
                || (request instanceof FetchRequest fetch
                        && (fetch.replicaId() >= 0 || fetch.replicaState().replicaId() >= 0));
    }

    /// Clients with very long ids are looked up each time, so that they fill no memory.
    private Map<QuotaKind, Allowance> allowances(Quotas now, Client client) {
        Map<QuotaKind, Allowance> known = now.clients().get(client);
        if (known != null) {
            return known;
        }
        if (used.isFull()) {
            Set<QuotaUse> forgotten = used.forgetIdle();
            now.clients()
                    .removeIf(allowances ->
                            allowances.values().stream()
                                    .map(Allowance::used)
                                    .anyMatch(forgotten::contains));
        }
        Map<QuotaKind, Allowance> found = new EnumMap<>(QuotaKind.class);
        now.limits()
                .forEach((kind, limits) -> {
                    SharedQuota quota = limits.of(client.user(), client.id());
                    if (quota != null) {
                        found.put(kind, used.of(quota));
                    }
                });
        if (client.id().length() <= REMEMBERED_ID_MAX) {
            now.clients().putIfAbsent(client, found);
        }
        return found;
    }

    /// What is used of each quota of the kind.
    public List<ClientUse> uses(QuotaKind kind) {
        return used.now(kind);
    }

    /// How many quotas are remembered with what was used of them; for tests.
    int limiterCount() {
        return used.size();
    }
}
