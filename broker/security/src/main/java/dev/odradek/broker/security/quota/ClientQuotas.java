package dev.odradek.broker.security.quota;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.broker.dispatch.RequestQuotas.Charge;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The current user and client quotas. If no quota is configured, a request costs one volatile
/// read. Otherwise it takes no lock, however many clients there are.
///
/// Throughput is smoothed: after an idle period, a client may burst up to one window's worth of
/// quota. After that, each response throttles the client until its usage is back within the quota.
/// Consumers that share a quota therefore take turns. Kafka instead admits eleven windows' worth
/// and then nothing, and discards what a throttled fetch has read.
///
/// Source: KIP-124, KIP-219, KIP-599.
public final class ClientQuotas implements RequestQuotas, MutationQuotas, AutoCloseable {
    private static final int HEAP_BYTES_PER_CLIENT = 16 * 1024;

    /// Limits the size of a fetch, so that its throttle time is at most the quota window divided by
    /// this number.
    private static final int FETCHES_PER_WINDOW = 10;

    private final Clock clock;
    private final @Nullable QuotaCallbackCache callbackCache;
    private final QuotaUsageTracker usage;
    private final InterNodeTraffic interNode;

    private final Map<QuotaKind, QuotaLimits> limits = new EnumMap<>(QuotaKind.class);
    private volatile boolean hasLimits;

    /// @param callbackCache the custom quota callback that replaces the quotas in the cluster
    ///   metadata; null if there is none
    /// @param clientsMax see [#clientsMax]
    public ClientQuotas(
            Clock clock,
            BrokerConfig config,
            Authorization authorization,
            @Nullable QuotaCallbackCache callbackCache,
            int clientsMax) {
        this.interNode = new InterNodeTraffic(authorization);
        this.callbackCache = callbackCache;
        this.clock = clock;
        this.usage = new QuotaUsageTracker(clock, config, 2 * clientsMax);
        for (QuotaKind kind : QuotaKind.values()) {
            limits.put(kind, new QuotaLimits(kind));
        }
    }

    /// Returns the number of clients above which idle ones are forgotten. There must be a limit,
    /// because clients choose their own IDs.
    public static int clientsMax(long heapBytes) {
        return Math.clamp(heapBytes / HEAP_BYTES_PER_CLIENT, 10_000, 100_000);
    }

    /// Applies the quotas of a new metadata image. Called on the metadata queue.
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (callbackCache != null) {
            callbackCache.onImage(delta, image);
            return;
        }
        boolean hasRemoved = false;
        for (var change : delta.clientQuotas().entrySet()) {
            Map<String, Double> quotas =
                    change.getValue().isPresent() ? change.getValue().get() : Map.of();
            for (QuotaLimits ofKind : limits.values()) {
                hasRemoved |= ofKind.set(change.getKey(), quotas);
            }
        }
        hasLimits = !limits.values().stream().allMatch(QuotaLimits::isEmpty);
        if (hasRemoved) {
            // Waiting fetches still refer to the usage of the quotas that remain.
            usage.evictIdle(key -> !isConfigured(key));
        }
    }

    private boolean isConfigured(SharedQuota.Key key) {
        SharedQuota quota = requireNonNull(limits.get(key.kind())).of(key.user(), key.clientId());
        return quota != null && quota.key().equals(key);
    }

    @Override
    public @Nullable CompletableFuture<RequestQuotas> pendingFor(
            RequestContext context, Message request) {
        if (callbackCache == null || isExempt(context, request)) {
            return null;
        }
        CompletableFuture<Map<QuotaKind, Allowance>> lookup = callbackCache.of(context, usage);
        // The result is passed on, because the cache may evict it before the request starts.
        return lookup.isDone()
                ? null
                : lookup.thenApply(
                        found -> (_, _, sizeBytes) -> charge(context, request, sizeBytes, found));
    }

    @Override
    public Charge begin(RequestContext context, Message request, int sizeBytes) {
        if ((!hasLimits && callbackCache == null) || isExempt(context, request)) {
            return Charge.NONE;
        }
        return charge(
                context,
                request,
                sizeBytes,
                callbackCache == null
                        ? configuredAllowances(context, request)
                        : callbackCache.cached(context.principal(), context.clientId()));
    }

    private boolean isExempt(RequestContext context, Message request) {
        return context.connection().awaitsAuthentication() || interNode.includes(context, request);
    }

    private Map<QuotaKind, Allowance> configuredAllowances(
            RequestContext context, Message request) {
        Map<QuotaKind, Allowance> allowances = new EnumMap<>(QuotaKind.class);
        for (QuotaKind kind : QuotaKind.chargedFor(request)) {
            if (allowance(kind, context.principal(), context.clientId())
                    instanceof Allowance found) {
                allowances.put(kind, found);
            }
        }
        return allowances;
    }

    private Charge charge(
            RequestContext context,
            Message request,
            int sizeBytes,
            Map<QuotaKind, Allowance> allowances) {
        if (allowances.isEmpty()) {
            return Charge.NONE;
        }
        Allowance fetch = allowances.get(QuotaKind.FETCH);
        return new ClientCharge(
                clock,
                allowances,
                request instanceof ProduceRequest ? sizeBytes : 0,
                fetch == null ? null : beginFetch(context, request, fetch));
    }

    /// Limits the size of a fetch. Returns null for other requests.
    private @Nullable FetchCharge beginFetch(
            RequestContext context, Message request, Allowance allowance) {
        if (request instanceof FetchRequest fetch) {
            fetch.maxBytes(Math.min(fetch.maxBytes(), maxFetchBytes(allowance)));
        } else if (request instanceof ShareFetchRequest fetch) {
            fetch.maxBytes(Math.min(fetch.maxBytes(), maxFetchBytes(allowance)));
        } else {
            return null;
        }
        return new FetchCharge(clock, allowance, context.connection(), usage.windowMs());
    }

    /// Returns the maximum size of a fetch under the client's quota, in bytes. Even if this limit
    /// is tiny, an admitted fetch returns at least one batch.
    private int maxFetchBytes(Allowance fetch) {
        return (int)
                Math.max(
                        1,
                        fetch.available(usage.windowMs() / FETCHES_PER_WINDOW, clock.nanoTime()));
    }

    @Override
    public MutationQuota of(ControllerContext context, int strictSince) {
        if (context.isLocal()) {
            return MutationQuota.UNLIMITED;
        }
        Allowance allowance =
                callbackCache == null
                        ? allowance(QuotaKind.MUTATION, context.principal(), context.clientId())
                        : callbackCache
                                .cached(context.principal(), context.clientId())
                                .get(QuotaKind.MUTATION);
        return allowance == null
                ? MutationQuota.UNLIMITED
                : new ClientMutationQuota(clock, allowance, context.apiVersion() >= strictSince);
    }

    /// Whether a custom quota callback is in use. If so, call [#whenKnown] before [#of], because
    /// the client's quota may not be known earlier.
    public boolean hasCallback() {
        return callbackCache != null;
    }

    /// Runs `callback` once the client's mutation quota is known: immediately, or on a thread that
    /// may block. Without this wait, a client that uses a new client ID for each request would
    /// never be subject to a quota.
    public void whenKnown(RequestContext client, Runnable callback) {
        if (callbackCache == null) {
            callback.run();
        } else {
            var _ = callbackCache.of(client, usage).thenRun(callback);
        }
    }

    @Override
    public void close() {
        if (callbackCache != null) {
            callbackCache.close();
        }
    }

    private @Nullable Allowance allowance(QuotaKind kind, Principal principal, String clientId) {
        SharedQuota quota = requireNonNull(limits.get(kind)).of(principal.name(), clientId);
        if (quota == null) {
            return null;
        }
        if (usage.claimEviction()) {
            usage.evictIdle(_ -> true);
        }
        return usage.of(quota);
    }

    QuotaUsageTracker usage() {
        return usage;
    }

    /// The number of quotas whose usage is tracked; for tests.
    int limiterCount() {
        return usage.size();
    }
}
