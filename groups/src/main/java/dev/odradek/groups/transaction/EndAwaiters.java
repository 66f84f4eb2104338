package dev.odradek.groups.transaction;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.Reentry;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Holds requests that arrive while the previous transaction is still completing. Waiting here is
/// faster than returning CONCURRENT_TRANSACTIONS, because the client's retry backoff is longer than
/// most completions take.
@OwnedBy("coordinator queue")
final class EndAwaiters {
    /// How long a client's request waits: longer than nearly all completions, and shorter than the
    /// client's request timeout.
    static final long CLIENT_WAIT_MS = 1_000;

    static final class Awaiter {
        private final ResponseFuture<?> future;
        private final Consumer<CoordinatorResult> again;

        private Awaiter(ResponseFuture<?> future, Consumer<CoordinatorResult> again) {
            this.future = future;
            this.again = again;
        }
    }

    /// The timeout of one waiting request.
    record WaitTimeout(String transactionalId, Awaiter awaiter) implements TimerKey {}

    private final Reentry reentry;
    private final Map<String, List<Awaiter>> awaiters = new HashMap<>();

    EndAwaiters(Reentry reentry) {
        this.reentry = reentry;
    }

    /// @param again processes the request again
    /// @param waitMs the time after which the request fails with CONCURRENT_TRANSACTIONS, as it
    ///   would in Kafka
    void await(
            String transactionalId,
            ResponseFuture<?> future,
            Consumer<CoordinatorResult> again,
            long waitMs,
            CoordinatorResult result) {
        var awaiter = new Awaiter(future, again);
        awaiters.computeIfAbsent(transactionalId, _ -> new ArrayList<>()).add(awaiter);
        result.schedule(new WaitTimeout(transactionalId, awaiter), waitMs);
    }

    /// Called when the transaction has completed. Each waiting request runs as a separate operation
    /// before the current records are written, so they share a batch.
    void onEnded(String transactionalId, CoordinatorResult result) {
        for (Awaiter awaiter : removeAll(transactionalId, result)) {
            reentry.decide(awaiter.future, awaiter.again);
        }
    }

    /// Called when the transaction could not be completed.
    void onFailed(String transactionalId, ErrorCode error, CoordinatorResult result) {
        for (Awaiter awaiter : removeAll(transactionalId, result)) {
            result.fail(awaiter.future, error);
        }
    }

    void onTimeout(WaitTimeout timeout, CoordinatorResult result) {
        List<Awaiter> all = awaiters.getOrDefault(timeout.transactionalId(), List.of());
        for (Awaiter awaiter : List.copyOf(all)) {
            if (awaiter.equals(timeout.awaiter())) {
                all.remove(awaiter);
                result.fail(awaiter.future, ErrorCode.CONCURRENT_TRANSACTIONS);
            }
        }
        if (all.isEmpty()) {
            awaiters.remove(timeout.transactionalId());
        }
    }

    void onUnloaded(CoordinatorResult result) {
        awaiters.values().stream()
                .flatMap(List::stream)
                .forEach(awaiter -> result.fail(awaiter.future, ErrorCode.NOT_COORDINATOR));
        awaiters.clear();
    }

    private List<Awaiter> removeAll(String transactionalId, CoordinatorResult result) {
        List<Awaiter> removed = awaiters.remove(transactionalId);
        if (removed == null) {
            return List.of();
        }
        removed.forEach(awaiter -> result.cancel(new WaitTimeout(transactionalId, awaiter)));
        return removed;
    }
}
