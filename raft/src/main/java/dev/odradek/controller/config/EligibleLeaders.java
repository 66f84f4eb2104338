package dev.odradek.controller.config;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.ClearElrRecord;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;

/// Keeps eligible leader replicas (ELR, KIP-966) valid when `min.insync.replicas` changes.
///
/// An ELR member has all committed records, because nothing is committed while the ISR is below its
/// minimum. A lower minimum ends that guarantee for partitions whose ISR now meets it, so their ELR
/// is cleared. All other partitions keep their ELR. This matters most for leaderless partitions,
/// where only ELR members can be elected without data loss. Kafka clears the ELR of all partitions.
final class EligibleLeaders {
    private EligibleLeaders() {}

    /// Returns the records that clear the ELRs that a config change invalidates.
    ///
    /// @param changes the records of that change, possibly among other records
    static List<VersionedRecord> cleared(ClusterView view, List<VersionedRecord> changes) {
        var minimums =
                changes.stream()
                        .filter(record ->
                                record.message() instanceof ConfigRecord config
                                        && config.name().equals(ConfigControl.MIN_ISR))
                        .toList();
        if (minimums.isEmpty()) {
            return List.of();
        }
        var delta = new ImageDelta(view.image());
        minimums.forEach(delta::replay);
        var after =
                new ClusterView(
                        delta.apply(view.image().provenance()),
                        view.index(),
                        view.configs(),
                        view.ratings(),
                        view.handovers(),
                        view.logs());
        boolean all = false;
        var topics = new ArrayList<TopicImage>();
        for (var resource : delta.configs().keySet()) {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                TopicImage topic = view.image().topics().topic(resource.name());
                if (topic != null) {
                    topics.add(topic);
                }
            } else {
                all = true;
            }
        }
        return cleared(
                after,
                all ? view.image().topics().byId().values() : topics,
                all,
                (topic, partition) ->
                        partition.isr().size() < partition.effectiveMinIsr(after.minIsr(topic)));
    }

    /// Returns the records that clear ELRs when the ELR feature is disabled, because leaders then
    /// no longer ensure that ELR members have all committed records. A leaderless partition keeps
    /// its ELR, so that a member can still be elected.
    static List<VersionedRecord> clearedUnlessLeaderless(ClusterView view) {
        return cleared(
                view,
                view.image().topics().byId().values(),
                true,
                (_, partition) -> !partition.hasLeader());
    }

    private static List<VersionedRecord> cleared(
            ClusterView view,
            Collection<TopicImage> topics,
            boolean all,
            BiPredicate<TopicImage, PartitionRegistration> stays) {
        var records = new ArrayList<VersionedRecord>();
        boolean anyStays = false;
        for (var topic : topics) {
            boolean topicStays = false;
            int before = records.size();
            for (var entry : topic.partitions().entrySet()) {
                PartitionRegistration partition = entry.getValue();
                if (partition.elr().isEmpty() && partition.lastKnownElr().isEmpty()) {
                    continue;
                }
                if (stays.test(topic, partition)) {
                    topicStays = true;
                } else {
                    records.add(clear(view, topic, entry.getKey()));
                }
            }
            anyStays |= topicStays;
            if (!topicStays && records.size() > before) {
                records.subList(before, records.size()).clear();
                records.add(clear(topic.name()));
            }
        }
        // If every ELR is cleared, use a single record, so that the change fits into one batch for
        // any number of topics.
        return all && !anyStays && !records.isEmpty() ? List.of(clear("")) : records;
    }

    /// @param topicName empty for all topics
    private static VersionedRecord clear(String topicName) {
        return VersionedRecord.of(new ClearElrRecord().topicName(topicName), 0);
    }

    private static VersionedRecord clear(ClusterView view, TopicImage topic, int partitionId) {
        return new VersionedRecord(
                new PartitionChangeRecord()
                        .topicId(topic.id())
                        .partitionId(partitionId)
                        .eligibleLeaderReplicas(new ArrayList<>())
                        .lastKnownElr(new ArrayList<>()),
                view.version().partitionRecordVersion());
    }
}
