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

/// Keeps eligible leader replicas (KIP-966) true when `min.insync.replicas` changes.
///
/// Such a replica has all that is committed, because nothing is committed while the ISR is below
/// its minimum. A lower minimum ends that where the ISR reaches it: there they are cleared.
/// Everywhere else they stay, above all where nobody leads: they are all that can be elected
/// without a loss. Kafka clears them all.
final class EligibleLeaders {
    private EligibleLeaders() {}

    /// What a change of configs takes from eligible leaders.
    ///
    /// @param changes the records of that change, which may hold others too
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
                        delta.apply(view.image().provenance()), view.index(), view.configs());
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
                (topic, partition) -> partition.isr().size() < after.minIsr(topic));
    }

    /// What the end of the feature takes from them: no leader heeds them any more, but where there
    /// is none, one of them can still become it.
    static List<VersionedRecord> clearedWhereLed(ClusterView view) {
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
        // One record for all, so that no number of topics is too many for one change.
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
