package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The voter set change in progress on the leader, and the request that waits for it. At most one
/// change is in progress at a time.
final class PendingVoterChange {
    private static final long NOT_IN_LOG = -1;

    private final StepEffects effects;
    private @Nullable Change change;

    PendingVoterChange(StepEffects effects) {
        this.effects = effects;
    }

    private sealed interface Change {
        long replyTo();

        long deadlineMs();
    }

    /// The leader is querying the new voter's supported versions.
    record AwaitingVersions(
            long replyTo, long deadlineMs, VoterNode voter, boolean ackWhenCommitted)
            implements Change {}

    /// A condition for writing a voter set.
    interface Precondition {
        /// Returns null if the condition holds.
        @Nullable VoterSetObstacle obstacle();
    }

    /// The leader is waiting for evidence that the quorum would work with the new voter set.
    private record Verifying(
            long replyTo,
            long deadlineMs,
            ErrorCode error,
            Precondition precondition,
            LongConsumer proceed)
            implements Change {}

    /// The new voter set is being written and committed.
    ///
    /// @param offset the offset of its record, or [#NOT_IN_LOG] until it is appended
    /// @param responded whether the response has already been sent. The change then stays pending
    ///   only to keep another change from starting.
    private record Writing(long replyTo, long deadlineMs, long offset, boolean responded)
            implements Change {}

    boolean exists() {
        return change != null;
    }

    void awaitVersions(AwaitingVersions awaiting) {
        change = awaiting;
    }

    /// Returns the change that waits for the versions of node `voterId`, or null.
    @Nullable AwaitingVersions awaiting(int voterId) {
        return change instanceof AwaitingVersions awaiting && awaiting.voter().key().id() == voterId
                ? awaiting
                : null;
    }

    /// Starts a change that waits for a precondition.
    ///
    /// @param error the response if the precondition does not hold by `deadlineMs`
    /// @param proceed called with the current time once it holds; must write or respond
    void verify(
            long replyTo,
            long deadlineMs,
            ErrorCode error,
            Precondition precondition,
            LongConsumer proceed) {
        change = new Verifying(replyTo, deadlineMs, error, precondition, proceed);
    }

    void write(long replyTo, long deadlineMs, boolean responded) {
        change = new Writing(replyTo, deadlineMs, NOT_IN_LOG, responded);
    }

    /// Records that the new voter set was appended at `offset`.
    void onWritten(long offset) {
        if (change instanceof Writing writing && writing.offset() == NOT_IN_LOG) {
            change =
                    new Writing(
                            writing.replyTo(), writing.deadlineMs(), offset, writing.responded());
        }
    }

    void onHighWatermark(long highWatermark) {
        if (change instanceof Writing writing
                && writing.offset() != NOT_IN_LOG
                && writing.offset() < highWatermark) {
            finish(ErrorCode.NONE, "");
        }
    }

    long deadlineMs() {
        return change == null ? Long.MAX_VALUE : change.deadlineMs();
    }

    /// Continues or fails a change that waits. Called after every event.
    void drive(long nowMs) {
        if (change instanceof Verifying verifying) {
            VoterSetObstacle obstacle = verifying.precondition().obstacle();
            if (obstacle == null) {
                change = null;
                verifying.proceed().accept(nowMs);
            } else if (obstacle.isFinal() || nowMs >= verifying.deadlineMs()) {
                finish(verifying.error(), obstacle.reason());
            }
        } else if (nowMs >= deadlineMs()) {
            finish(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "The voter change timed out; it may still complete");
        }
    }

    /// Ends the change and sends the response, unless it has already been sent.
    ///
    /// @param error NONE if the change succeeded
    void finish(ErrorCode error, String reason) {
        Change done = change;
        change = null;
        if (done == null || (done instanceof Writing writing && writing.responded())) {
            return;
        }
        if (error == ErrorCode.NONE) {
            effects.respond(done.replyTo(), new Effect.Response.Accepted());
        } else {
            effects.rejectVoterChange(done.replyTo(), error, reason);
        }
    }
}
