package dev.odradek.broker.mirror.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Repeats steps until they succeed, fail permanently or time out.
///
/// @param timeoutMs for each step
/// @param onWaiting receives the reason for a retry, unless it is the same as before
public record Retry(TaskQueue loop, Clock clock, long timeoutMs, Consumer<String> onWaiting) {
    /// Most retries only wait for brokers to apply a change, so the backoff starts low.
    private static final long BACKOFF_MIN_MS = 20;

    private static final long BACKOFF_MAX_MS = 500;

    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> step) {
        var result = new CompletableFuture<T>();
        attempt(step, result, clock.monotonicMs(), "");
        return result;
    }

    private <T> void attempt(
            Supplier<CompletableFuture<T>> step,
            CompletableFuture<T> result,
            long startMs,
            String lastReason) {
        var _ =
                completedFuture(step)
                        .thenCompose(Supplier::get)
                        .whenComplete((value, failure) -> {
                            long elapsedMs = clock.monotonicMs() - startMs;
                            if (failure == null) {
                                result.complete(value);
                            } else if (!MirrorException.isRetriable(failure)
                                    || elapsedMs >= timeoutMs) {
                                result.completeExceptionally(failure);
                            } else {
                                String reason = MirrorException.reason(failure);
                                if (!reason.equals(lastReason)) {
                                    onWaiting.accept(reason);
                                }
                                loop.schedule(
                                        Math.clamp(elapsedMs / 4, BACKOFF_MIN_MS, BACKOFF_MAX_MS),
                                        () -> attempt(step, result, startMs, reason));
                            }
                        });
    }
}
