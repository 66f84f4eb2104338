package dev.odradek.groups.assignor;

import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The uniform assignment for a group with heterogeneous subscriptions. Each unassigned partition
/// goes to the least loaded subscriber of its topic. Partitions then move from the most loaded to
/// the least loaded subscribers, topic by topic, until nothing moves.
final class HeterogeneousAssignment {
    private static final int UNASSIGNED = -1;

    /// The maximum number of passes over all topics. Overlapping subscriptions can take many passes
    /// for little gain in balance.
    private static final int MAX_PASSES = 16;

    /// A topic, the member indexes of its subscribers, and the owner of each partition.
    private record Topic(Uuid id, int[] subscribers, int[] owners) {
        double partitionsPerSubscriber() {
            return (double) owners.length / subscribers.length;
        }
    }

    /// Orders topics by most partitions per subscriber, then by fewest subscribers.
    private static final Comparator<Topic> MOST_CONSTRAINED_FIRST =
            Comparator.comparingDouble(Topic::partitionsPerSubscriber)
                    .reversed()
                    .thenComparingInt(topic -> topic.subscribers().length)
                    .thenComparing(Topic::id);

    private final List<String> memberIds;
    private final List<Topic> topics = new ArrayList<>();

    /// The number of partitions assigned to each member.
    private final int[] loads;

    HeterogeneousAssignment(GroupSpec group) {
        memberIds = List.copyOf(group.members().keySet());
        loads = new int[memberIds.size()];
        var subscribers = new HashMap<Uuid, List<Integer>>();
        var owners = new HashMap<Uuid, int[]>();
        int index = 0;
        for (MemberSpec member : group.members().values()) {
            for (Uuid topicId : member.topicIds()) {
                subscribers.computeIfAbsent(topicId, _ -> new ArrayList<>()).add(index);
                int[] topicOwners = owners.computeIfAbsent(topicId, id -> allUnassigned(group, id));
                for (int partition : member.assigned().getOrDefault(topicId, Set.of())) {
                    topicOwners[partition] = index;
                    loads[index]++;
                }
            }
            index++;
        }
        owners.forEach((topicId, topicOwners) ->
                topics.add(
                        new Topic(
                                topicId,
                                subscribers.getOrDefault(topicId, List.of()).stream()
                                        .mapToInt(Integer::intValue)
                                        .toArray(),
                                topicOwners)));
        topics.sort(MOST_CONSTRAINED_FIRST);
    }

    private static int[] allUnassigned(GroupSpec group, Uuid topicId) {
        int[] owners = new int[group.partitionCount().applyAsInt(topicId)];
        Arrays.fill(owners, UNASSIGNED);
        return owners;
    }

    Map<String, Map<Uuid, Set<Integer>>> assign() {
        topics.forEach(this::assignUnassigned);
        balance(topics.stream().filter(topic -> topic.subscribers().length > 1).toList());
        var assignments = new HashMap<String, Map<Uuid, Set<Integer>>>();
        for (Topic topic : topics) {
            for (int partition = 0; partition < topic.owners().length; partition++) {
                assignments
                        .computeIfAbsent(
                                memberIds.get(topic.owners()[partition]), _ -> new HashMap<>())
                        .computeIfAbsent(topic.id(), _ -> new HashSet<>())
                        .add(partition);
            }
        }
        return assignments;
    }

    private void assignUnassigned(Topic topic) {
        var order = new LoadOrder(topic.subscribers(), loads);
        for (int partition = 0; partition < topic.owners().length; partition++) {
            if (topic.owners()[partition] == UNASSIGNED) {
                int receiver = order.lightest();
                topic.owners()[partition] = receiver;
                loads[receiver]++;
            }
        }
    }

    private void balance(List<Topic> shared) {
        int unmoved = 0;
        for (int step = 0; step < MAX_PASSES * shared.size(); step++) {
            boolean moved = balance(shared.get(step % shared.size()));
            unmoved = moved || step == 0 ? 0 : unmoved + 1;
            if (unmoved == shared.size() - 1) {
                return;
            }
        }
    }

    /// @return whether any partition changed owner
    private boolean balance(Topic topic) {
        var order = new LoadOrder(topic.subscribers(), loads);
        if (order.imbalance() <= 1) {
            return false;
        }
        // Snapshot the current owners, so that no partition moves twice in this pass.
        var partitions = new HashMap<Integer, List<Integer>>();
        for (int partition = 0; partition < topic.owners().length; partition++) {
            partitions
                    .computeIfAbsent(topic.owners()[partition], _ -> new ArrayList<>())
                    .add(partition);
        }
        boolean moved = false;
        while (order.hasDonor()) {
            int donor = order.heaviest();
            List<Integer> owned = partitions.getOrDefault(donor, List.of());
            if (owned.isEmpty()) {
                order.dropHeaviest();
                continue;
            }
            int receiver = order.lightest();
            if (loads[donor] - loads[receiver] <= 1) {
                break;
            }
            topic.owners()[owned.removeLast()] = receiver;
            loads[donor]--;
            loads[receiver]++;
            moved = true;
        }
        return moved;
    }
}
