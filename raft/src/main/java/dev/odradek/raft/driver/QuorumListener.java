package dev.odradek.raft.driver;

/// A listener of the metadata log. All methods are called in log order on the task queue of the
/// [MetadataQuorum]. They must not block, and should hand work over to another queue.
public interface QuorumListener {
    /// Called once for each committed batch, in order. Control batches arrive as batches without
    /// records.
    void onCommitted(CommittedBatch batch);

    /// Replaces the listener's state with a snapshot of the log up to the snapshot's end offset.
    /// Called first if a snapshot exists, and again if this node falls behind the log start offset.
    void onSnapshot(SnapshotContents snapshot);

    /// Called when the leader or the epoch changes. If this node is the leader, the call comes only
    /// after all records committed before its epoch have been delivered. The listener may append
    /// from then on.
    void onLeaderChange(LeaderAndEpoch leader);
}
