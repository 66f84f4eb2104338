package dev.odradek.groups.assignor;

import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Assigns each member a contiguous range of partitions from every topic that it subscribes to.
/// Members have the same order for all topics, so topics with equal partition counts are
/// co-partitioned.
///
/// Source of the results: Kafka 4.3.1 RangeAssignor.
public final class RangeAssignor implements Assignor {
    public static final String NAME = "range";

    /// Static members come first because their instance IDs survive a restart.
    private static final Comparator<Map.Entry<String, MemberSpec>> ORDER =
            Comparator.comparing(
                            (Map.Entry<String, MemberSpec> member) ->
                                    member.getValue().instanceId(),
                            Comparator.nullsLast(Comparator.naturalOrder()))
                    .thenComparing(Map.Entry::getKey);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Map<String, Map<Uuid, Set<Integer>>> assign(GroupSpec group) {
        var subscribers = new HashMap<Uuid, List<String>>();
        var assignments = new HashMap<String, Map<Uuid, Set<Integer>>>();
        group.members().entrySet().stream()
                .sorted(ORDER)
                .forEach(member -> {
                    assignments.put(member.getKey(), new HashMap<>());
                    for (Uuid topicId : member.getValue().topicIds()) {
                        subscribers
                                .computeIfAbsent(topicId, _ -> new ArrayList<>())
                                .add(member.getKey());
                    }
                });
        subscribers.forEach((topicId, memberIds) -> {
            int partitions = group.partitionCount().applyAsInt(topicId);
            int share = partitions / memberIds.size();
            int extraPartitions = partitions % memberIds.size();
            int from = 0;
            for (int i = 0; i < memberIds.size(); i++) {
                int until = from + share + (i < extraPartitions ? 1 : 0);
                if (from < until) {
                    Map<Uuid, Set<Integer>> assignment = assignments.get(memberIds.get(i));
                    if (assignment != null) {
                        assignment.put(topicId, range(from, until));
                    }
                }
                from = until;
            }
        });
        return assignments;
    }

    private static Set<Integer> range(int from, int until) {
        var range = new HashSet<Integer>();
        for (int partition = from; partition < until; partition++) {
            range.add(partition);
        }
        return range;
    }
}
