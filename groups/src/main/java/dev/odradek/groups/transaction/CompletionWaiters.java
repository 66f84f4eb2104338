package dev.odradek.groups.transaction;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardExecutor;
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
final class CompletionWaiters {
    /// How long a client's request waits for the previous transaction to complete: longer than
    /// nearly all completions take, and shorter than the client's request timeout.
    static final long CLIENT_WAIT_MS = 1_000;

    static final class Waiter {
        private final ResponseFuture<?> future;
        private final Consumer<CoordinatorResult> retry;

        private Waiter(ResponseFuture<?> future, Consumer<CoordinatorResult> retry) {
            this.future = future;
            this.retry = retry;
        }
    }

    /// The timeout of one waiting request.
    record WaitTimeout(String transactionalId, Waiter waiter) implements TimerKey {}

    private final ShardExecutor executor;
    private final Map<String, List<Waiter>> waiters = new HashMap<>();

    CompletionWaiters(ShardExecutor executor) {
        this.executor = executor;
    }

    /// @param retry processes the request again
    /// @param waitMs the time after which the request fails with CONCURRENT_TRANSACTIONS, as it
    ///   would in Kafka
    void await(
            String transactionalId,
            ResponseFuture<?> future,
            Consumer<CoordinatorResult> retry,
            long waitMs,
            CoordinatorResult result) {
        var waiter = new Waiter(future, retry);
        waiters.computeIfAbsent(transactionalId, _ -> new ArrayList<>()).add(waiter);
        result.schedule(new WaitTimeout(transactionalId, waiter), waitMs);
    }

    /// Called when the transaction has completed. Each waiting request is retried as a separate
    /// operation before the completion record is appended to the log, so their records share a
    /// batch with it.
    void onCompleted(String transactionalId, CoordinatorResult result) {
        for (Waiter waiter : removeAll(transactionalId, result)) {
            executor.submit(waiter.future, waiter.retry);
        }
    }

    /// Called when the transaction could not be completed.
    void onFailed(String transactionalId, ErrorCode error, CoordinatorResult result) {
        for (Waiter waiter : removeAll(transactionalId, result)) {
            result.fail(waiter.future, error);
        }
    }

    void onTimeout(WaitTimeout timeout, CoordinatorResult result) {
        List<Waiter> all = waiters.getOrDefault(timeout.transactionalId(), List.of());
        for (Waiter waiter : List.copyOf(all)) {
            if (waiter.equals(timeout.waiter())) {
                all.remove(waiter);
                result.fail(waiter.future, ErrorCode.CONCURRENT_TRANSACTIONS);
            }
        }
        if (all.isEmpty()) {
            waiters.remove(timeout.transactionalId());
        }
    }

    void onUnloaded(CoordinatorResult result) {
        waiters.values().stream()
                .flatMap(List::stream)
                .forEach(waiter -> result.fail(waiter.future, ErrorCode.NOT_COORDINATOR));
        waiters.clear();
    }

    private List<Waiter> removeAll(String transactionalId, CoordinatorResult result) {
        List<Waiter> removed = waiters.remove(transactionalId);
        if (removed == null) {
            return List.of();
        }
        removed.forEach(waiter -> result.cancel(new WaitTimeout(transactionalId, waiter)));
        return removed;
    }
}
