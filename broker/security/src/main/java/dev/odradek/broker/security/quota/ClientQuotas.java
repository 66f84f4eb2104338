package dev.odradek.broker.security.quota;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The current user and client quotas. If no quota is configured, a request costs one volatile
/// read.
///
/// Throughput is smoothed: after an idle period, a client may burst up to one window's worth of
/// quota. After that, each response throttles the client until its usage is back within the quota.
/// Source: KIP-124, KIP-219, KIP-599.
public final class ClientQuotas implements RequestQuotas, MutationQuotas, AutoCloseable {
    /// The cache must be bounded because clients choose their own client IDs.
    private static final int MAX_CLIENTS = 10_000;

    private static final int MAX_CACHED_ID_LENGTH = 256;

    /// Limits the size of a fetch, so that its throttle time is at most the quota window divided by
    /// this number.
    private static final int FETCHES_PER_WINDOW = 10;

    private final Clock clock;
    private final @Nullable QuotaCallbackCache callbackCache;
    private final QuotaUsageTracker usage;
    private final InterNodeTraffic interNode;

    /// Null while no quota is configured.
    private volatile @Nullable Quotas quotas;

    /// The quotas of one metadata image.
    ///
    /// @param clients the resolved quotas of each client seen since that image was published
    private record Quotas(
            Map<QuotaKind, QuotaLimits> limits,
            BoundedCache<Client, Map<QuotaKind, Allowance>> clients) {}

    private record Client(String user, String id) {}

    /// @param callbackCache the custom quota callback that replaces the quotas in the cluster
    ///   metadata; null if there is none
    public ClientQuotas(
            Clock clock,
            BrokerConfig config,
            Authorization authorization,
            @Nullable QuotaCallbackCache callbackCache) {
        this.interNode = new InterNodeTraffic(authorization);
        this.callbackCache = callbackCache;
        this.clock = clock;
        this.usage = new QuotaUsageTracker(clock, config);
    }

    /// Applies the quotas of a new metadata image. Called on the metadata queue.
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (callbackCache != null) {
            callbackCache.plugin().onImage(delta, image);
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
        quotas = limits.isEmpty() ? null : new Quotas(limits, new BoundedCache<>(MAX_CLIENTS));
        // Waiting fetches still refer to the usage of the quotas that remain.
        usage.evictIdle(key -> !isConfigured(key, limits.get(key.kind())));
    }

    private static boolean isConfigured(SharedQuota.Key key, @Nullable QuotaLimits limits) {
        SharedQuota quota = limits == null ? null : limits.of(key.user(), key.clientId());
        return quota != null && quota.key().equals(key);
    }

    @Override
    public Charge begin(RequestContext context, Message request, int sizeBytes) {
        Quotas now = quotas;
        if ((now == null && callbackCache == null)
                || context.connection().awaitsAuthentication()
                || interNode.includes(context, request)) {
            return Charge.NONE;
        }
        Map<QuotaKind, Allowance> allowances;
        if (now == null) {
            // If the quota callback has not returned yet, this map is empty and is filled later.
            allowances =
                    requireNonNull(callbackCache)
                            .of(
                                    context.principal(),
                                    context.connection().customPrincipal(),
                                    context.clientId(),
                                    usage);
        } else {
            allowances =
                    allowances(now, new Client(context.principal().name(), context.clientId()));
            if (allowances.isEmpty()) {
                return Charge.NONE;
            }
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
        Quotas now = quotas;
        if ((now == null && callbackCache == null) || context.isLocal()) {
            return MutationQuota.UNLIMITED;
        }
        Map<QuotaKind, Allowance> allowances =
                now == null
                        ? requireNonNull(callbackCache)
                                .cached(context.principal(), context.clientId())
                        : allowances(
                                now, new Client(context.principal().name(), context.clientId()));
        Allowance allowance = allowances.get(QuotaKind.MUTATION);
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
            callbackCache.whenKnown(
                    client.principal(),
                    client.connection().customPrincipal(),
                    client.clientId(),
                    usage,
                    callback);
        }
    }

    @Override
    public void close() {
        if (callbackCache != null) {
            callbackCache.close();
        }
    }

    /// Resolves and caches a client's quotas. Very long client IDs are not cached, to bound memory
    /// use.
    private Map<QuotaKind, Allowance> allowances(Quotas now, Client client) {
        Map<QuotaKind, Allowance> known = now.clients().get(client);
        if (known != null) {
            return known;
        }
        if (usage.isFull()) {
            Set<QuotaUsage> evicted = usage.evictIdle();
            now.clients()
                    .removeIf(allowances ->
                            allowances.values().stream()
                                    .map(Allowance::usage)
                                    .anyMatch(evicted::contains));
        }
        Map<QuotaKind, Allowance> found = new EnumMap<>(QuotaKind.class);
        now.limits()
                .forEach((kind, limits) -> {
                    SharedQuota quota = limits.of(client.user(), client.id());
                    if (quota != null) {
                        found.put(kind, usage.of(quota));
                    }
                });
        if (client.id().length() <= MAX_CACHED_ID_LENGTH) {
            now.clients().putIfAbsent(client, found);
        }
        return found;
    }

    /// Returns the current usage of each quota of the given kind.
    public List<QuotaUsageSnapshot> usageSnapshots(QuotaKind kind) {
        return usage.now(kind);
    }

    /// The number of quotas whose usage is tracked; for tests.
    int limiterCount() {
        return usage.size();
    }
}
