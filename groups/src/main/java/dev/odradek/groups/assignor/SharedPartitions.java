package dev.odradek.groups.assignor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Assigns partitions to share group members. If there are more members than partitions, each
/// partition is shared by several members. Members keep their partitions as far as balance allows.
///
/// The result depends on hash table iteration order, so the tables use the same capacities and hash
/// codes as Kafka's.
///
/// @param <P> the partition type
final class SharedPartitions<P> {
    private final Collection<P> partitions;

    /// The target number of members per partition.
    private final int membersPerPartition;

    /// The target number of partitions per member, by member index.
    private final int[] quotas;

    private final Map<P, Set<Integer>> holders;
    private final List<Set<P>> held = new ArrayList<>();

    /// @param memberCount the number of members, which are indexed from 0
    /// @param subscribers the indexes of the members eligible for these partitions, ascending
    SharedPartitions(int memberCount, List<Integer> subscribers, Collection<P> partitions) {
        this.partitions = partitions;
        int count = partitions.size();
        membersPerPartition = count == 0 ? 0 : (subscribers.size() + count - 1) / count;
        quotas = new int[memberCount];
        double quota = membersPerPartition * count / (double) subscribers.size();
        for (int i = 0; i < subscribers.size(); i++) {
            quotas[subscribers.get(i)] = (int) (Math.ceil(quota * (i + 1)) - Math.ceil(quota * i));
        }
        holders = new HashMap<>((int) ((count + 1) / 0.75f + 1));
        for (int i = 0; i < memberCount; i++) {
            held.add(new HashSet<>());
        }
    }

    /// Records that the member had the partition in the previous assignment.
    void addExisting(int member, P partition) {
        held.get(member).add(partition);
        holders.computeIfAbsent(partition, _ -> new HashSet<>()).add(member);
    }

    /// @return the new partitions of each member, by member index
    List<Set<P>> assign() {
        for (int member = 0; member < quotas.length; member++) {
            revokeExcess(member);
        }
        holders.forEach(this::revokeExcess);
        partitions.forEach(partition -> holders.computeIfAbsent(partition, _ -> Set.of()));
        fillQuotas();
        return held;
    }

    /// Revokes the partitions that exceed the member's quota.
    private void revokeExcess(int member) {
        Iterator<P> all = held.get(member).iterator();
        for (int more = held.get(member).size() - quotas[member]; more > 0; more--) {
            Objects.requireNonNull(holders.get(all.next())).remove(member);
            all.remove();
        }
    }

    /// Revokes the partition from members until no more than `membersPerPartition` hold it.
    private void revokeExcess(P partition, Set<Integer> members) {
        Iterator<Integer> all = members.iterator();
        for (int more = members.size() - membersPerPartition; more > 0; more--) {
            held.get(all.next()).remove(partition);
            all.remove();
        }
    }

    /// Assigns partitions round-robin to members below their quota. Stops when all of these members
    /// already have the current partition, even if other partitions still have too few members. A
    /// different order could do only slightly better.
    private void fillQuotas() {
        List<Integer> unfilledMembers = new ArrayList<>();
        for (int member = 0; member < quotas.length; member++) {
            if (held.get(member).size() < quotas[member]) {
                unfilledMembers.add(member);
            }
        }
        int next = 0;
        boolean isStuck = true;
        for (var partition : holders.entrySet()) {
            int missing = membersPerPartition - partition.getValue().size();
            while (missing > 0) {
                if (next == unfilledMembers.size()) {
                    if (isStuck || unfilledMembers.isEmpty()) {
                        return;
                    }
                    next = 0;
                    isStuck = true;
                }
                int receiver = unfilledMembers.get(next);
                next++;
                if (!partition.getValue().contains(receiver)) {
                    held.get(receiver).add(partition.getKey());
                    missing--;
                    isStuck = false;
                    if (held.get(receiver).size() >= quotas[receiver]) {
                        next--;
                        unfilledMembers.remove(next);
                    }
                }
            }
        }
    }
}
