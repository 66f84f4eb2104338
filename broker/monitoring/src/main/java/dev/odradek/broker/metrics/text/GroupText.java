package dev.odradek.broker.metrics.text;

import dev.odradek.broker.metrics.lag.Lag;
import dev.odradek.broker.metrics.lag.LagSum;
import dev.odradek.broker.metrics.lag.LagSurvey;
import dev.odradek.broker.metrics.lag.LagSurveys;
import dev.odradek.groups.GroupProgress;
import dev.odradek.groups.GroupProgress.Position;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes consumer lag under the names of kafka_exporter, for the groups that this broker
/// coordinates.
///
/// Above the limit of its [LagSurveys], the series of a topic's partitions are replaced by one with
/// an empty `partition` label, so that queries which aggregate them keep working. If there are also
/// too many of those, the remaining groups have an empty `topic` label as well.
final class GroupText {
    /// A sum takes a fraction of the memory of a position whose lag in time is searched.
    private static final long SUMS_PER_POSITION = 4;

    private static final String ALL = "";
    private static final double MS = 1e3;

    private record Group(String id, int memberCount) {}

    private record PartitionLag(String groupId, Position position, Lag lag) {}

    private record TopicLag(Group group, String topic, LagSum sum) {
        int uncommitted() {
            return group.memberCount() > 0 ? sum.uncommitted() : 0;
        }

        /// Returns the lag in the partitions where it is known.
        @Nullable Long records() {
            return sum.unavailable() + uncommitted() == 0 ? sum.records() : positive(sum.records());
        }

        @Nullable Long ms() {
            return sum.unknownAges() == 0 ? sum.ms() : positive(sum.ms());
        }
    }

    private final TextWriter out;
    private final int limit;
    private final List<Group> groups = new ArrayList<>();
    private final List<TopicLag> topics = new ArrayList<>();
    private final List<PartitionLag> partitions = new ArrayList<>();
    private final LagSurvey survey;
    private long positions;
    private int groupsWithoutTopics;

    GroupText(LagSurveys surveys, TextWriter out) {
        this.out = out;
        this.limit = surveys.limit();
        this.survey =
                surveys.begin((groupId, position, lag) -> {
                    if (positions <= limit) {
                        partitions.add(new PartitionLag(groupId, position, lag));
                    }
                });
    }

    /// A lower bound of 0 is omitted, because it would show a stuck group as caught up.
    private static @Nullable Long positive(@Nullable Long value) {
        return value == null || value == 0 ? null : value;
    }

    void add(GroupProgress progress) {
        var group = new Group(progress.groupId(), progress.memberCount());
        groups.add(group);
        positions += progress.positions().size();
        boolean byTopic = topics.size() < SUMS_PER_POSITION * limit;
        groupsWithoutTopics += byTopic ? 0 : 1;
        var sums = new LinkedHashMap<String, LagSum>();
        for (Position position : progress.positions()) {
            LagSum sum =
                    sums.computeIfAbsent(
                            byTopic ? position.partition().topic() : ALL, _ -> new LagSum());
            survey.add(group.id(), position, sum, null);
        }
        sums.forEach((topic, sum) -> topics.add(new TopicLag(group, topic, sum)));
    }

    /// @param unavailableShards the number of partitions of the offsets topic whose groups are
    ///   missing
    void write(int unavailableShards) {
        survey.finish();
        byTopic(
                "uncommitted_partitions",
                "Number of partitions with records in which the active group has no offset",
                each -> positive((long) each.uncommitted()));
        var members = family("members", "Number of members in the group", "consumergroup");
        groups.forEach(group -> members.add(group.memberCount(), group.id()));
        byPartition(
                "current_offset",
                "Committed offset of the group in the partition",
                each -> each.position().offset() == -1 ? null : (Long) each.position().offset(),
                each -> each.sum().offsets());
        byPartition(
                "lag",
                "Number of records in the partition that the group has not consumed",
                each -> each.lag().records(),
                TopicLag::records);
        byPartition(
                "lag_seconds",
                "Age in seconds of the first record that the group has yet to read",
                each -> seconds(each.lag().ms()),
                each -> seconds(each.ms()));
        byTopic(
                "current_offset_sum",
                "Sum of the group's committed offsets in the topic",
                each -> each.sum().offsets());
        byTopic(
                "lag_sum",
                "Number of records in the topic that the group has not consumed",
                each ->
                        each.sum().offsets() == null || each.sum().unavailable() > 0
                                ? null
                                : each.records());
        writeCoverage(unavailableShards);
    }

    private void writeCoverage(int unavailableShards) {
        gauge("offsets", "Number of offsets whose lag this broker reports", positions);
        gauge("offsets_max", "Number of offsets up to which lag is reported by partition", limit);
        gauge(
                "summed",
                "1 if the lag is summed by group and topic, because there are too many offsets",
                survey.isAboveLimit() ? 1 : 0);
        gauge(
                "groups_without_topics",
                "Number of groups whose lag is summed over all their topics",
                groupsWithoutTopics);
        gauge(
                "unknown_records",
                "Number of offsets whose lag in records is unknown",
                topics.stream().mapToLong(each -> each.sum().unknownRecords()).sum());
        gauge(
                "unknown_times",
                "Number of offsets whose lag in time is unknown or was not sampled",
                topics.stream().mapToLong(each -> each.sum().unknownAges()).sum());
        gauge(
                "unavailable_shards",
                "Number of partitions of __consumer_offsets whose groups are missing",
                unavailableShards);
    }

    private static @Nullable Double seconds(@Nullable Long ms) {
        return ms == null ? null : (Double) (ms / MS);
    }

    private void byPartition(
            String name,
            String help,
            Function<PartitionLag, @Nullable Number> value,
            Function<TopicLag, @Nullable Number> summed) {
        var family = family(name, help, "consumergroup", "topic", "partition");
        if (survey.isAboveLimit()) {
            topics.forEach(each ->
                    addKnown(family, summed.apply(each), each.group().id(), each.topic(), ALL));
        }
        for (PartitionLag each : partitions) {
            TopicPartition id = each.position().partition();
            addKnown(
                    family,
                    value.apply(each),
                    each.groupId(),
                    id.topic(),
                    Integer.toString(id.partition()));
        }
    }

    private void byTopic(String name, String help, Function<TopicLag, @Nullable Number> value) {
        var family = family(name, help, "consumergroup", "topic");
        topics.forEach(
                each -> addKnown(family, value.apply(each), each.group().id(), each.topic()));
    }

    private static void addKnown(MetricFamily family, @Nullable Number value, String... labels) {
        if (value instanceof Double fraction) {
            family.add(fraction.doubleValue(), labels);
        } else if (value != null) {
            family.add(value.longValue(), labels);
        }
    }

    private MetricFamily family(String name, String help, String... labels) {
        return new MetricFamily(out, "kafka_consumergroup_" + name, SeriesType.GAUGE, help, labels);
    }

    private void gauge(String name, String help, long value) {
        new MetricFamily(out, "odradek_lag_" + name, SeriesType.GAUGE, help).add(value);
    }
}
