package dev.odradek.broker;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.metadata.RegistrationRejectedException;
import dev.odradek.broker.node.StartFailedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies timeouts to the startup and shutdown steps that wait for other nodes.
final class StepDeadlines {
    private static final Logger log = LoggerFactory.getLogger(StepDeadlines.class);
    private static final long NANOS_PER_MS = 1_000_000;

    /// How long a startup step may wait before a warning is logged that names the step. The warning
    /// is needed because the step may have no timeout.
    private static final long WARN_AFTER_MS = 10_000;

    private final TaskQueue timers;
    private final Clock clock;

    StepDeadlines(TaskQueue timers, Clock clock) {
        this.timers = timers;
        this.clock = clock;
    }

    /// A deadline shared by one or more steps.
    ///
    /// @param limitMs the time allowed from `startNanos`; [Long#MAX_VALUE] for no limit
    record Deadline(long limitMs, long startNanos) {}

    /// @param limitMs the time allowed from now
    Deadline within(long limitMs) {
        return new Deadline(limitMs, clock.nanoTime());
    }

    /// Returns a future with the result of `step`. It fails with a [StartFailedException] if the
    /// step fails or does not complete by `deadline`.
    ///
    /// @param action a verb phrase that completes "Could not ..."
    <T> CompletableFuture<T> orFail(String action, CompletableFuture<T> step, Deadline deadline) {
        return orFail(action, "a majority of the controllers", step, deadline);
    }

    /// Like [#orFail(String, CompletableFuture, Deadline)], for a step that waits for something
    /// other than the controller quorum.
    ///
    /// @param requirement what the step requires, for the log
    <T> CompletableFuture<T> orFail(
            String action, String requirement, CompletableFuture<T> step, Deadline deadline) {
        var bounded = new CompletableFuture<T>();
        long elapsedMs = (clock.nanoTime() - deadline.startNanos) / NANOS_PER_MS;
        ScheduledTask timeout =
                timers.schedule(
                        Math.max(0, deadline.limitMs - elapsedMs),
                        () -> {
                            String message =
                                    "Could not %s within %d ms".formatted(action, deadline.limitMs);
                            bounded.completeExceptionally(new StartFailedException(message));
                        });
        ScheduledTask warning =
                timers.schedule(
                        WARN_AFTER_MS,
                        () ->
                                log.warn(
                                        "Still waiting to {}; this requires {}",
                                        action,
                                        requirement));
        var _ =
                step.handle((value, failure) -> {
                    timeout.cancel();
                    warning.cancel();
                    return failure == null
                            ? bounded.complete(value)
                            : bounded.completeExceptionally(failed(action, failure));
                });
        return bounded;
    }

    /// Returns a future that completes when `step` succeeds or fails, or after `timeoutMs`.
    ///
    /// @param onTimeout called if the timeout expires first
    CompletableFuture<Void> orContinue(
            CompletableFuture<Void> step, long timeoutMs, Runnable onTimeout) {
        var bounded = new CompletableFuture<Void>();
        ScheduledTask timeout =
                timers.schedule(
                        timeoutMs,
                        () -> {
                            if (bounded.complete(null)) {
                                onTimeout.run();
                            }
                        });
        var _ =
                step.handle((_, _) -> {
                    timeout.cancel();
                    return bounded.complete(null);
                });
        return bounded;
    }

    private static StartFailedException failed(String action, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException wrapped && wrapped.getCause() != null
                        ? wrapped.getCause()
                        : failure;
        return switch (cause) {
            case StartFailedException known -> known;
            case RegistrationRejectedException rejected ->
                    new StartFailedException(
                            "Could not " + action + ": " + rejected.getMessage(), rejected);
            default -> new StartFailedException("Could not " + action + ": " + cause, cause);
        };
    }
}
