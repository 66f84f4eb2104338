package dev.odradek.controller.decision;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicsDelta;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// An index from brokers to the topics that they serve, so that fencing or unfencing a broker costs
/// time proportional to its own partitions rather than the cluster's. Like the image that it
/// accompanies, it is immutable and shares most of its structure with its successor. It lists
/// topics rather than partitions to stay small.
///
/// @param partitionCounts the number of matching partitions, by broker ID or special key and then
///   by topic; zero counts are omitted
/// @param leaderships the number of partitions that each broker leads; zero counts are omitted
public record PartitionIndex(
        PMap<Integer, PMap<Uuid, Integer>> partitionCounts, PMap<Integer, Integer> leaderships) {
    public static final PartitionIndex EMPTY =
            new PartitionIndex(HashTreePMap.empty(), HashTreePMap.empty());

    // Special keys. They cannot collide with broker IDs, which are not negative.
    private static final int LEADERLESS = -1;
    private static final int NOT_PREFERRED = -2;
    private static final int LEADER_LEAVING = -3;

    /// Returns the topics with a partition whose ISR or ELR contains the broker.
    public Set<Uuid> topicsOf(int brokerId) {
        return topics(brokerId);
    }

    /// Returns the topics with a leaderless partition.
    public Set<Uuid> leaderless() {
        return topics(LEADERLESS);
    }

    /// Returns the topics with a partition that is not led by its preferred replica.
    public Set<Uuid> notPreferred() {
        return topics(NOT_PREFERRED);
    }

    /// Returns the topics with a reassignment that has finished copying, and removes the leader.
    public Set<Uuid> leaderLeaving() {
        return topics(LEADER_LEAVING);
    }

    /// Whether the broker leads any partition.
    public boolean hasLeaderships(int brokerId) {
        return leaderships.containsKey(brokerId);
    }

    private Set<Uuid> topics(int key) {
        PMap<Uuid, Integer> found = partitionCounts.get(key);
        return found == null ? Set.of() : found.keySet();
    }

    /// Returns the index with a delta applied.
    PartitionIndex after(TopicsDelta delta) {
        var changes = new Changes();
        for (var topic : delta.deleted()) {
            topic.partitions().values().forEach(partition -> changes.count(partition, -1));
            changes.endTopic(topic.id());
        }
        for (var topic : delta.changed()) {
            topic.partitions()
                    .forEach((id, partition) -> {
                        changes.count(topic.partitionBefore(id), -1);
                        changes.count(partition, 1);
                    });
            changes.endTopic(topic.after().id());
        }
        return changes.apply();
    }

    /// Accumulates the count changes of one delta, so that each index entry is updated only once.
    private final class Changes {
        private final Map<Integer, Integer> ofTopic = new HashMap<>();
        private final Map<Integer, Integer> led = new HashMap<>();
        private final Map<Integer, Map<Uuid, Integer>> gathered = new HashMap<>();

        void count(@Nullable PartitionRegistration partition, int by) {
            if (partition == null) {
                return;
            }
            partition.isr().forEach(broker -> ofTopic.merge(broker, by, Integer::sum));
            partition.elr().forEach(broker -> ofTopic.merge(broker, by, Integer::sum));
            if (partition.hasLeader()) {
                led.merge(partition.leader(), by, Integer::sum);
            } else {
                ofTopic.merge(LEADERLESS, by, Integer::sum);
            }
            if (partition.leader() != partition.preferredLeader()) {
                ofTopic.merge(NOT_PREFERRED, by, Integer::sum);
            }
            if (partition.mayRemoveLeader(partition.isr())) {
                ofTopic.merge(LEADER_LEAVING, by, Integer::sum);
            }
        }

        void endTopic(Uuid topicId) {
            ofTopic.forEach((key, by) -> {
                if (by != 0) {
                    gathered.computeIfAbsent(key, _ -> new HashMap<>()).put(topicId, by);
                }
            });
            ofTopic.clear();
        }

        PartitionIndex apply() {
            var newCounts = partitionCounts;
            for (var key : gathered.entrySet()) {
                PMap<Uuid, Integer> was =
                        partitionCounts.getOrDefault(key.getKey(), HashTreePMap.empty());
                PMap<Uuid, Integer> now = add(was, key.getValue());
                newCounts =
                        now.isEmpty()
                                ? newCounts.minus(key.getKey())
                                : newCounts.plus(key.getKey(), now);
            }
            return new PartitionIndex(newCounts, add(leaderships, led));
        }

        private static <K> PMap<K, Integer> add(PMap<K, Integer> counts, Map<K, Integer> changes) {
            var now = counts;
            for (var change : changes.entrySet()) {
                int by = change.getValue();
                int count = counts.getOrDefault(change.getKey(), 0) + by;
                if (count == 0) {
                    now = now.minus(change.getKey());
                } else if (by != 0) {
                    now = now.plus(change.getKey(), count);
                }
            }
            return now;
        }
    }
}
