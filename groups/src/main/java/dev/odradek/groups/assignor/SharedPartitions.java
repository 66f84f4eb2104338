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
    private final int sharing;

    /// The target number of partitions per member, by member index.
    private final int[] quotas;

    private final Map<P, Set<Integer>> holders;
    private final List<Set<P>> held = new ArrayList<>();

    /// @param memberCount the number of members, which are indexed from 0
    /// @param readers the indexes of the members eligible for these partitions, ascending
    SharedPartitions(int memberCount, List<Integer> readers, Collection<P> partitions) {
        this.partitions = partitions;
        int count = partitions.size();
        sharing = count == 0 ? 0 : (readers.size() + count - 1) / count;
        quotas = new int[memberCount];
        double quota = sharing * count / (double) readers.size();
        for (int i = 0; i < readers.size(); i++) {
            quotas[readers.get(i)] = (int) (Math.ceil(quota * (i + 1)) - Math.ceil(quota * i));
        }
        holders = new HashMap<>((int) ((count + 1) / 0.75f + 1));
        for (int i = 0; i < memberCount; i++) {
            held.add(new HashSet<>());
        }
    }

    /// Records that the member had the partition in the previous assignment.
    void hold(int member, P partition) {
        held.get(member).add(partition);
        holders.computeIfAbsent(partition, _ -> new HashSet<>()).add(member);
    }

    /// @return the new partitions of each member, by member index
    List<Set<P>> share() {
        for (int member = 0; member < quotas.length; member++) {
            takeBack(member);
        }
        holders.forEach(this::takeBack);
        partitions.forEach(partition -> holders.computeIfAbsent(partition, _ -> Set.of()));
        handOut();
        return held;
    }

    /// Revokes the partitions that exceed the member's quota.
    private void takeBack(int member) {
        Iterator<P> all = held.get(member).iterator();
        for (int more = held.get(member).size() - quotas[member]; more > 0; more--) {
            Objects.requireNonNull(holders.get(all.next())).remove(member);
            all.remove();
        }
    }

    /// Revokes the partition from the members that exceed the target number per partition.
    private void takeBack(P partition, Set<Integer> members) {
        Iterator<Integer> all = members.iterator();
        for (int more = members.size() - sharing; more > 0; more--) {
            held.get(all.next()).remove(partition);
            all.remove();
        }
    }

    /// Assigns partitions round-robin to members below their quota. Stops when all of these members
    /// already have the current partition, even if other partitions still have too few members. A
    /// different order could do only slightly better.
    private void handOut() {
        List<Integer> takers = new ArrayList<>();
        for (int member = 0; member < quotas.length; member++) {
            if (held.get(member).size() < quotas[member]) {
                takers.add(member);
            }
        }
        int next = 0;
        boolean isStuck = true;
        for (var partition : holders.entrySet()) {
            int missing = sharing - partition.getValue().size();
            while (missing > 0) {
                if (next == takers.size()) {
                    if (isStuck || takers.isEmpty()) {
                        return;
                    }
                    next = 0;
                    isStuck = true;
                }
                int taker = takers.get(next);
                next++;
                if (!partition.getValue().contains(taker)) {
                    held.get(taker).add(partition.getKey());
                    missing--;
                    isStuck = false;
                    if (held.get(taker).size() >= quotas[taker]) {
                        next--;
                        takers.remove(next);
                    }
                }
            }
        }
    }
}
