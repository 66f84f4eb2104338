package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Keeps this broker from leading a partition of a restored topic while its log is still empty. It
/// would otherwise assign offsets that remote records already have, and expire those records as
/// belonging to another log.
@OwnedBy("the metadata queue")
final class RestoreHolds {
    private final int brokerId;

    /// The partitions that are held, with their latest attempt, or null before the first.
    private final Map<TopicPartition, @Nullable CompletableFuture<Void>> held = new HashMap<>();

    RestoreHolds(int brokerId) {
        this.brokerId = brokerId;
    }

    /// Whether a registration must not be applied yet. The caller repeats the call periodically,
    /// which starts the restore of the log once its segments are recorded, and retries it.
    boolean mustWait(Partition partition, PartitionRegistration registration, ClusterImage image) {
        TopicPartition id = partition.topicPartition();
        CompletableFuture<Void> attempt = held.get(id);
        if (registration.leader() != brokerId
                || (attempt != null && attempt.state() == Future.State.SUCCESS)) {
            held.remove(id);
            return false;
        }
        TopicRestore restore = TopicRestore.of(image, id.topic());
        if (!held.containsKey(id)
                && (restore == null || partition.isLeader() || hasRecords(partition.log()))) {
            return false;
        }
        partition.apply(withoutLeader(registration));
        boolean isRecorded = restore == null || restore.isRecorded();
        boolean starts = isRecorded && (attempt == null || attempt.isDone());
        held.put(id, starts ? partition.remote().restorer().restore(partition) : attempt);
        return true;
    }

    /// Forgets a partition that is no longer hosted.
    void remove(TopicPartition id) {
        held.remove(id);
    }

    private static boolean hasRecords(PartitionLog log) {
        return log.logStartOffset() < log.logEndOffset();
    }

    private static PartitionRegistration withoutLeader(PartitionRegistration led) {
        return new PartitionRegistration(
                led.replicas(),
                led.directories(),
                led.isr(),
                led.removingReplicas(),
                led.addingReplicas(),
                PartitionRegistration.NO_LEADER,
                led.leaderRecoveryState(),
                led.leaderEpoch(),
                led.partitionEpoch(),
                led.elr(),
                led.lastKnownElr());
    }
}
