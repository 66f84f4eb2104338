package dev.odradek.groups.assignor;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Assigns the partitions of a share group to its members. A partition may be assigned to several
/// members.
///
/// Source of the results: Kafka 4.3.1 SimpleAssignor.
public final class SimpleAssignor {
    public static final String NAME = "simple";

    private final GroupSpec group;
    private final Map<Uuid, Set<Integer>> assignable;
    private final List<MemberSpec> members;
    private final List<Map<Uuid, Set<Integer>>> assignments = new ArrayList<>();

    private SimpleAssignor(GroupSpec group, Map<Uuid, Set<Integer>> assignable) {
        this.group = group;
        this.assignable = assignable;
        members = List.copyOf(group.members().values());
    }

    /// @param assignable the partitions that may be assigned, by topic
    /// @return partitions by member ID and topic ID; a member without an entry gets no partitions
    public static Map<String, Map<Uuid, Set<Integer>>> assign(
            GroupSpec group, Map<Uuid, Set<Integer>> assignable) {
        return new SimpleAssignor(group, assignable).assign();
    }

    private Map<String, Map<Uuid, Set<Integer>>> assign() {
        var topicIds = new LinkedHashSet<Uuid>();
        members.forEach(member -> topicIds.addAll(member.topicIds()));
        if (topicIds.isEmpty()) {
            return Map.of();
        }
        if (group.isHomogeneous()) {
            assignHomogeneous(topicIds);
        } else {
            members.forEach(member -> assignments.add(new HashMap<>(member.assigned())));
            topicIds.forEach(this::assign);
        }
        var byId = new HashMap<String, Map<Uuid, Set<Integer>>>();
        int member = 0;
        for (String memberId : group.members().keySet()) {
            byId.put(memberId, assignments.get(member));
            member++;
        }
        return byId;
    }

    /// Handles homogeneous subscriptions by balancing the partitions of all topics together.
    private void assignHomogeneous(Set<Uuid> topicIds) {
        var partitions = new ArrayList<PartitionId>();
        topicIds.forEach(id -> assignable(id).forEach(p -> partitions.add(new PartitionId(id, p))));
        List<Integer> allMembers = IntStream.range(0, members.size()).boxed().toList();
        var shared = new SharedPartitions<>(members.size(), allMembers, partitions);
        for (int member : allMembers) {
            var assignment = new HashMap<Uuid, Set<Integer>>();
            members.get(member)
                    .assigned()
                    .forEach((id, before) -> {
                        if (topicIds.contains(id)) {
                            assignment.put(id, new HashSet<>());
                            before.forEach(p -> shared.addExisting(member, new PartitionId(id, p)));
                        }
                    });
            assignments.add(assignment);
        }
        List<Set<PartitionId>> held = shared.assign();
        for (int member : allMembers) {
            for (PartitionId partition : held.get(member)) {
                assignments
                        .get(member)
                        .computeIfAbsent(partition.topicId(), _ -> new HashSet<>())
                        .add(partition.partition());
            }
        }
    }

    /// Assigns a single topic to its subscribers, for heterogeneous subscriptions.
    private void assign(Uuid topicId) {
        List<Integer> subscribers =
                IntStream.range(0, members.size())
                        .filter(member -> members.get(member).topicIds().contains(topicId))
                        .boxed()
                        .toList();
        var shared = new SharedPartitions<>(members.size(), subscribers, assignable(topicId));
        for (int member = 0; member < members.size(); member++) {
            for (int p : members.get(member).assigned().getOrDefault(topicId, Set.of())) {
                shared.addExisting(member, p);
            }
        }
        List<Set<Integer>> held = shared.assign();
        for (int member = 0; member < members.size(); member++) {
            Map<Uuid, Set<Integer>> assignment = assignments.get(member);
            if (assignment.containsKey(topicId) || !held.get(member).isEmpty()) {
                assignment.put(topicId, held.get(member));
            }
        }
    }

    private List<Integer> assignable(Uuid topicId) {
        Set<Integer> ofTopic = assignable.getOrDefault(topicId, Set.of());
        return IntStream.range(0, group.partitionCount().applyAsInt(topicId))
                .filter(ofTopic::contains)
                .boxed()
                .toList();
    }
}
