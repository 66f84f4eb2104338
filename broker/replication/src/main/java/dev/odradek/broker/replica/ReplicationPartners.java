package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.TopicPartition;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The brokers that must exchange fetches with this one: the leaders that it follows, and its
/// in-sync followers. A follower outside the ISR may be throttled or stopped, and delays nothing.
@OwnedBy("the lifecycle queue")
final class ReplicationPartners {
    private final int brokerId;
    private final Partitions partitions;
    private final Supplier<ClusterImage> image;
    private final Set<Integer> partners = new HashSet<>();
    private @Nullable TopicsImage scanned;

    ReplicationPartners(int brokerId, Partitions partitions, Supplier<ClusterImage> image) {
        this.brokerId = brokerId;
        this.partitions = partitions;
        this.image = image;
    }

    @SuppressWarnings("ReferenceEquality") // Images share the topics if none has changed.
    boolean contains(int otherId) {
        if (otherId == brokerId) {
            return false;
        }
        TopicsImage topics = image.get().topics();
        if (topics != scanned) {
            scan(topics);
        }
        return partners.contains(otherId);
    }

    private void scan(TopicsImage topics) {
        partners.clear();
        for (Partition hosted : partitions.all()) {
            TopicPartition id = hosted.topicPartition();
            PartitionRegistration partition = topics.partition(id.topic(), id.partition());
            if (partition != null) {
                partners.addAll(
                        partition.leader() == brokerId
                                ? partition.isr()
                                : Set.of(partition.leader()));
            }
        }
        scanned = topics;
    }
}
