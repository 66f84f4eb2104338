package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Finds partitions that have remote segments but are absent from the cluster metadata, and knows
/// which of them were deleted. Absence alone does not show that: the controllers may have gone back
/// to older metadata.
///
/// A topic that is missing from this broker's image may also be newer than the image. It existed
/// before its segments or its log did, so an image from after they were seen decides.
@OwnedBy("the tier queue")
final class Sweep {
    /// Segments that appear after this many further deletions are reported as orphaned.
    private static final int DELETED_TOPICS_MAX = 100_000;

    private final MetadataBarrier barrier;
    private final Predicate<RemotePartitionId> exists;
    private final Consumer<RemotePartitionId> onAbsent;
    private final Set<RemotePartitionId> suspects = new HashSet<>();
    private final SequencedSet<Uuid> deletedTopics = new LinkedHashSet<>();

    /// @param exists looks a partition up in the latest image
    Sweep(
            MetadataBarrier barrier,
            Predicate<RemotePartitionId> exists,
            Consumer<RemotePartitionId> onAbsent) {
        this.barrier = barrier;
        this.exists = exists;
        this.onAbsent = onAbsent;
    }

    void onDeletionRecorded(Uuid topicId) {
        if (deletedTopics.add(topicId) && deletedTopics.size() > DELETED_TOPICS_MAX) {
            deletedTopics.removeFirst();
        }
    }

    void onCreated(Uuid topicId) {
        deletedTopics.remove(topicId);
    }

    /// Whether this broker has seen the record that deleted the partition's topic.
    boolean isDeleted(RemotePartitionId partition) {
        return deletedTopics.contains(partition.topicId());
    }

    /// @param partition a partition that is known to have existed before this call
    void examine(RemotePartitionId partition) {
        if (exists.test(partition) || !suspects.add(partition)) {
            return;
        }
        barrier.afterCatchUp(() -> {
            suspects.remove(partition);
            if (!exists.test(partition)) {
                onAbsent.accept(partition);
            }
        });
    }
}
