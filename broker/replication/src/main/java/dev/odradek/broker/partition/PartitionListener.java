package dev.odradek.broker.partition;

/// Notified when a partition has more data or changes leadership. Called by the thread that made
/// the change, without the partition's lock unless stated; must not block.
public interface PartitionListener {
    /// The progress that ends any wait for bytes.
    int UNKNOWN_BYTES = Integer.MAX_VALUE;

    /// Called when the offset up to which the listener reads has moved, or a repair has made
    /// records below it readable.
    ///
    /// @param sizeBytes at least the size of the records that have become readable, and positive.
    ///   [#UNKNOWN_BYTES] for records from before the log was opened, after a truncation or a
    ///   repair, and at the end of a segment, beyond which a read does not grow
    void onProgress(int sizeBytes);

    /// Called when the high watermark or the log start offset has advanced, but the listener has no
    /// more data to read. The caller may hold any lock of the partition or its log, so this must
    /// only leave a note for another thread.
    default void onOffsetsChanged() {}

    /// Called when the partition's leadership has changed or it was removed. The listener should
    /// read it again.
    void onChange();

    /// Called repeatedly while the partition [is in doubt][Partition#isInDoubt].
    default void onDoubt() {}
}
