package dev.odradek.broker.tier.topic;

import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// Schedules the retries of a reader or a writer, and logs a failure once it persists. Leader
/// changes cause short failures all the time.
final class Retries {
    private static final long BACKOFF_MS = 20;
    private static final long BACKOFF_MS_MAX = 5_000;

    /// With the backoff above, this many failures take about 20 seconds.
    private static final int FAILURES_BEFORE_WARNING = 11;

    private final CatalogContext context;
    private final String operation;
    private final ExponentialBackoff backoff = new ExponentialBackoff(BACKOFF_MS, BACKOFF_MS_MAX);
    private @Nullable ScheduledTask scheduled;
    private @Nullable String problem;

    /// @param operation completes "Failed to ... <partition>"
    Retries(CatalogContext context, String operation) {
        this.context = context;
        this.operation = operation;
    }

    /// Describes an error code, with the remedy if an operator has to act.
    static String describe(ErrorCode error) {
        return error == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                ? error
                        + "; allow the principal of the remote log metadata client to read and write the topic"
                : error.toString();
    }

    /// Runs `retry` after a backoff.
    void onFailure(MetadataLeader leader, String cause, Runnable retry) {
        String message =
                "Failed to %s %s%s: %s"
                        .formatted(
                                operation,
                                leader.name(),
                                leader.exists() ? " on broker " + leader.brokerId() : "",
                                cause);
        problem = message;
        if (backoff.failures() >= FAILURES_BEFORE_WARNING) {
            context.failures().warn(cause, () -> message + ". Tiered storage waits, and retries");
        }
        scheduled = context.queue().schedule(backoff.onFailure(), retry);
    }

    void onSuccess() {
        backoff.onSuccess();
        problem = null;
    }

    /// Cancels a scheduled retry.
    void cancel() {
        if (scheduled != null) {
            scheduled.cancel();
        }
    }

    /// Describes the last failure, or returns null if the last attempt succeeded.
    @Nullable String problem() {
        return problem;
    }
}
