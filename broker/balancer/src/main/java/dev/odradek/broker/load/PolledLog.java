package dev.odradek.broker.load;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;

/// The results of one poll for one replica.
final class PolledLog {
    final String topic;
    final PartitionId partition;
    final PartitionRegistration registration;
    final long sizeBytes;
    long startOffset = LogGrowth.NO_OFFSET;
    long endOffset = LogGrowth.NO_OFFSET;

    PolledLog(
            String topic,
            PartitionId partition,
            PartitionRegistration registration,
            long sizeBytes) {
        this.topic = topic;
        this.partition = partition;
        this.registration = registration;
        this.sizeBytes = sizeBytes;
    }
}
