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

/// Caches the limits from a custom `ClientQuotaCallback`, which may block and is called on worker
/// threads. A client is subject to its last cached limits, which are refreshed while it is active.
/// The limits of a new client may only become available after its first requests have completed,
/// unless these requests wait for them.
public final class AskedQuotas implements AutoCloseable {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The cache must be bounded because clients choose their own client IDs.
    private static final int CLIENTS_MAX = 10_000;

    /// The maximum number of calls queued for a slow callback. Calls that a request waits for are
    /// always queued.
    private static final int QUESTIONS_MAX = 1_000;

    private final PluggedQuotas plugged;
    private final Clock clock;
    private final WorkerPool workers;
    private final BoundedCache<Client, Answer> answers = new BoundedCache<>(CLIENTS_MAX);
    private final AtomicInteger questions = new AtomicInteger();

    private record Client(Principal principal, String id) {}

    /// @param allowances filled when the callback returns
    /// @param first completes when the first call has returned or failed
    /// @param askedNanos the time of the last call
    private record Answer(
            Map<QuotaKind, Allowance> allowances,
            CompletableFuture<Void> first,
            AtomicLong askedNanos) {
        static Answer notAsked(long nowNanos) {
            return new Answer(
                    new ConcurrentHashMap<>(),
                    new CompletableFuture<>(),
                    new AtomicLong(nowNanos - FRESH_NANOS));
        }

        boolean isFresh(long nowNanos) {
            return nowNanos - askedNanos.get() < FRESH_NANOS;
        }

        /// Whether the entry is stale and this caller has won the right to refresh it.
        boolean isToBeRenewed(long nowNanos) {
            long asked = askedNanos.get();
            return nowNanos - asked >= FRESH_NANOS && askedNanos.compareAndSet(asked, nowNanos);
        }
    }

    /// @param workers closed together with this cache
    public AskedQuotas(PluggedQuotas plugged, Clock clock, WorkerPool workers) {
        this.plugged = plugged;
        this.clock = clock;
        this.workers = workers;
    }

    PluggedQuotas plugged() {
        return plugged;
    }

    /// Returns the currently known quotas of a client without blocking. Later results are added to
    /// the same map.
    ///
    /// @param built the result of the custom principal builder, or null if there is none
    Map<QuotaKind, Allowance> of(
            Principal principal,
            PrincipalBuilder.@Nullable Built built,
            String clientId,
            UsedQuotas used) {
        Answer answer = answer(principal, clientId, used);
        if (questions.get() < QUESTIONS_MAX && answer.isToBeRenewed(clock.nanoTime())) {
            ask(answer, principal, built, clientId, used);
        }
        return answer.allowances();
    }

    /// Runs `callback` once the client has a cached result, even a stale one: immediately, or on a
    /// worker thread.
    void whenKnown(
            Principal principal,
            PrincipalBuilder.@Nullable Built built,
            String clientId,
            UsedQuotas used,
            Runnable then) {
        Answer answer = answer(principal, clientId, used);
        if (answer.isToBeRenewed(clock.nanoTime())) {
            ask(answer, principal, built, clientId, used);
        }
        var _ = answer.first().thenRun(then);
    }

    /// Returns the cached quotas of a client without calling the callback.
    Map<QuotaKind, Allowance> known(Principal principal, String clientId) {
        Answer answer = answers.get(new Client(principal, ShortName.of(clientId)));
        return answer == null ? Map.of() : answer.allowances();
    }

    private Answer answer(Principal principal, String clientId, UsedQuotas used) {
        var client = new Client(principal, ShortName.of(clientId));
        Answer known = answers.get(client);
        if (known != null) {
            return known;
        }
        long now = clock.nanoTime();
        if (used.isFull()) {
            // An evicted client that is still active gets its quota back with the next refresh.
            answers.removeIf(answer -> answer.first().isDone() && !answer.isFresh(now));
            used.forgetIdle();
        }
        return answers.putIfAbsent(client, Answer.notAsked(now));
    }

    private void ask(
            Answer answer,
            Principal principal,
            PrincipalBuilder.@Nullable Built built,
            String clientId,
            UsedQuotas used) {
        questions.incrementAndGet();
        boolean isAccepted =
                workers.tryExecute(() -> {
                    try {
                        Map<QuotaKind, PluggedQuotas.Limit> limits =
                                plugged.limits(principal, built, clientId);
                        if (limits != null) {
                            answer.allowances().keySet().retainAll(limits.keySet());
                            limits.forEach((kind, limit) ->
                                    answer.allowances().put(kind, used.of(shared(kind, limit))));
                        }
                    } finally {
                        questions.decrementAndGet();
                        answer.first().complete(null);
                    }
                });
        if (!isAccepted) {
            // The node is shutting down.
            answer.first().complete(null);
        }
    }

    /// The standard `user` and `client-id` tags keep their place in metric names. Any other set of
    /// tags is used as the user name.
    private static SharedQuota shared(QuotaKind kind, PluggedQuotas.Limit limit) {
        Map<String, String> others = new TreeMap<>(limit.sharedBy());
        String user = Objects.requireNonNullElse(others.remove("user"), "");
        String clientId = Objects.requireNonNullElse(others.remove("client-id"), "");
        return others.isEmpty() && !(user.isEmpty() && clientId.isEmpty())
                ? new SharedQuota(kind, user, clientId, limit.perSecond())
                : new SharedQuota(
                        kind, new TreeMap<>(limit.sharedBy()).toString(), "", limit.perSecond());
    }

    /// The number of cached clients; for tests.
    int clientCount() {
        return answers.size();
    }

    @Override
    public void close() {
        workers.close(WorkerPool.OTHERS_MS_MAX);
    }
}
