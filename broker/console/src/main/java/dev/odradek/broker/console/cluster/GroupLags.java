package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.cluster.GroupOffsets.Position;
import dev.odradek.broker.console.cluster.GroupOffsets.Source;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.metrics.lag.ConsumerLags;
import dev.odradek.broker.metrics.lag.Lag;
import dev.odradek.groups.GroupProgress;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/// Combines the positions of groups with their lag.
///
/// @param lags shared with the metrics, so that both show the same figures
public record GroupLags(ConsumerLags lags, GroupOffsets committed) {
    /// The position and lag of one group in one partition.
    public record PartitionLag(TopicPartition partition, long committed, Lag lag) {}

    /// @param byGroup omits groups that have no offsets in the topics, or whose offsets are
    ///   unavailable
    /// @param missing the coordinators that failed to return the offsets of some groups
    public record Totals(Map<String, TotalLag> byGroup, Set<Integer> missing) {}

    /// Returns the lag of one group for each partition.
    public List<PartitionLag> of(ConsoleUser user, Item group) {
        return lagsOf(Map.of(group.id(), committed.of(user, group)))
                .getOrDefault(group.id(), List.of());
    }

    /// Returns the total lag of each group in some topics. Each coordinator is queried once for
    /// share groups and once for other groups.
    public Totals totals(ConsoleUser user, List<Item> groups, Predicate<String> includesTopic) {
        var bySource = new HashMap<Source, List<String>>();
        for (Item group : groups) {
            bySource.computeIfAbsent(Source.of(group), _ -> new ArrayList<>()).add(group.id());
        }
        var positions = new HashMap<String, SortedMap<TopicPartition, Position>>();
        var missing = new HashSet<Integer>();
        bySource.forEach((source, ids) -> {
            try {
                GroupOffsets.Fetched fetched = committed.of(user, source, ids);
                positions.putAll(fetched.positions());
                if (fetched.isIncomplete()) {
                    missing.add(source.coordinator());
                }
            } catch (ConsoleException _) {
                // The group list is still useful without these lags.
                missing.add(source.coordinator());
            }
        });
        for (var group : positions.values()) {
            group.keySet().removeIf(partition -> !includesTopic.test(partition.topic()));
        }
        var totals = new HashMap<String, TotalLag>();
        lagsOf(positions)
                .forEach((id, partitions) ->
                        totals.put(
                                id,
                                TotalLag.of(partitions.stream().map(PartitionLag::lag).toList())));
        return new Totals(totals, missing);
    }

    /// Looks up all positions at once. Groups without positions are omitted.
    private Map<String, List<PartitionLag>> lagsOf(
            Map<String, SortedMap<TopicPartition, Position>> groups) {
        var all = new ArrayList<GroupProgress.Position>();
        for (var positions : groups.values()) {
            positions.forEach((partition, position) ->
                    all.add(new GroupProgress.Position(partition, position.offset())));
        }
        Iterator<Lag> found = lags.of(all).iterator();
        var byGroup = new HashMap<String, List<PartitionLag>>();
        groups.forEach((id, positions) ->
                positions.forEach((partition, position) ->
                        byGroup.computeIfAbsent(id, _ -> new ArrayList<>())
                                .add(
                                        new PartitionLag(
                                                partition,
                                                position.offset(),
                                                withShareLag(found.next(), position)))));
        return byGroup;
    }

    /// Prefers the count of a share group's coordinator, which excludes acknowledged records.
    private static Lag withShareLag(Lag lag, Position position) {
        Long unfinished = position.lag();
        return unfinished == null
                ? lag
                : new Lag(lag.endOffset(), unfinished, unfinished == 0 ? unfinished : lag.ms());
    }
}
