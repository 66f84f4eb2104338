package dev.odradek.groups.shard;

import dev.odradek.wire.ErrorCode;

/// Called when the records of an operation are committed or are known to have failed.
@FunctionalInterface
public interface CommitCallback {
    /// @param error [ErrorCode#NONE] if the records are committed, otherwise the reason that they
    ///   are not in the log
    /// @param next collects the records, responses and timers that the callback produces
    void onCommit(ErrorCode error, CoordinatorResult next);
}
