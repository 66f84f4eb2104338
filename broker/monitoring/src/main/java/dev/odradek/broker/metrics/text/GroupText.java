package dev.odradek.broker.metrics.text;

import dev.odradek.broker.metrics.lag.Lag;
import dev.odradek.groups.GroupProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Writes consumer lag under the names of kafka_exporter, for the groups that this broker
/// coordinates.
final class GroupText {
    private static final long UNKNOWN = -1;
    private static final double MS = 1e3;

    /// A group's offset and lag in one partition.
    ///
    /// @param lag in records; [#UNKNOWN] if the end offset is unknown
    /// @param lagMs the age of the next record to read; [#UNKNOWN] if it was not found
    private record PartitionLag(
            String groupId, String topic, String partition, long offset, long lag, long lagMs) {}

    /// A group's totals over all partitions of a topic.
    ///
    /// @param lag [#UNKNOWN] if the lag of any partition is unknown
    private record TopicLag(String groupId, String topic, long offset, long lag) {
        /// A lower bound of 0 is omitted, because it would show a stuck group as caught up.
        TopicLag asLowerBound() {
            return lag == 0 ? new TopicLag(groupId, topic, offset, UNKNOWN) : this;
        }
    }

    private GroupText() {}

    /// @param lookup returns the lag of each position
    static void write(
            List<GroupProgress> groups,
            Function<List<GroupProgress.Position>, List<Lag>> lookup,
            TextWriter out) {
        Iterator<Lag> lags =
                lookup.apply(groups.stream().flatMap(group -> group.positions().stream()).toList())
                        .iterator();
        var partitionLags = new ArrayList<PartitionLag>();
        var totals = new ArrayList<TopicLag>();
        var uncommitted = new LinkedHashMap<String, Map<String, Integer>>();
        for (GroupProgress group : groups) {
            var withoutPosition = new HashMap<String, Integer>();
            var byTopic = new HashMap<String, TopicLag>();
            for (GroupProgress.Position position : group.positions()) {
                Lag lag = lags.next();
                PartitionLag partitionLag = partitionLag(group.groupId(), position, lag);
                partitionLags.add(partitionLag);
                if (position.offset() < 0) {
                    if (group.memberCount() > 0
                            && lag.endOffset() != null
                            && lag.records() == null) {
                        withoutPosition.merge(partitionLag.topic(), 1, Integer::sum);
                    }
                    // The group has no position here, which must not hide the sums of the others.
                    continue;
                }
                byTopic.merge(
                        partitionLag.topic(),
                        new TopicLag(
                                partitionLag.groupId(),
                                partitionLag.topic(),
                                partitionLag.offset(),
                                partitionLag.lag()),
                        GroupText::sum);
            }
            byTopic.forEach((topic, total) ->
                    totals.add(withoutPosition.containsKey(topic) ? total.asLowerBound() : total));
            uncommitted.put(group.groupId(), withoutPosition);
        }
        writeUncommitted(out, uncommitted);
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

    private static PartitionLag partitionLag(
            String groupId, GroupProgress.Position position, Lag lag) {
        return new PartitionLag(
                groupId,
                position.partition().topic(),
                Integer.toString(position.partition().partition()),
                position.offset(),
                lag.records() == null ? UNKNOWN : lag.records(),
                lag.ms() == null ? UNKNOWN : lag.ms());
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
                        "Age in seconds of the first record that the group has yet to read",
                        "consumergroup",
                        "topic",
                        "partition");
        for (PartitionLag each : partitionLags) {
            if (each.lagMs() != UNKNOWN) {
                family.add(each.lagMs() / MS, each.groupId(), each.topic(), each.partition());
            }
        }
    }

    /// @param counts the number of partitions by group and topic
    private static void writeUncommitted(TextWriter out, Map<String, Map<String, Integer>> counts) {
        var family =
                family(
                        out,
                        "uncommitted_partitions",
                        "Number of partitions with records in which the active group has no offset",
                        "consumergroup",
                        "topic");
        counts.forEach((groupId, byTopic) ->
                byTopic.forEach((topic, count) -> family.add(count, groupId, topic)));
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
