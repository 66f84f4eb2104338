package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The partitions with a replica on this broker. Read on any thread; modified by the thread that
/// applies metadata.
@OwnedBy("the metadata publisher")
public final class Partitions {
    private final ConcurrentHashMap<TopicPartition, Partition> hosted = new ConcurrentHashMap<>();
    private volatile boolean isShuttingDown;
    private volatile boolean isAnyInDoubt;

    /// @return null if this broker has no replica of the partition
    public @Nullable Partition get(TopicPartition topicPartition) {
        return hosted.get(topicPartition);
    }

    public Collection<Partition> all() {
        return hosted.values();
    }

    public void add(Partition partition) {
        hosted.put(partition.topicPartition(), partition);
        if (isShuttingDown) {
            partition.prepareShutdown();
        }
    }

    /// Calls [Partition#prepareShutdown] on all partitions, including those that are added later.
    /// May be called on any thread.
    public void prepareShutdown() {
        isShuttingDown = true;
        all().forEach(Partition::prepareShutdown);
    }

    /// See [PartitionLookup#isAnyInDoubt].
    public boolean isAnyInDoubt() {
        return isAnyInDoubt;
    }

    /// May be called on any thread.
    public void setAnyInDoubt(boolean value) {
        isAnyInDoubt = value;
    }

    /// @return the partition that was hosted, or null
    public @Nullable Partition remove(TopicPartition topicPartition) {
        return hosted.remove(topicPartition);
    }
}
