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

/// What a class of the user's says about quotas, asked where it may block. A client is held to the
/// last answer, which is renewed while it is active; to its first requests the answer may come only
/// when they are answered, unless they wait for it.
public final class AskedQuotas implements AutoCloseable {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Clients choose their ids, so there may be any number.
    private static final int CLIENTS_MAX = 10_000;

    /// More questions do not wait for a class that is slow, as long as no request waits for them.
    private static final int QUESTIONS_MAX = 1_000;

    private final PluggedQuotas plugged;
    private final Clock clock;
    private final WorkerPool workers;
    private final BoundedCache<Client, Answer> answers = new BoundedCache<>(CLIENTS_MAX);
    private final AtomicInteger questions = new AtomicInteger();

    private record Client(Principal principal, String id) {}

    /// @param allowances filled when the answer is there
    /// @param first completes when there was an answer, or none could be had
    /// @param askedNanos when the class was asked last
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

        /// Whether the caller is the one who has to ask.
        boolean isToBeRenewed(long nowNanos) {
            long asked = askedNanos.get();
            return nowNanos - asked >= FRESH_NANOS && askedNanos.compareAndSet(asked, nowNanos);
        }
    }

    /// @param workers closed with this
    public AskedQuotas(PluggedQuotas plugged, Clock clock, WorkerPool workers) {
        this.plugged = plugged;
        this.clock = clock;
        this.workers = workers;
    }

    PluggedQuotas plugged() {
        return plugged;
    }

    /// What a client may use, as far as it is known; the rest comes into the same map. Returns at
    /// once.
    ///
    /// @param built whom a class of the user's has made of the client, if there is one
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

    /// Runs `then` when there is an answer for a client, be it an old one: at once, or on a worker.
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

    /// What a client may use as far as it was found out before; nobody is asked.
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
            // An active client gets its quota back with the next renewal.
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
            // The node stops.
            answer.first().complete(null);
        }
    }

    /// Kafka's own tags keep their place in metric names; any other set of tags stands in for the
    /// user.
    private static SharedQuota shared(QuotaKind kind, PluggedQuotas.Limit limit) {
        Map<String, String> others = new TreeMap<>(limit.sharedBy());
        String user = Objects.requireNonNullElse(others.remove("user"), "");
        String clientId = Objects.requireNonNullElse(others.remove("client-id"), "");
        return others.isEmpty() && !(user.isEmpty() && clientId.isEmpty())
                ? new SharedQuota(kind, user, clientId, limit.perSecond())
                : new SharedQuota(
                        kind, new TreeMap<>(limit.sharedBy()).toString(), "", limit.perSecond());
    }

    /// How many clients are remembered; for tests.
    int clientCount() {
        return answers.size();
    }

    @Override
    public void close() {
        workers.close(WorkerPool.OTHERS_MS_MAX);
    }
}
