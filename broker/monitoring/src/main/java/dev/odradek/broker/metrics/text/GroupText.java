package dev.odradek.broker.metrics.text;

import dev.odradek.broker.partition.Partition;
import dev.odradek.groups.GroupProgress;
import dev.odradek.log.LogFailureException;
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
    private final Map<GroupProgress.Position, Long> knownTimes;
    private final Map<GroupProgress.Position, Long> times = new HashMap<>();

    /// The end offsets looked up in this scrape. Many groups read the same partitions.
    private final Map<TopicPartition, Long> ends = new HashMap<>();

    /// A group's offset and lag in one partition.
    ///
    /// @param lag in records; [#UNKNOWN] if the end offset is unknown
    /// @param lagMs the age of the next record to read; [#UNKNOWN] without a local replica
    private record Standing(
            String groupId, String topic, String partition, long offset, long lag, long lagMs) {}

    /// A group's totals over all partitions of a topic.
    ///
    /// @param lag [#UNKNOWN] if the lag of any partition is unknown
    private record Total(String groupId, String topic, long offset, long lag) {}

    /// @param nowMs the wall-clock time
    /// @param knownTimes the [#times] of the previous scrape, so that a stalled consumer costs one
    ///   disk read instead of one per scrape
    GroupText(
            Function<TopicPartition, @Nullable Partition> hosted,
            long nowMs,
            Map<GroupProgress.Position, Long> knownTimes) {
        this.hosted = hosted;
        this.nowMs = nowMs;
        this.knownTimes = knownTimes;
    }

    /// @param elsewhere returns the end offsets of partitions without a local replica
    void write(
            List<GroupProgress> groups,
            Function<Collection<TopicPartition>, Map<TopicPartition, Long>> elsewhere,
            TextWriter out) {
        findEnds(groups, elsewhere);
        var standings = new ArrayList<Standing>();
        var totals = new ArrayList<Total>();
        for (GroupProgress group : groups) {
            var byTopic = new HashMap<String, Total>();
            for (GroupProgress.Position position : group.positions()) {
                Standing standing = standing(group.groupId(), position);
                standings.add(standing);
                byTopic.merge(
                        standing.topic(),
                        new Total(
                                standing.groupId(),
                                standing.topic(),
                                standing.offset(),
                                standing.lag()),
                        GroupText::sum);
            }
            totals.addAll(byTopic.values());
        }
        var members = family(out, "members", "Number of members in the group", "consumergroup");
        groups.forEach(group -> members.add(group.memberCount(), group.groupId()));
        each(out, standings, "current_offset", "Committed offset of the group in the partition", Standing::offset);
        each(out, standings, "lag", "Number of records in the partition that the group has not consumed", Standing::lag);
        seconds(out, standings);
        sums(out, totals, "current_offset_sum", "Sum of the group's committed offsets in the topic", Total::offset);
        sums(out, totals, "lag_sum", "Number of records in the topic that the group has not consumed", Total::lag);
    }

    private void findEnds(
            List<GroupProgress> groups,
            Function<Collection<TopicPartition>, Map<TopicPartition, Long>> elsewhere) {
        var unknown = new HashSet<TopicPartition>();
        for (GroupProgress group : groups) {
            for (GroupProgress.Position position : group.positions()) {
                TopicPartition partition = position.partition();
                if (!ends.containsKey(partition)) {
                    Partition here = hosted.apply(partition);
                    if (here == null) {
                        unknown.add(partition);
                    } else {
                        ends.put(partition, here.log().highWatermark());
                    }
                }
            }
        }
        if (!unknown.isEmpty()) {
            ends.putAll(elsewhere.apply(unknown));
        }
    }

    private Standing standing(String groupId, GroupProgress.Position position) {
        TopicPartition partition = position.partition();
        Long end = ends.get(partition);
        // A commit may be newer than the end offset that was looked up.
        long lag = end == null ? UNKNOWN : Math.max(0, end - position.offset());
        return new Standing(
                groupId,
                partition.topic(),
                Integer.toString(partition.partition()),
                position.offset(),
                lag,
                lag <= 0 ? lag : ageMs(partition, position.offset()));
    }

    private long ageMs(TopicPartition partition, long offset) {
        Partition here = hosted.apply(partition);
        if (here == null) {
            return UNKNOWN;
        }
        // Records that retention has deleted will never be read.
        var next =
                new GroupProgress.Position(
                        partition, Math.max(offset, here.log().logStartOffset()));
        Long known = times.getOrDefault(next, knownTimes.get(next));
        if (known == null && here.log().isStalled()) {
            // The read could block the whole scrape, which has to report the stall.
            return UNKNOWN;
        }
        try {
            long writtenMs =
                    known == null
                            ? here.read(log -> log.timestampAt(next.offset())).longValue()
                            : known;
            if (writtenMs < 0) {
                return UNKNOWN;
            }
            times.put(next, writtenMs);
            return Math.max(0, nowMs - writtenMs);
        } catch (LogFailureException _) {
            // The log has already reported the failure.
            return UNKNOWN;
        }
    }

    /// The timestamp of the next record to read, for each position at which a group is lagging.
    Map<GroupProgress.Position, Long> times() {
        return times;
    }

    private static Total sum(Total one, Total other) {
        boolean isKnown = one.lag() != UNKNOWN && other.lag() != UNKNOWN;
        return new Total(
                one.groupId(),
                one.topic(),
                one.offset() + other.offset(),
                isKnown ? one.lag() + other.lag() : UNKNOWN);
    }

    private static void each(
            TextWriter out,
            List<Standing> standings,
            String name,
            String help,
            ToLongFunction<Standing> value) {
        var family = family(out, name, help, "consumergroup", "topic", "partition");
        for (Standing each : standings) {
            long number = value.applyAsLong(each);
            if (number != UNKNOWN) {
                family.add(number, each.groupId(), each.topic(), each.partition());
            }
        }
    }

    private static void seconds(TextWriter out, List<Standing> standings) {
        var family =
                family(
                        out,
                        "lag_seconds",
                        "Age in seconds of the next record that the group will consume",
                        "consumergroup",
                        "topic",
                        "partition");
        for (Standing each : standings) {
            if (each.lagMs() != UNKNOWN) {
                family.add(each.lagMs() / MS, each.groupId(), each.topic(), each.partition());
            }
        }
    }

    private static void sums(
            TextWriter out,
            List<Total> totals,
            String name,
            String help,
            ToLongFunction<Total> value) {
        var family = family(out, name, help, "consumergroup", "topic");
        for (Total each : totals) {
            long number = value.applyAsLong(each);
            if (number != UNKNOWN) {
                family.add(number, each.groupId(), each.topic());
            }
        }
    }

    private static Family family(TextWriter out, String name, String help, String... labels) {
        return new Family(out, "kafka_consumergroup_" + name, SeriesType.GAUGE, help, labels);
    }
}
