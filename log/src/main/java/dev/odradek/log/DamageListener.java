package dev.odradek.log;

import dev.odradek.wire.TopicPartition;

/// Receives the signs of damage in the logs of a directory. The methods are called on any thread,
/// possibly with locks of the log held, and must not block.
public interface DamageListener {
    DamageListener NONE =
            new DamageListener() {
                @Override
                public void onDamage(TopicPartition partition) {}

                @Override
                public void onRead(PartitionLog log, long offset, int sizeBytes) {}
            };

    /// Reports that a segment of the partition's log is now marked as damaged; see [LogRepair].
    void onDamage(TopicPartition partition);

    /// Reports a read that does not follow the end of the log. Reads verify no CRC, but a client
    /// that rejects a batch requests the same offset again.
    void onRead(PartitionLog log, long offset, int sizeBytes);
}
