package dev.odradek.broker.tier.copy;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.LogFailureException;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The queue that owns the state of this package, with the means to wait on it for work that runs
/// elsewhere. Once the queue is closed, callbacks are dropped.
final class TierQueue {
    private static final Logger log = LoggerFactory.getLogger(TierQueue.class);
    private static final BugLog bugs = new BugLog(log);

    private final TaskQueue queue;
    private final CopySettings settings;
    private final RandomGenerator random;
    private final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    TierQueue(TaskQueue queue, CopySettings settings, RandomGenerator random) {
        this.queue = queue;
        this.settings = settings;
        this.random = random;
    }

    /// May be called on any thread.
    void execute(Runnable task) {
        var _ = queue.tryExecute(task);
    }

    void schedule(long delayMs, Runnable task) {
        queue.schedule(delayMs, task);
    }

    /// Passes the outcome of `future` to one of the callbacks, in a later task of the queue.
    <T extends @Nullable Object> void await(
            CompletableFuture<T> future, Consumer<T> onResult, Consumer<Throwable> onFailure) {
        var _ =
                future.whenComplete((result, failure) ->
                        execute(() -> {
                            if (failure == null) {
                                onResult.accept(result);
                            } else {
                                onFailure.accept(unwrap(failure));
                            }
                        }));
    }

    private static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /// Runs a blocking call on a pool. The future never completes if the pool is closed.
    static <T extends @Nullable Object> CompletableFuture<T> call(
            WorkerPool pool, Callable<T> call) {
        var result = new CompletableFuture<T>();
        var _ =
                pool.tryExecute(() -> {
                    try {
                        result.complete(call.call());
                    } catch (Exception | LinkageError | VirtualMachineError e) {
                        result.completeExceptionally(e);
                    }
                });
        return result;
    }

    /// Repeats `attempt` with backoff until it succeeds or is no longer wanted.
    ///
    /// @param activity completes "Failed while", without naming the object
    /// @param object what the attempt is about, for the log
    <T extends @Nullable Object> void retry(
            String activity,
            Object object,
            BooleanSupplier isWanted,
            Supplier<CompletableFuture<T>> attempt,
            Consumer<T> onResult) {
        ExponentialBackoff backoff = newBackoff();
        new Runnable() {
            @Override
            public void run() {
                if (isWanted.getAsBoolean()) {
                    await(attempt.get(), this::onSuccess, this::onFailure);
                }
            }

            private void onSuccess(T result) {
                if (isWanted.getAsBoolean()) {
                    onResult.accept(result);
                }
            }

            private void onFailure(Throwable failure) {
                report(activity, object, failure);
                schedule(delayMs(backoff), this);
            }
        }.run();
    }

    ExponentialBackoff newBackoff() {
        return new ExponentialBackoff(settings.backoffMs(), settings.backoffMaxMs());
    }

    /// Counts a failure, and returns the delay before the next attempt, with jitter.
    long delayMs(ExponentialBackoff backoff) {
        double jitter = settings.jitter() * (2 * random.nextDouble() - 1);
        return Math.max(1, (long) (backoff.onFailure() * (1 + jitter)));
    }

    /// Logs a failure that will be retried. Failures of the same activity share a rate limit. A
    /// failure that only means that the node is stopping is not logged.
    void report(String activity, Object object, Throwable failure) {
        if (failure instanceof StoreException
                || failure instanceof IOException
                || failure instanceof LogFailureException) {
            failures.warn(
                    activity,
                    () ->
                            "Failed while %s of %s: %s. Retrying"
                                    .formatted(activity, object, failure.getMessage()));
        } else if (!(failure instanceof QueueClosedException)) {
            bugs.report(activity, " of " + object, failure);
        }
    }
}
