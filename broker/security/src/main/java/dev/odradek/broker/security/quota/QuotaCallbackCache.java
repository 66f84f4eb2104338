package dev.odradek.broker.security.quota;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.wire.Principal;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Caches the limits that a custom `ClientQuotaCallback` returns. The callback may block, so it is
/// called on worker threads.
///
/// Each request is subject to the cached limits of its client, which are refreshed while the client
/// is active. The first requests of a new client may complete before its limits are available,
/// unless they wait with [#whenKnown].
public final class QuotaCallbackCache implements AutoCloseable {
    private static final long REFRESH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The maximum number of pending calls, which bounds the backlog if the callback is slow. The
    /// limit does not apply to a call that a request waits for.
    private static final int MAX_PENDING_CALLS = 1_000;

    private final QuotaCallbackPlugin plugin;
    private final Clock clock;
    private final WorkerPool workers;
    private final BoundedCache<Client, CacheEntry> entries;
    private final AtomicInteger pendingCalls = new AtomicInteger();

    private record Client(Principal principal, String id) {}

    /// @param allowances filled when the callback returns
    /// @param firstResult completes when the first call has returned or failed
    /// @param refreshedNanos the time of the last call
    private record CacheEntry(
            Map<QuotaKind, Allowance> allowances,
            CompletableFuture<Void> firstResult,
            AtomicLong refreshedNanos) {
        static CacheEntry empty(long nowNanos) {
            return new CacheEntry(
                    new ConcurrentHashMap<>(),
                    new CompletableFuture<>(),
                    new AtomicLong(nowNanos - REFRESH_INTERVAL_NANOS));
        }

        boolean isFresh(long nowNanos) {
            return nowNanos - refreshedNanos.get() < REFRESH_INTERVAL_NANOS;
        }

        /// Whether the entry is stale and this caller has won the right to refresh it.
        boolean tryStartRefresh(long nowNanos) {
            long refreshed = refreshedNanos.get();
            return nowNanos - refreshed >= REFRESH_INTERVAL_NANOS
                    && refreshedNanos.compareAndSet(refreshed, nowNanos);
        }
    }

    /// @param workers closed together with this cache
    /// @param clientsMax see [ClientQuotas#clientsMax]
    public QuotaCallbackCache(
            QuotaCallbackPlugin plugin, Clock clock, WorkerPool workers, int clientsMax) {
        this.entries = new BoundedCache<>(clientsMax);
        this.plugin = plugin;
        this.clock = clock;
        this.workers = workers;
    }

    QuotaCallbackPlugin plugin() {
        return plugin;
    }

    /// Returns the currently known quotas of a client without blocking. Later results are added to
    /// the same map.
    ///
    /// @param built the result of the custom principal builder, or null if there is none
    Map<QuotaKind, Allowance> of(
            Principal principal,
            PrincipalBuilder.@Nullable CustomPrincipal built,
            String clientId,
            QuotaUsageTracker usage) {
        CacheEntry entry = entry(principal, clientId, usage);
        if (pendingCalls.get() < MAX_PENDING_CALLS && entry.tryStartRefresh(clock.nanoTime())) {
            refresh(entry, principal, built, clientId, usage);
        }
        return entry.allowances();
    }

    /// Runs `callback` once the client has a cached result, even a stale one: immediately, or on a
    /// worker thread.
    void whenKnown(
            Principal principal,
            PrincipalBuilder.@Nullable CustomPrincipal built,
            String clientId,
            QuotaUsageTracker usage,
            Runnable callback) {
        CacheEntry entry = entry(principal, clientId, usage);
        if (entry.tryStartRefresh(clock.nanoTime())) {
            refresh(entry, principal, built, clientId, usage);
        }
        var _ = entry.firstResult().thenRun(callback);
    }

    /// Returns the cached quotas of a client without calling the callback.
    Map<QuotaKind, Allowance> cached(Principal principal, String clientId) {
        CacheEntry entry = entries.get(new Client(principal, ShortName.of(clientId)));
        return entry == null ? Map.of() : entry.allowances();
    }

    private CacheEntry entry(Principal principal, String clientId, QuotaUsageTracker usage) {
        var client = new Client(principal, ShortName.of(clientId));
        CacheEntry cached = entries.get(client);
        if (cached != null) {
            return cached;
        }
        long now = clock.nanoTime();
        if (usage.claimEviction()) {
            // An evicted client that is still active gets its quota back with the next refresh.
            entries.removeIf(entry -> entry.firstResult().isDone() && !entry.isFresh(now));
            usage.evictIdle(_ -> true);
        }
        return entries.putIfAbsent(client, CacheEntry.empty(now));
    }

    private void refresh(
            CacheEntry entry,
            Principal principal,
            PrincipalBuilder.@Nullable CustomPrincipal built,
            String clientId,
            QuotaUsageTracker usage) {
        pendingCalls.incrementAndGet();
        boolean isAccepted =
                workers.tryExecute(() -> {
                    try {
                        Map<QuotaKind, QuotaCallbackPlugin.Limit> limits =
                                plugin.limits(principal, built, clientId);
                        if (limits != null) {
                            entry.allowances().keySet().retainAll(limits.keySet());
                            limits.forEach((kind, limit) ->
                                    entry.allowances().put(kind, usage.of(shared(kind, limit))));
                        }
                    } finally {
                        pendingCalls.decrementAndGet();
                        entry.firstResult().complete(null);
                    }
                });
        if (!isAccepted) {
            // The node is shutting down.
            entry.firstResult().complete(null);
        }
    }

    /// Converts a limit from the callback to a [SharedQuota]. If the limit has only the standard
    /// `user` and `client-id` tags, they become the user and client ID in metric names. Otherwise,
    /// the string form of all its tags is used as the user name.
    private static SharedQuota shared(QuotaKind kind, QuotaCallbackPlugin.Limit limit) {
        Map<String, String> others = new TreeMap<>(limit.tags());
        String user = Objects.requireNonNullElse(others.remove("user"), "");
        String clientId = Objects.requireNonNullElse(others.remove("client-id"), "");
        return others.isEmpty() && !(user.isEmpty() && clientId.isEmpty())
                ? new SharedQuota(kind, user, clientId, limit.perSecond())
                : new SharedQuota(
                        kind, new TreeMap<>(limit.tags()).toString(), "", limit.perSecond());
    }

    /// The number of cached clients; for tests.
    int clientCount() {
        return entries.size();
    }

    @Override
    public void close() {
        workers.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
