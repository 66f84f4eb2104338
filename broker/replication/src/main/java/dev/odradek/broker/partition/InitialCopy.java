package dev.odradek.broker.partition;

/// Tracks the leader from which a replica copies a compacted log for the first time.
///
/// Each replica compacts at its own times. One leader may still have a value whose tombstone the
/// next one removed long ago, so a copy that is pieced together from both would revive the key. The
/// same holds for aborted records and their marker. A replica that has once been complete is safe,
/// because the others keep their tombstones while it is out of sync.
///
/// Thread-safe.
public final class InitialCopy {
    private static final int UNKNOWN = -1;
    private static final int COMPLETE = -2;

    private volatile int sourceId = UNKNOWN;

    /// Notes that the log was extended by a fetch response.
    ///
    /// @param wasEmpty whether the log had no records before
    /// @param isBehind whether it still ends below the leader's high watermark
    public void onFetched(int leaderId, boolean wasEmpty, boolean isBehind) {
        if (!isBehind) {
            onComplete();
        } else if (wasEmpty) {
            sourceId = leaderId;
        }
    }

    void onComplete() {
        if (sourceId != COMPLETE) {
            sourceId = COMPLETE;
        }
    }

    /// Whether the log is an unfinished copy that may come from another leader.
    ///
    /// @param isJoining whether a reassignment is adding the replica, which is all that is known
    ///   after a restart
    boolean mayBeFromOtherThan(int leaderId, boolean isJoining) {
        int source = sourceId;
        return source == UNKNOWN ? isJoining : source != COMPLETE && source != leaderId;
    }
}
