package dev.odradek.broker.security.quota;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.Principal;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/// Caches the limits that a custom `ClientQuotaCallback` returns. The callback may block, so it is
/// called on worker threads.
///
/// Kafka calls the callback for each request. Here, a request waits for a call if its client is new
/// or has been idle, or if a metadata change may have changed the limits. The limits of an active
/// client are refreshed in the background.
public final class QuotaCallbackCache implements AutoCloseable {
    private static final long REFRESH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The age from which a request waits for the refresh that it starts.
    private static final long IDLE_NANOS = 2 * REFRESH_INTERVAL_NANOS;

    private final QuotaCallbackPlugin plugin;
    private final Clock clock;
    private final WorkerPool workers;
    private final BoundedCache<Client, AtomicReference<Lookup>> entries;

    /// Counts the metadata changes that may have changed any limit.
    private final AtomicLong generation = new AtomicLong();

    /// The arguments of the callback, including the attributes that [Principal#equals] ignores.
    private record Client(Principal principal, boolean isByToken, String fingerprint, String id) {
        Client(Principal principal, String id) {
            this(principal, principal.isByToken(), principal.fingerprint(), ShortName.of(id));
        }
    }

    /// The latest call of the callback for one client.
    ///
    /// @param allowances the quotas for new requests; incomplete while they must wait for the call
    /// @param lastKnown the result of the last successful call
    /// @param returnedNanos the time at which the last call returned
    private record Lookup(
            CompletableFuture<Map<QuotaKind, Allowance>> allowances,
            Map<QuotaKind, Allowance> lastKnown,
            long generation,
            boolean isInFlight,
            long returnedNanos) {
        static final Lookup NONE = returned(Map.of(), -1, 0);

        static Lookup returned(Map<QuotaKind, Allowance> result, long generation, long nowNanos) {
            return new Lookup(
                    CompletableFuture.completedFuture(result), result, generation, false, nowNanos);
        }

        boolean needsRefresh(long nowNanos) {
            return !isInFlight && nowNanos - returnedNanos >= REFRESH_INTERVAL_NANOS;
        }

        /// Returns the state during the next call.
        Lookup next(long currentGeneration, long nowNanos) {
            boolean isUsable =
                    generation >= currentGeneration && nowNanos - returnedNanos < IDLE_NANOS;
            return new Lookup(
                    isUsable ? allowances : new CompletableFuture<>(),
                    lastKnown,
                    Math.max(generation, currentGeneration),
                    true,
                    returnedNanos);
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

    /// Notifies the callback of a metadata change. Called on the metadata queue.
    void onImage(ImageDelta delta, ClusterImage image) {
        if (plugin.onImage(delta, image)) {
            generation.incrementAndGet();
        }
    }

    /// Returns the quotas for a request without blocking. The future is complete already, or
    /// completes on a worker thread. It never fails.
    CompletableFuture<Map<QuotaKind, Allowance>> of(
            RequestContext request, QuotaUsageTracker usage) {
        AtomicReference<Lookup> entry = entry(request.principal(), request.clientId(), usage);
        long current = generation.get();
        long now = clock.nanoTime();
        while (true) {
            Lookup latest = requireNonNull(entry.get());
            if (latest.generation() >= current && !latest.needsRefresh(now)) {
                return latest.allowances();
            }
            Lookup next = latest.next(current, now);
            if (entry.compareAndSet(latest, next)) {
                call(entry, next, request, usage);
                return next.allowances();
            }
        }
    }

    /// Returns the last known quotas of a client without calling the callback.
    Map<QuotaKind, Allowance> cached(Principal principal, String clientId) {
        AtomicReference<Lookup> entry = entries.get(new Client(principal, clientId));
        return entry == null ? Map.of() : requireNonNull(entry.get()).lastKnown();
    }

    private AtomicReference<Lookup> entry(
            Principal principal, String clientId, QuotaUsageTracker usage) {
        var client = new Client(principal, clientId);
        AtomicReference<Lookup> cached = entries.get(client);
        if (cached != null) {
            return cached;
        }
        if (usage.claimEviction()) {
            // The next request of an evicted client waits for a new call.
            long now = clock.nanoTime();
            entries.removeIf(entry -> requireNonNull(entry.get()).needsRefresh(now));
            usage.evictIdle(_ -> true);
        }
        return entries.putIfAbsent(client, new AtomicReference<>(Lookup.NONE));
    }

    private void call(
            AtomicReference<Lookup> entry,
            Lookup lookup,
            RequestContext request,
            QuotaUsageTracker usage) {
        Principal principal = request.principal();
        PrincipalBuilder.CustomPrincipal built = request.connection().customPrincipal();
        String clientId = request.clientId();
        boolean isAccepted =
                workers.tryExecute(() -> {
                    Map<QuotaKind, Allowance> result = lookup.lastKnown();
                    try {
                        var limits = plugin.limits(principal, built, clientId);
                        if (limits != null) {
                            result = allowances(limits, usage);
                        }
                    } finally {
                        complete(entry, lookup, result);
                    }
                });
        if (!isAccepted) {
            // The node is shutting down.
            complete(entry, lookup, lookup.lastKnown());
        }
    }

    private void complete(
            AtomicReference<Lookup> entry, Lookup lookup, Map<QuotaKind, Allowance> result) {
        // This fails if a metadata change has started a newer call.
        entry.compareAndSet(lookup, Lookup.returned(result, lookup.generation(), clock.nanoTime()));
        lookup.allowances().complete(result);
    }

    private static Map<QuotaKind, Allowance> allowances(
            Map<QuotaKind, QuotaCallbackPlugin.Limit> limits, QuotaUsageTracker usage) {
        Map<QuotaKind, Allowance> allowances = new EnumMap<>(QuotaKind.class);
        limits.forEach((kind, limit) -> allowances.put(kind, usage.of(shared(kind, limit))));
        return allowances;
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
