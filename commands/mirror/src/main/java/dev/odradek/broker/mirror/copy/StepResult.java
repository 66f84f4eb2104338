package dev.odradek.broker.mirror.copy;

import com.google.errorprone.annotations.FormatMethod;
import org.jspecify.annotations.Nullable;

/// The effect of a response on the [CopyState] in which its request was sent.
sealed interface StepResult {
    StepResult UNFINISHED = new Unfinished();
    StepResult FINISHED = new Finished();
    StepResult VERIFY_AGAIN = new Retry(null);

    /// The state needs more requests.
    record Unfinished() implements StepResult {}

    /// The state has reached its goal.
    record Finished() implements StepResult {}

    /// The state keeps what it has, and repeats the request until the obstacle is gone.
    record Wait(String reason) implements StepResult {}

    /// The copy must be verified again after a backoff.
    ///
    /// @param reason the problem to report, or null if there is none
    record Retry(@Nullable String reason) implements StepResult {}

    /// Copying must end permanently.
    record Halt(String reason) implements StepResult {}

    @FormatMethod
    static StepResult retry(String format, Object... values) {
        return new Retry(format.formatted(values));
    }

    @FormatMethod
    static StepResult halt(String format, Object... values) {
        return new Halt(format.formatted(values));
    }
}
