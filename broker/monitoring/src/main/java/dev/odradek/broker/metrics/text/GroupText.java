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

/// How far consumers are behind, under the names of kafka_exporter, for the groups that this broker
/// coordinates. A partition's end is that of its replica here; where there is none, its leader has
/// been asked.
final class GroupText {
    private static final long UNKNOWN = -1;
    private static final double MS = 1e3;

    private final Function<TopicPartition, @Nullable Partition> hosted;
    private final long nowMs;
    private final Map<GroupProgress.Position, Long> knownTimes;
    private final Map<GroupProgress.Position, Long> times = new HashMap<>();

    /// Ends and times that were looked up; many groups read the same partitions.
    private final Map<TopicPartition, Long> ends = new HashMap<>();

    /// How a group stands in a partition.
    ///
    /// @param lag in records; [#UNKNOWN] where the end is not known
    /// @param lagMs age of the next record to read; [#UNKNOWN] without a replica here
    private record Standing(
            String groupId, String topic, String partition, long offset, long lag, long lagMs) {}

    /// A group in all partitions of a topic.
    ///
    /// @param lag [#UNKNOWN] where that of one partition is
    private record Total(String groupId, String topic, long offset, long lag) {}

    /// @param nowMs wall time
    /// @param knownTimes what [#times] was before: a consumer that stands still costs one look at
    ///   the disk, not one for each scrape
    GroupText(
            Function<TopicPartition, @Nullable Partition> hosted,
            long nowMs,
            Map<GroupProgress.Position, Long> knownTimes) {
        this.hosted = hosted;
        this.nowMs = nowMs;
        this.knownTimes = knownTimes;
    }

    /// @param elsewhere tells the ends of partitions that have no replica here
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
        var members = family(out, "members", "Members of a group", "consumergroup");
        groups.forEach(group -> members.add(group.memberCount(), group.groupId()));
        each(out, standings, "current_offset", "Next offset to read", Standing::offset);
        each(out, standings, "lag", "Records that are not read yet", Standing::lag);
        seconds(out, standings);
        sums(out, totals, "current_offset_sum", "Next offsets of a topic, summed", Total::offset);
        sums(out, totals, "lag_sum", "Records of a topic that are not read yet", Total::lag);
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
        // A commit may be newer than the end that was looked up.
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
        // What retention has deleted will not be read.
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
            // The log has told of it; there is no time without it.
            return UNKNOWN;
        }
    }

    /// When the records were written that groups read next, where they are behind.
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
                        "Age of the next record to read",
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
