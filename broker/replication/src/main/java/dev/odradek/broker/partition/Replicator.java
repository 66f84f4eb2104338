package dev.odradek.broker.partition;

import dev.odradek.wire.TopicPartition;

/// Copies partitions from their leaders. Called by whoever applies the cluster's metadata.
public interface Replicator {
    /// The partition's leader may be another: copies from it from the next [#apply] on, or from
    /// nobody where this broker leads or nobody does.
    void follow(Partition partition);

    /// The partition is not hosted any more.
    void leave(TopicPartition id);

    /// All changes of a metadata image were told.
    void apply();

    /// A node without others.
    Replicator NONE =
            new Replicator() {
                @Override
                public void follow(Partition partition) {}

                @Override
                public void leave(TopicPartition id) {}

                @Override
                public void apply() {}
            };
}
