package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The voter set change in progress on the leader, and the request that waits for it. There is at
/// most one at a time.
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
    record AskingVersions(long replyTo, long deadlineMs, VoterNode voter, boolean ackWhenCommitted)
            implements Change {}

    /// The new voter set is being written and committed.
    ///
    /// @param offset the offset of its record, or [#NOT_IN_LOG] until it is appended
    /// @param answered whether the response has been sent, so that the change only blocks the next
    ///   one
    private record Writing(long replyTo, long deadlineMs, long offset, boolean answered)
            implements Change {}

    boolean exists() {
        return change != null;
    }

    void askVersions(AskingVersions asking) {
        change = asking;
    }

    /// Returns the change that waits for the versions of node `voterId`, or null.
    @Nullable AskingVersions asking(int voterId) {
        return change instanceof AskingVersions asking && asking.voter().key().id() == voterId
                ? asking
                : null;
    }

    void write(long replyTo, long deadlineMs, boolean answered) {
        change = new Writing(replyTo, deadlineMs, NOT_IN_LOG, answered);
    }

    /// Records that the new voter set was appended at `offset`.
    void onWritten(long offset) {
        if (change instanceof Writing writing && writing.offset() == NOT_IN_LOG) {
            change =
                    new Writing(
                            writing.replyTo(), writing.deadlineMs(), offset, writing.answered());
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

    void expire(long nowMs) {
        if (nowMs >= deadlineMs()) {
            finish(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "The voter change timed out; it may still complete");
        }
    }

    /// Ends the change and sends the response, unless it has already been sent.
    ///
    /// @param error NONE if the change succeeded
    void finish(ErrorCode error, String why) {
        Change done = change;
        change = null;
        if (done == null || (done instanceof Writing writing && writing.answered())) {
            return;
        }
        if (error == ErrorCode.NONE) {
            effects.answer(done.replyTo(), new Effect.Reply.Accepted());
        } else {
            effects.decline(done.replyTo(), error, why);
        }
    }
}
