package dev.odradek.broker.partition;

import dev.odradek.wire.ErrorCode;

/// A callback for when an offset is committed. Called once, with no lock held, by the thread that
/// committed it.
@FunctionalInterface
public interface CommitWaiter {
    /// @param error [ErrorCode#NONE] if the records are committed; after any other error they may
    ///   still be committed later, or be truncated
    void onComplete(ErrorCode error);

    /// Called repeatedly, with no lock held, while the partition [is in
    /// doubt][Partition#isInDoubt]. The wait continues.
    default void onDoubt() {}
}
