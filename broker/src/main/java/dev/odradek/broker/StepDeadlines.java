package dev.odradek.broker;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.metadata.RegistrationRefusedException;
import dev.odradek.broker.node.StartFailedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies timeouts to the startup and shutdown steps that wait for other nodes.
final class StepDeadlines {
    private static final Logger log = LoggerFactory.getLogger(StepDeadlines.class);
    private static final long NANOS_PER_MS = 1_000_000;

    /// The delay before a warning names the step that startup is waiting for, because the wait may
    /// be unbounded.
    private static final long SILENT_MS = 10_000;

    private final TaskQueue timers;
    private final Clock clock;

    StepDeadlines(TaskQueue timers, Clock clock) {
        this.timers = timers;
        this.clock = clock;
    }

    /// A deadline shared by one or more steps.
    ///
    /// @param limitMs the time allowed from `startNanos`; [Long#MAX_VALUE] for no limit
    record Deadline(long limitMs, long begunNanos) {}

    /// @param limitMs the time allowed from now
    Deadline within(long limitMs) {
        return new Deadline(limitMs, clock.nanoTime());
    }

    /// Returns a future with the result of `step`. It fails with a [StartFailedException] if the
    /// step fails or does not complete by `deadline`.
    ///
    /// @param what a verb phrase that completes "Could not ..."
    <T> CompletableFuture<T> orFail(String what, CompletableFuture<T> step, Deadline deadline) {
        return orFail(what, "a majority of the controllers", step, deadline);
    }

    /// Like the overload without `requirement`.
    ///
    /// @param needs what the step requires, for the log
    <T> CompletableFuture<T> orFail(
            String what, String needs, CompletableFuture<T> step, Deadline deadline) {
        var bounded = new CompletableFuture<T>();
        long goneMs = (clock.nanoTime() - deadline.begunNanos) / NANOS_PER_MS;
        ScheduledTask timeout =
                timers.schedule(
                        Math.max(0, deadline.limitMs - goneMs),
                        () -> {
                            String late =
                                    "Could not %s within %d ms".formatted(what, deadline.limitMs);
                            bounded.completeExceptionally(new StartFailedException(late));
                        });
        ScheduledTask word =
                timers.schedule(
                        SILENT_MS,
                        () -> log.warn("Still waiting to {}; this requires {}", what, needs));
        var _ =
                step.handle((value, failure) -> {
                    timeout.cancel();
                    word.cancel();
                    return failure == null
                            ? bounded.complete(value)
                            : bounded.completeExceptionally(failed(what, failure));
                });
        return bounded;
    }

    /// Returns a future that completes when `step` succeeds or fails, or after `timeoutMs`.
    ///
    /// @param onLate called if the timeout expires first
    CompletableFuture<Void> orGoOn(CompletableFuture<Void> step, long timeoutMs, Runnable onLate) {
        var bounded = new CompletableFuture<Void>();
        ScheduledTask timeout =
                timers.schedule(
                        timeoutMs,
                        () -> {
                            if (bounded.complete(null)) {
                                onLate.run();
                            }
                        });
        var _ =
                step.handle((_, _) -> {
                    timeout.cancel();
                    return bounded.complete(null);
                });
        return bounded;
    }

    private static StartFailedException failed(String what, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException wrapped && wrapped.getCause() != null
                        ? wrapped.getCause()
                        : failure;
        return switch (cause) {
            case StartFailedException known -> known;
            case RegistrationRefusedException refused ->
                    new StartFailedException(
                            "Could not " + what + ": " + refused.getMessage(), refused);
            default -> new StartFailedException("Could not " + what + ": " + cause, cause);
        };
    }
}
