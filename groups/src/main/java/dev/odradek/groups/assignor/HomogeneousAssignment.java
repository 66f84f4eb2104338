package dev.odradek.groups.assignor;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The uniform assignment for a group whose members all subscribe to the same topics. Each member's
/// quota is `partitions / members`. The remaining partitions raise the quota of some members by
/// one, preferably of members that already own that many. Members above their quota release
/// partitions, and members below it take unassigned partitions.
final class HomogeneousAssignment {
    private record UnfilledMember(Map<Uuid, Set<Integer>> assignment, int missing) {}

    private final GroupSpec group;
    private final Set<Uuid> topicIds;
    private final List<PartitionId> unassigned = new ArrayList<>();
    private final List<UnfilledMember> unfilledMembers = new ArrayList<>();
    private final Map<String, Map<Uuid, Set<Integer>>> assignments = new HashMap<>();

    HomogeneousAssignment(GroupSpec group) {
        this.group = group;
        topicIds = new HashSet<>(group.members().values().iterator().next().topicIds());
    }

    Map<String, Map<Uuid, Set<Integer>>> assign() {
        int partitions = collectUnassigned();
        if (topicIds.isEmpty()) {
            return Map.of();
        }
        int members = group.members().size();
        int minQuota = partitions / members;
        int extraPartitions = partitions % members;
        int membersLeft = members;
        for (var member : group.members().entrySet()) {
            boolean getsExtra = extraPartitions > 0;
            int quota = getsExtra ? minQuota + 1 : minQuota;
            Map<Uuid, Set<Integer>> assigned = member.getValue().assigned();
            // Most members already match their quota, so avoid copying their assignment.
            int kept = countIfAllSubscribed(assigned);
            Map<Uuid, Set<Integer>> share = assigned;
            if (kept < 0 || kept > quota) {
                share = new HashMap<>();
                kept = keep(assigned, quota, share);
            }
            int missing = quota - kept;
            if (getsExtra && missing > 0 && membersLeft > extraPartitions) {
                // Leave the extra partition to a later member, which may already own enough
                // partitions to keep it.
                getsExtra = false;
                missing--;
            }
            if (getsExtra) {
                extraPartitions--;
            }
            if (missing > 0) {
                share = copy(share);
                unfilledMembers.add(new UnfilledMember(share, missing));
            }
            assignments.put(member.getKey(), share);
            membersLeft--;
        }
        assignUnassigned();
        return assignments;
    }

    /// Collects the unassigned partitions.
    ///
    /// @return the total number of partitions
    private int collectUnassigned() {
        var taken = new HashMap<Uuid, BitSet>();
        for (MemberSpec member : group.members().values()) {
            member.assigned()
                    .forEach((topicId, partitions) -> {
                        BitSet ofTopic = taken.computeIfAbsent(topicId, _ -> new BitSet());
                        partitions.forEach(ofTopic::set);
                    });
        }
        int sum = 0;
        for (Uuid topicId : topicIds) {
            int count = group.partitionCount().applyAsInt(topicId);
            BitSet takenOfTopic = taken.getOrDefault(topicId, new BitSet());
            for (int partition = takenOfTopic.nextClearBit(0);
                    partition < count;
                    partition = takenOfTopic.nextClearBit(partition + 1)) {
                unassigned.add(new PartitionId(topicId, partition));
            }
            sum += count;
        }
        return sum;
    }

    /// @return the number of assigned partitions, or -1 if any belongs to a topic that is no longer
    ///   subscribed
    private int countIfAllSubscribed(Map<Uuid, Set<Integer>> assigned) {
        int count = 0;
        for (var topic : assigned.entrySet()) {
            if (!topicIds.contains(topic.getKey())) {
                return -1;
            }
            count += topic.getValue().size();
        }
        return count;
    }

    private static Map<Uuid, Set<Integer>> copy(Map<Uuid, Set<Integer>> assigned) {
        var copy = new HashMap<Uuid, Set<Integer>>();
        assigned.forEach((topicId, partitions) -> copy.put(topicId, new HashSet<>(partitions)));
        return copy;
    }

    /// Puts up to `quota` of the assigned partitions into `kept` and marks the rest unassigned.
    ///
    /// @return the number of partitions kept
    private int keep(Map<Uuid, Set<Integer>> assigned, int quota, Map<Uuid, Set<Integer>> kept) {
        int count = 0;
        for (var topic : assigned.entrySet()) {
            if (!topicIds.contains(topic.getKey())) {
                continue;
            }
            for (Integer partition : topic.getValue()) {
                if (count < quota) {
                    kept.computeIfAbsent(topic.getKey(), _ -> new HashSet<>()).add(partition);
                    count++;
                } else {
                    unassigned.add(new PartitionId(topic.getKey(), partition));
                }
            }
        }
        return count;
    }

    private void assignUnassigned() {
        int next = 0;
        for (UnfilledMember unfilled : unfilledMembers) {
            int until = Math.min(next + unfilled.missing(), unassigned.size());
            for (PartitionId each : unassigned.subList(next, until)) {
                unfilled.assignment()
                        .computeIfAbsent(each.topicId(), _ -> new HashSet<>())
                        .add(each.partition());
            }
            next = until;
        }
    }
}
