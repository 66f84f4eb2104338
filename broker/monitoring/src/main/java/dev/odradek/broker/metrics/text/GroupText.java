package dev.odradek.broker.metrics.text;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RecordTimestamps;
import dev.odradek.groups.GroupProgress;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Writes consumer lag under the names of kafka_exporter, for the groups that this broker
/// coordinates. A partition's end offset comes from the local replica, or from its leader if there
/// is no local replica.
final class GroupText {
    private static final long UNKNOWN = -1;
    private static final double MS = 1e3;

    private final Function<TopicPartition, @Nullable Partition> hosted;
    private final long nowMs;
    private final Map<GroupProgress.Position, Long> previousTimestamps;
    private final Map<GroupProgress.Position, Long> recordTimestamps = new HashMap<>();

    /// The end offsets looked up in this scrape. Many groups read the same partitions.
    private final Map<TopicPartition, Long> endOffsets = new HashMap<>();

    /// A group's offset and lag in one partition.
    ///
    /// @param lag in records; [#UNKNOWN] if the end offset is unknown
    /// @param lagMs the age of the next record to read; [#UNKNOWN] without a local replica
    private record PartitionLag(
            String groupId, String topic, String partition, long offset, long lag, long lagMs) {}

    /// A group's totals over all partitions of a topic.
    ///
    /// @param lag [#UNKNOWN] if the lag of any partition is unknown
    private record TopicLag(String groupId, String topic, long offset, long lag) {}

    /// @param nowMs the wall-clock time
    /// @param previousTimestamps the [#recordTimestamps] of the previous scrape, so that a stalled
    ///   consumer costs one disk read instead of one per scrape
    GroupText(
            Function<TopicPartition, @Nullable Partition> hosted,
            long nowMs,
            Map<GroupProgress.Position, Long> previousTimestamps) {
        this.hosted = hosted;
        this.nowMs = nowMs;
        this.previousTimestamps = previousTimestamps;
    }

    /// @param remoteEndOffsets returns the end offsets of partitions without a local replica
    void write(
            List<GroupProgress> groups,
            Function<Collection<TopicPartition>, Map<TopicPartition, Long>> remoteEndOffsets,
            TextWriter out) {
        findEndOffsets(groups, remoteEndOffsets);
        var partitionLags = new ArrayList<PartitionLag>();
        var totals = new ArrayList<TopicLag>();
        for (GroupProgress group : groups) {
            var byTopic = new HashMap<String, TopicLag>();
            for (GroupProgress.Position position : group.positions()) {
                PartitionLag partitionLag = partitionLag(group.groupId(), position);
                partitionLags.add(partitionLag);
                byTopic.merge(
                        partitionLag.topic(),
                        new TopicLag(
                                partitionLag.groupId(),
                                partitionLag.topic(),
                                partitionLag.offset(),
                                partitionLag.lag()),
                        GroupText::sum);
            }
            totals.addAll(byTopic.values());
        }
        var members = family(out, "members", "Number of members in the group", "consumergroup");
        groups.forEach(group -> members.add(group.memberCount(), group.groupId()));
        each(
                out,
                partitionLags,
                "current_offset",
                "Committed offset of the group in the partition",
                PartitionLag::offset);
        each(
                out,
                partitionLags,
                "lag",
                "Number of records in the partition that the group has not consumed",
                PartitionLag::lag);
        writeLagSeconds(out, partitionLags);
        writeSums(
                out,
                totals,
                "current_offset_sum",
                "Sum of the group's committed offsets in the topic",
                TopicLag::offset);
        writeSums(
                out,
                totals,
                "lag_sum",
                "Number of records in the topic that the group has not consumed",
                TopicLag::lag);
    }

    private void findEndOffsets(
            List<GroupProgress> groups,
            Function<Collection<TopicPartition>, Map<TopicPartition, Long>> remoteEndOffsets) {
        var unknown = new HashSet<TopicPartition>();
        for (GroupProgress group : groups) {
            for (GroupProgress.Position position : group.positions()) {
                TopicPartition partition = position.partition();
                if (!endOffsets.containsKey(partition)) {
                    Partition local = hosted.apply(partition);
                    if (local == null) {
                        unknown.add(partition);
                    } else {
                        endOffsets.put(partition, local.log().highWatermark());
                    }
                }
            }
        }
        if (!unknown.isEmpty()) {
            endOffsets.putAll(remoteEndOffsets.apply(unknown));
        }
    }

    private PartitionLag partitionLag(String groupId, GroupProgress.Position position) {
        TopicPartition partition = position.partition();
        Long end = endOffsets.get(partition);
        // A commit may be newer than the end offset that was looked up.
        long lag = end == null ? UNKNOWN : Math.max(0, end - position.offset());
        return new PartitionLag(
                groupId,
                partition.topic(),
                Integer.toString(partition.partition()),
                position.offset(),
                lag,
                lag <= 0 ? lag : ageMs(partition, position.offset()));
    }

    private long ageMs(TopicPartition partition, long offset) {
        Partition local = hosted.apply(partition);
        if (local == null) {
            return UNKNOWN;
        }
        // Records that retention has deleted will never be read.
        var next =
                new GroupProgress.Position(
                        partition, Math.max(offset, local.log().logStartOffset()));
        Long known = recordTimestamps.getOrDefault(next, previousTimestamps.get(next));
        long writtenMs = known == null ? RecordTimestamps.at(local, next.offset()) : known;
        if (writtenMs < 0) {
            return UNKNOWN;
        }
        recordTimestamps.put(next, writtenMs);
        return Math.max(0, nowMs - writtenMs);
    }

    /// The timestamp of the next record to read, for each position at which a group is lagging.
    Map<GroupProgress.Position, Long> recordTimestamps() {
        return recordTimestamps;
    }

    private static TopicLag sum(TopicLag one, TopicLag other) {
        boolean isKnown = one.lag() != UNKNOWN && other.lag() != UNKNOWN;
        return new TopicLag(
                one.groupId(),
                one.topic(),
                one.offset() + other.offset(),
                isKnown ? one.lag() + other.lag() : UNKNOWN);
    }

    private static void each(
            TextWriter out,
            List<PartitionLag> partitionLags,
            String name,
            String help,
            ToLongFunction<PartitionLag> value) {
        var family = family(out, name, help, "consumergroup", "topic", "partition");
        for (PartitionLag each : partitionLags) {
            long number = value.applyAsLong(each);
            if (number != UNKNOWN) {
                family.add(number, each.groupId(), each.topic(), each.partition());
            }
        }
    }

    private static void writeLagSeconds(TextWriter out, List<PartitionLag> partitionLags) {
        var family =
                family(
                        out,
                        "lag_seconds",
                        "Age in seconds of the next record that the group will consume",
                        "consumergroup",
                        "topic",
                        "partition");
        for (PartitionLag each : partitionLags) {
            if (each.lagMs() != UNKNOWN) {
                family.add(each.lagMs() / MS, each.groupId(), each.topic(), each.partition());
            }
        }
    }

    private static void writeSums(
            TextWriter out,
            List<TopicLag> totals,
            String name,
            String help,
            ToLongFunction<TopicLag> value) {
        var family = family(out, name, help, "consumergroup", "topic");
        for (TopicLag each : totals) {
            long number = value.applyAsLong(each);
            if (number != UNKNOWN) {
                family.add(number, each.groupId(), each.topic());
            }
        }
    }

    private static MetricFamily family(TextWriter out, String name, String help, String... labels) {
        return new MetricFamily(out, "kafka_consumergroup_" + name, SeriesType.GAUGE, help, labels);
    }
}
