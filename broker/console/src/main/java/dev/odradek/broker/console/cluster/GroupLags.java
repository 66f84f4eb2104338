package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.cluster.GroupMembers.Member;
import dev.odradek.broker.console.cluster.GroupOffsets.Position;
import dev.odradek.broker.console.cluster.GroupOffsets.Source;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.metrics.lag.ConsumerLags;
import dev.odradek.broker.metrics.lag.Lag;
import dev.odradek.groups.GroupProgress;
import dev.odradek.metadata.TopicImage;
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
import java.util.stream.Collectors;

/// Combines the positions of groups with their lag. A partition that is assigned to a member counts
/// even without a committed offset, because the member may be failing on its first record.
///
/// @param lags shared with the metrics, so that both show the same figures
public record GroupLags(ConsumerLags lags, GroupOffsets committed, Topics topics) {
    /// The states in which a classic group reports no assignments. Source: Kafka GroupState.
    private static final Set<String> REBALANCING =
            Set.of("PreparingRebalance", "CompletingRebalance");

    /// The position and lag of one group in one partition.
    ///
    /// @param committed negative if the group has no position
    public record PartitionLag(TopicPartition partition, long committed, Lag lag) {}

    /// @param byGroup omits groups that have neither offsets nor assignments in the topics, or
    ///   whose offsets are unavailable
    /// @param missing the coordinators that failed to return the offsets of some groups
    public record Totals(Map<String, TotalLag> byGroup, Set<Integer> missing) {}

    /// Returns the lag of one group for each partition.
    public List<PartitionLag> of(ConsoleUser user, Item group, List<Member> members) {
        SortedMap<TopicPartition, Position> positions = committed.of(user, group);
        addAssigned(user, members, positions);
        return lagsOf(Map.of(group.id(), positions)).getOrDefault(group.id(), List.of());
    }

    /// Adds up the partitions of a group.
    public static TotalLag total(Item group, List<PartitionLag> partitions) {
        TotalLag total = TotalLag.of(partitions.stream().map(PartitionLag::lag).toList());
        return REBALANCING.contains(group.state()) ? total.asLowerBound() : total;
    }

    /// Returns the total lag of each group in some topics. Each coordinator is queried once for
    /// share groups and once for other groups.
    ///
    /// @param members lacks the groups that could not be described
    public Totals totals(
            ConsoleUser user,
            List<Item> groups,
            Map<String, List<Member>> members,
            Predicate<String> includesTopic) {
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
        positions.forEach((id, group) -> {
            addAssigned(user, members.getOrDefault(id, List.of()), group);
            group.keySet().removeIf(partition -> !includesTopic.test(partition.topic()));
        });
        Map<String, List<PartitionLag>> found = lagsOf(positions);
        var totals = new HashMap<String, TotalLag>();
        for (Item group : groups) {
            List<PartitionLag> partitions = found.get(group.id());
            if (partitions != null) {
                TotalLag total = total(group, partitions);
                totals.put(
                        group.id(), members.containsKey(group.id()) ? total : total.asLowerBound());
            }
        }
        return new Totals(totals, missing);
    }

    /// DescribeGroups does not hide the topics that the user may not describe, so this method does.
    private void addAssigned(
            ConsoleUser user, List<Member> members, Map<TopicPartition, Position> positions) {
        Map<String, List<TopicPartition>> uncommitted =
                members.stream()
                        .flatMap(member -> member.assignment().stream())
                        .filter(partition -> !positions.containsKey(partition))
                        .collect(Collectors.groupingBy(TopicPartition::topic));
        for (TopicImage topic : topics.named(user, uncommitted.keySet())) {
            for (TopicPartition partition : uncommitted.getOrDefault(topic.name(), List.of())) {
                if (topic.partition(partition.partition()) != null) {
                    positions.put(partition, Position.NONE);
                }
            }
        }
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
