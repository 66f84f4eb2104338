package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Finds partitions whose topic was deleted without their replicas deleting the remote segments,
/// for example because those brokers were down.
///
/// A topic that is missing from this broker's image may also be newer than the image. It existed
/// before its segments or its log did, so an image from after they were seen decides.
@OwnedBy("the tier queue")
final class Sweep {
    private final MetadataBarrier barrier;
    private final Predicate<Uuid> topicExists;
    private final Consumer<PartitionId> onDeleted;
    private final Set<PartitionId> suspects = new HashSet<>();

    /// @param topicExists looks a topic ID up in the latest image
    Sweep(MetadataBarrier barrier, Predicate<Uuid> topicExists, Consumer<PartitionId> onDeleted) {
        this.barrier = barrier;
        this.topicExists = topicExists;
        this.onDeleted = onDeleted;
    }

    /// @param partition a partition that is known to have existed before this call
    void examine(PartitionId partition) {
        if (topicExists.test(partition.topicId()) || !suspects.add(partition)) {
            return;
        }
        barrier.afterCatchUp(() -> {
            suspects.remove(partition);
            if (!topicExists.test(partition.topicId())) {
                onDeleted.accept(partition);
            }
        });
    }
}
