package dev.odradek.broker.partition;

/// Notified when a partition has more data or changes leadership. Called by the thread that made
/// the change, with no lock held; must not block.
public interface PartitionListener {
    /// Called when more data can be read.
    ///
    /// @param sizeBytes the approximate amount
    void onProgress(int sizeBytes);

    /// Called when the high watermark or the log start offset has advanced, but the listener has no
    /// more data to read.
    default void onOffsetsChanged() {}

    /// Called when the partition's leadership has changed or it was removed. The listener should
    /// read it again.
    void onChange();

    /// Called repeatedly while the partition [is in doubt][Partition#isInDoubt].
    default void onDoubt() {}
}
