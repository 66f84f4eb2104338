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
final class BalancedLoads {
    private static final int FREE = -1;

    /// The maximum number of passes over all topics. Overlapping subscriptions can take many passes
    /// for little gain in balance.
    private static final int ROUNDS_MAX = 16;

    /// A topic, the member indexes of its subscribers, and the owner of each partition.
    private record Topic(Uuid id, int[] readers, int[] owners) {
        double partitionsPerReader() {
            return (double) owners.length / readers.length;
        }
    }

    /// Orders the most constrained topics first.
    private static final Comparator<Topic> HARDEST_FIRST =
            Comparator.comparingDouble(Topic::partitionsPerReader)
                    .reversed()
                    .thenComparingInt(topic -> topic.readers().length)
                    .thenComparing(Topic::id);

    private final List<String> memberIds;
    private final List<Topic> topics = new ArrayList<>();

    /// The number of partitions assigned to each member.
    private final int[] loads;

    BalancedLoads(GroupSpec group) {
        memberIds = List.copyOf(group.members().keySet());
        loads = new int[memberIds.size()];
        var readers = new HashMap<Uuid, List<Integer>>();
        var owners = new HashMap<Uuid, int[]>();
        int index = 0;
        for (MemberSpec member : group.members().values()) {
            for (Uuid topicId : member.topicIds()) {
                readers.computeIfAbsent(topicId, _ -> new ArrayList<>()).add(index);
                int[] ofTopic = owners.computeIfAbsent(topicId, id -> allFree(group, id));
                for (int partition : member.assigned().getOrDefault(topicId, Set.of())) {
                    ofTopic[partition] = index;
                    loads[index]++;
                }
            }
            index++;
        }
        owners.forEach((topicId, ofTopic) ->
                topics.add(
                        new Topic(
                                topicId,
                                readers.getOrDefault(topicId, List.of()).stream()
                                        .mapToInt(Integer::intValue)
                                        .toArray(),
                                ofTopic)));
        topics.sort(HARDEST_FIRST);
    }

    private static int[] allFree(GroupSpec group, Uuid topicId) {
        int[] owners = new int[group.partitionCount().applyAsInt(topicId)];
        Arrays.fill(owners, FREE);
        return owners;
    }

    Map<String, Map<Uuid, Set<Integer>>> assign() {
        topics.forEach(this::handOut);
        balance(topics.stream().filter(topic -> topic.readers().length > 1).toList());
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

    private void handOut(Topic topic) {
        var order = new LoadOrder(topic.readers(), loads);
        for (int partition = 0; partition < topic.owners().length; partition++) {
            if (topic.owners()[partition] == FREE) {
                int taker = order.lightest();
                topic.owners()[partition] = taker;
                loads[taker]++;
            }
        }
    }

    private void balance(List<Topic> shared) {
        int unmoved = 0;
        for (int step = 0; step < ROUNDS_MAX * shared.size(); step++) {
            boolean moved = balance(shared.get(step % shared.size()));
            unmoved = moved || step == 0 ? 0 : unmoved + 1;
            if (unmoved == shared.size() - 1) {
                return;
            }
        }
    }

    /// @return whether any partition changed owner
    private boolean balance(Topic topic) {
        var order = new LoadOrder(topic.readers(), loads);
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
        while (order.hasGiver()) {
            int giver = order.heaviest();
            List<Integer> owned = partitions.getOrDefault(giver, List.of());
            if (owned.isEmpty()) {
                order.dropHeaviest();
                continue;
            }
            int taker = order.lightest();
            if (loads[giver] - loads[taker] <= 1) {
                break;
            }
            topic.owners()[owned.removeLast()] = taker;
            loads[giver]--;
            loads[taker]++;
            moved = true;
        }
        return moved;
    }
}
