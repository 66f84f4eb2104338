package dev.odradek.broker.tier.restore;

import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.codec.Uuid;
import java.util.SortedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The restorable content of a bucket for one incarnation of a topic.
///
/// @param partitions the partitions that have objects, by index
public record TopicPlan(String name, Uuid id, SortedMap<Integer, PartitionPlan> partitions) {
    /// Clients that outlived the old cluster may have seen leader epochs and producer IDs that
    /// never reached the bucket. They ignore metadata with a lower epoch, so the new values leave
    /// room.
    private static final int LEADER_EPOCH_MARGIN = 1_000;

    private static final long PRODUCER_ID_MARGIN = 1_000_000;

    /// Returns the number of partitions to create. The old topic may have had more.
    public int partitionCount() {
        return Math.clamp(partitions.lastKey() + 1L, 1, Integer.MAX_VALUE);
    }

    public Stream<RemoteSegment> segments() {
        return partitions.values().stream().flatMap(partition -> partition.segments().stream());
    }

    public int unreadableSegments() {
        return partitions.values().stream()
                .mapToInt(partition -> partition.unreadable().size())
                .sum();
    }

    /// Returns the time of the latest readable copy in epoch ms, or -1.
    public long lastCopiedMs() {
        return partitions.values().stream().mapToLong(PartitionPlan::lastCopiedMs).max().orElse(-1);
    }

    /// Returns the first stage of the topic's restore.
    public TopicRestore restore() {
        int lastEpoch =
                IntStream.concat(
                                segments().mapToInt(Lineage::lastEpoch),
                                partitions.values().stream().mapToInt(PartitionPlan::lastEpoch))
                        .max()
                        .orElse(0);
        long lastProducerId =
                partitions.values().stream()
                        .flatMap(partition -> partition.producers().stream())
                        .mapToLong(ProducerEntry::producerId)
                        // No cluster issues the IDs of batches that a mirror has copied.
                        .filter(producerId -> producerId < TopicMirror.PRODUCER_ID_MIN)
                        .max()
                        .orElse(0);
        return new TopicRestore(
                false, id, lastEpoch + LEADER_EPOCH_MARGIN, lastProducerId + PRODUCER_ID_MARGIN);
    }
}
