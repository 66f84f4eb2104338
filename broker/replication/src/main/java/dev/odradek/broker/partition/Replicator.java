package dev.odradek.broker.partition;

import dev.odradek.wire.TopicPartition;

/// Replicates partitions from their leaders. Called by the thread that applies metadata.
public interface Replicator {
    /// Reports that the partition's leader may have changed. After the next [#apply], the partition
    /// is fetched from its current leader, unless that is this broker or there is none.
    void follow(Partition partition);

    /// Stops replicating a partition.
    void remove(TopicPartition id);

    /// Applies the changes reported for one metadata image.
    void apply();

    /// A replicator that does nothing, for a single-node cluster.
    Replicator NONE =
            new Replicator() {
                @Override
                public void follow(Partition partition) {}

                @Override
                public void remove(TopicPartition id) {}

                @Override
                public void apply() {}
            };
}
