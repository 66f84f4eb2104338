package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.cluster.GroupOffsets.Position;
import dev.odradek.broker.console.cluster.GroupOffsets.Source;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RecordTimestamps;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Computes the lag of groups, in records and in time.
///
/// @param committed provides the committed offsets
/// @param offsets provides the end offsets of partitions
public record GroupLags(ConsoleNode node, GroupOffsets committed, Offsets offsets) {
    /// The maximum number of timestamp lookups per response, because each reads from disk.
    private static final int TIMESTAMP_LOOKUPS_MAX = 200;

    /// The lag of one group on one partition. Unknown values are null.
    ///
    /// @param records the number of records that the group has not consumed
    /// @param ms the age of the next unconsumed record; known only if this broker has a replica
    public record Lag(
            TopicPartition partition,
            long committed,
            @Nullable Long end,
            @Nullable Long records,
            @Nullable Long ms) {}

    /// Returns the lag of one group for each partition.
    public List<Lag> of(ConsoleUser user, Item group) {
        SortedMap<TopicPartition, Position> positions = committed.of(user, group);
        return lags(positions, offsets.ends(positions.keySet()), new RecordAges());
    }

    /// Returns the total lag of each group, omitting groups whose offsets are unavailable. Each
    /// coordinator is queried once for share groups and once for other groups, and each leader
    /// once.
    public Map<String, Lag> sums(ConsoleUser user, List<Item> groups) {
        var bySource = new HashMap<Source, List<String>>();
        for (Item group : groups) {
            bySource.computeIfAbsent(Source.of(group), _ -> new ArrayList<>()).add(group.id());
        }
        var positions = new HashMap<String, SortedMap<TopicPartition, Position>>();
        bySource.forEach((source, ids) -> {
            try {
                positions.putAll(committed.of(user, source, ids));
            } catch (ConsoleException _) {
                // The group list is still useful without these lags.
            }
        });
        Set<TopicPartition> partitions = new HashSet<>();
        positions.values().forEach(each -> partitions.addAll(each.keySet()));
        Map<TopicPartition, Long> ends = offsets.ends(partitions);
        var ages = new RecordAges();
        var sums = new HashMap<String, Lag>();
        for (Item group : groups) {
            SortedMap<TopicPartition, Position> position = positions.get(group.id());
            if (position != null && !position.isEmpty()) {
                lags(position, ends, ages).stream()
                        .reduce(GroupLags::sum)
                        .ifPresent(sum -> sums.put(group.id(), sum));
            }
        }
        return sums;
    }

    private List<Lag> lags(
            Map<TopicPartition, Position> positions,
            Map<TopicPartition, Long> ends,
            RecordAges ages) {
        List<Lag> lags = new ArrayList<>(positions.size());
        positions.forEach((partition, position) -> {
            long offset = position.offset();
            Long end = ends.get(partition);
            // The lag is clamped to 0, because the group may have committed after the end offset
            // was looked up.
            Long records =
                    position.lag() != null || end == null
                            ? position.lag()
                            : (Long) Math.max(0, end - offset);
            Long ms = records == null || records == 0 ? records : ages.of(partition, offset);
            lags.add(new Lag(partition, offset, end, records, ms));
        });
        return lags;
    }

    /// Adds the record lags and takes the larger time lag.
    private static Lag sum(Lag one, Lag other) {
        boolean isKnown = one.records() != null && other.records() != null;
        boolean hasTimes = one.ms() != null && other.ms() != null;
        return new Lag(
                one.partition(),
                one.committed(),
                one.end(),
                isKnown ? (Long) (number(one.records()) + number(other.records())) : null,
                hasTimes ? (Long) Math.max(number(one.ms()), number(other.ms())) : null);
    }

    private static long number(@Nullable Long known) {
        return known == null ? 0 : known;
    }

    /// Looks up the ages of records for one response.
    private final class RecordAges {
        private final long nowMs = node.clock().wallMs();
        private final Map<PartitionOffset, Long> known = new HashMap<>();

        private record PartitionOffset(TopicPartition partition, long offset) {}

        /// Returns the age of a record in ms, or null if this broker has no replica or the lookup
        /// limit has been reached.
        @Nullable Long of(TopicPartition partition, long offset) {
            Partition local = node.partitions().get(partition);
            if (local == null) {
                return null;
            }
            // Start no earlier than the log start offset, because records that retention has
            // deleted will never be consumed.
            var position =
                    new PartitionOffset(partition, Math.max(offset, local.log().logStartOffset()));
            Long writtenMs = known.get(position);
            if (writtenMs == null && known.size() < TIMESTAMP_LOOKUPS_MAX) {
                writtenMs = RecordTimestamps.at(local, position.offset());
                known.put(position, writtenMs);
            }
            return writtenMs == null || writtenMs < 0
                    ? null
                    : (Long) Math.max(0, nowMs - writtenMs);
        }
    }
}
