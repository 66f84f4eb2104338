package dev.odradek.broker.console.cluster;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.broker.console.cluster.GroupBatches.Source;
import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.cluster.GroupMembers.Member;
import dev.odradek.broker.console.cluster.GroupOffsetsClient.Position;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.metrics.lag.Lag;
import dev.odradek.broker.metrics.lag.LagSum;
import dev.odradek.broker.metrics.lag.LagSurvey;
import dev.odradek.broker.metrics.lag.LagSurveys;
import dev.odradek.groups.GroupProgress;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Combines the positions of groups with their lag. A partition that is assigned to a member counts
/// even without a committed offset, because the member may be failing on its first record.
public record GroupLags(LagSurveys surveys, GroupOffsetsClient committed, Topics topics) {
    /// The states in which a classic group reports no assignments. Source: Kafka GroupState.
    private static final Set<String> REBALANCING =
            Set.of("PreparingRebalance", "CompletingRebalance");

    /// An unknown lag may be the largest.
    private static final Comparator<PartitionLag> BY_LAG =
            Comparator.comparingLong(
                    each -> requireNonNullElse(each.lag().records(), Long.MAX_VALUE));

    /// The position and lag of one group in one partition.
    ///
    /// @param committed negative if the group has no position
    public record PartitionLag(TopicPartition partition, long committed, Lag lag) {}

    /// @param byGroup omits groups that have neither offsets nor assignments in the topics, or
    ///   whose offsets are unavailable
    /// @param missing the coordinators that failed to return the offsets of some groups
    /// @param members the number of members of each group that could be described
    public record Totals(
            Map<String, TotalLag> byGroup, Set<Integer> missing, Map<String, Integer> members) {}

    /// @param partitions those with the largest lags, if there are more than the surveys' limit
    /// @param omitted the number of the others, which `total` includes
    public record Details(TotalLag total, List<PartitionLag> partitions, int omitted) {}

    /// Returns the lag of one group for each partition.
    public Details of(ConsoleUser user, Item group, List<Member> members) {
        SortedMap<TopicPartition, Position> positions = committed.of(user, group);
        addAssigned(user, members, positions);
        var shown = new PriorityQueue<>(BY_LAG);
        LagSum sum =
                survey(
                        group,
                        positions,
                        row -> {
                            shown.add(row);
                            if (shown.size() > surveys.limit()) {
                                shown.remove();
                            }
                        });
        List<PartitionLag> rows = shown.stream().sorted(BY_LAG.reversed()).toList();
        TotalLag total = total(group, sum);
        if (rows.size() < positions.size()) {
            // That survey has only sampled the lag in time. The rows that are left fit into one.
            var timed = new ArrayList<PartitionLag>();
            var selected = new LinkedHashMap<TopicPartition, Position>();
            rows.forEach(row ->
                    selected.put(
                            row.partition(),
                            positions.getOrDefault(row.partition(), Position.NONE)));
            total = total.withAge(survey(group, selected, timed::add).ms());
            rows = timed;
        }
        return new Details(
                total,
                rows.stream()
                        .sorted(
                                Comparator.comparing(
                                        PartitionLag::partition, GroupOffsetsClient.ORDER))
                        .toList(),
                positions.size() - rows.size());
    }

    private LagSum survey(
            Item group, Map<TopicPartition, Position> positions, Consumer<PartitionLag> rows) {
        LagSurvey survey =
                surveys.begin((_, at, lag) ->
                        rows.accept(new PartitionLag(at.partition(), at.offset(), lag)));
        LagSum sum = add(survey, group.id(), positions);
        survey.finish();
        return sum;
    }

    private static TotalLag total(Item group, LagSum sum) {
        TotalLag total = TotalLag.of(sum);
        return REBALANCING.contains(group.state()) ? total.asLowerBound() : total;
    }

    /// Returns the total lag of each group in some topics. It holds the offsets and the members of
    /// only a few groups at a time.
    public Totals totals(ConsoleUser user, List<Item> groups, Predicate<String> includesTopic) {
        var totals = new Totals(new HashMap<>(), new TreeSet<>(), new HashMap<>());
        var sums = new HashMap<String, LagSum>();
        LagSurvey survey = surveys.begin((_, _, _) -> {});
        BiConsumer<String, Map<TopicPartition, Position>> addGroup =
                (id, positions) -> {
                    positions
                            .keySet()
                            .removeIf(partition -> !includesTopic.test(partition.topic()));
                    if (!positions.isEmpty()) {
                        sums.put(id, add(survey, id, positions));
                    }
                };
        totals.missing()
                .addAll(
                        GroupBatches.forEach(
                                groups, batch -> query(user, batch, totals, addGroup)));
        survey.finish();
        for (Item group : groups) {
            if (sums.get(group.id()) instanceof LagSum sum) {
                TotalLag total = total(group, sum);
                totals.byGroup()
                        .put(
                                group.id(),
                                totals.members().containsKey(group.id())
                                        ? total
                                        : total.asLowerBound());
            }
        }
        return totals;
    }

    /// Queries a batch of groups, and notes their member counts and errors in `totals`.
    ///
    /// @return see [GroupBatches.Query#run]
    private int query(
            ConsoleUser user,
            List<Item> batch,
            Totals totals,
            BiConsumer<String, Map<TopicPartition, Position>> onGroup) {
        Source source = Source.of(batch.getFirst());
        GroupOffsetsClient.Fetched fetched =
                committed.of(user, source, batch.stream().map(Item::id).toList());
        if (fetched.isIncomplete()) {
            totals.missing().add(source.coordinator());
        }
        try {
            new GroupMembers(committed.requests(), user)
                    .of(batch)
                    .forEach((id, members) -> {
                        totals.members().put(id, members.size());
                        if (fetched.positions().containsKey(id)) {
                            addAssigned(user, members, fetched.of(id));
                        }
                    });
        } catch (ConsoleException e) {
            // Without their members, the lags of these groups are shown as lower bounds. A
            // coordinator that has stopped responding must not delay each further batch.
            if (e.is(ErrorCode.REQUEST_TIMED_OUT) || e.is(ErrorCode.BROKER_NOT_AVAILABLE)) {
                throw e;
            }
        }
        int largest = 0;
        for (var group : fetched.positions().entrySet()) {
            int members = totals.members().getOrDefault(group.getKey(), 0);
            largest = Math.max(largest, group.getValue().size() + members);
            onGroup.accept(group.getKey(), group.getValue());
        }
        return largest;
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

    private static LagSum add(
            LagSurvey survey, String groupId, Map<TopicPartition, Position> positions) {
        var sum = new LagSum();
        positions.forEach((partition, position) ->
                survey.add(
                        groupId,
                        new GroupProgress.Position(partition, position.offset()),
                        sum,
                        position.lag()));
        return sum;
    }
}
