package dev.odradek.groups.share;

import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The partitions of a group that have share state, according to the group's records.
///
/// @param initializing partitions whose initialization was requested; a partition whose offset is
///   being altered may also be in `initialized`
/// @param initialized partitions that may be assigned to members
/// @param deleting the names, by ID, of the topics whose share state is being deleted
/// @param atMs the wall-clock time of the last change, or 0 if nothing has changed since the shard
///   was loaded
record StatePartitions(
        Map<Uuid, Topic> initializing,
        Map<Uuid, Topic> initialized,
        Map<Uuid, String> deleting,
        long atMs) {
    static final StatePartitions NONE = new StatePartitions(Map.of(), Map.of(), Map.of(), 0);

    record Topic(String name, Set<Integer> partitions) {}

    boolean isEmpty() {
        return initializing.isEmpty() && initialized.isEmpty() && deleting.isEmpty();
    }

    /// Returns the partitions that may be assigned to members.
    Map<Uuid, Set<Integer>> assignable() {
        var assignable = new HashMap<Uuid, Set<Integer>>();
        initialized.forEach((id, topic) -> assignable.put(id, topic.partitions()));
        return assignable;
    }

    /// Returns the partitions of these topics that have no state and no recent initialization
    /// request.
    ///
    /// @param retryMs the time after which an outstanding request is retried
    Map<Uuid, Topic> missing(Set<String> names, TopicsView view, long nowMs, long retryMs) {
        // If the wall clock was set back, retry now instead of waiting for it to catch up.
        boolean isWaiting = nowMs >= atMs && nowMs - atMs < retryMs;
        var missing = new HashMap<Uuid, Topic>();
        for (String name : names) {
            Uuid id = view.idOf(name);
            if (id.isZero()) {
                continue;
            }
            int count = view.partitionCount(id);
            Topic kept = initialized.get(id);
            if (kept != null && kept.partitions().size() >= count) {
                continue;
            }
            var partitions = new HashSet<Integer>();
            for (int partition = 0; partition < count; partition++) {
                boolean hasState =
                        has(initialized, id, partition)
                                || (isWaiting && has(initializing, id, partition));
                if (!hasState) {
                    partitions.add(partition);
                }
            }
            if (!partitions.isEmpty()) {
                missing.put(id, new Topic(name, partitions));
            }
        }
        return missing;
    }

    boolean isInitialized(Uuid topicId, int partition) {
        return has(initialized, topicId, partition);
    }

    /// Returns whether the partition was added to its topic after the group began to initialize
    /// share state for that topic.
    boolean isAdded(Uuid topicId, int partition) {
        return initialized.containsKey(topicId)
                || (initializing.containsKey(topicId) && !has(initializing, topicId, partition));
    }

    private static boolean has(Map<Uuid, Topic> topics, Uuid id, int partition) {
        Topic topic = topics.get(id);
        return topic != null && topic.partitions().contains(partition);
    }

    /// Returns a copy in which these partitions are also initializing.
    StatePartitions initialize(Map<Uuid, Topic> more) {
        Map<Uuid, Topic> all = union(initializing, more);
        var stillDeleting = new HashMap<>(deleting);
        stillDeleting.keySet().removeAll(all.keySet());
        return new StatePartitions(all, initialized, stillDeleting, atMs);
    }

    /// Returns a copy that reflects an initialization response. Partitions that are no longer
    /// initializing are ignored.
    StatePartitions withResults(Map<Uuid, Set<Integer>> kept, Map<Uuid, Set<Integer>> failed) {
        var confirmed = new HashMap<Uuid, Topic>();
        kept.forEach((id, partitions) -> {
            Topic requested = initializing.get(id);
            if (requested != null) {
                var both = new HashSet<>(partitions);
                both.retainAll(requested.partitions());
                if (!both.isEmpty()) {
                    confirmed.put(id, new Topic(requested.name(), both));
                }
            }
        });
        return new StatePartitions(
                without(without(initializing, kept), failed),
                union(initialized, confirmed),
                deleting,
                atMs);
    }

    /// Returns a copy in which the state of these topics is being deleted.
    ///
    /// @param names topic names by ID
    StatePartitions delete(Map<Uuid, String> names) {
        var all = new HashMap<>(deleting);
        all.putAll(names);
        return new StatePartitions(
                withoutTopics(initializing, names.keySet()),
                withoutTopics(initialized, names.keySet()),
                all,
                atMs);
    }

    /// Returns a copy in which the deletion of these topics' state is complete.
    StatePartitions deleted(Set<Uuid> ids) {
        return new StatePartitions(initializing, initialized, withoutTopics(deleting, ids), atMs);
    }

    /// Returns all partitions that may have share state, including those whose earlier deletion did
    /// not complete.
    Map<Uuid, Topic> possiblyWithState(TopicsView view) {
        var again = new HashMap<Uuid, Topic>();
        deleting.forEach((id, _) -> {
            String name = view.nameOf(id);
            if (name != null) {
                var partitions = new HashSet<Integer>();
                for (int partition = 0; partition < view.partitionCount(id); partition++) {
                    partitions.add(partition);
                }
                again.put(id, new Topic(name, partitions));
            }
        });
        Map<Uuid, Topic> all = union(union(initialized, initializing), again);
        // Share coordinators drop the state of deleted topics, and reject requests for it.
        all.keySet().removeIf(id -> view.nameOf(id) == null);
        return all;
    }

    /// Returns a copy without these topics, which no longer exist.
    StatePartitions without(Set<Uuid> ids) {
        return new StatePartitions(
                withoutTopics(initializing, ids),
                withoutTopics(initialized, ids),
                withoutTopics(deleting, ids),
                atMs);
    }

    private static <V> Map<Uuid, V> withoutTopics(Map<Uuid, V> topics, Set<Uuid> ids) {
        var rest = new HashMap<>(topics);
        rest.keySet().removeAll(ids);
        return rest;
    }

    private static Map<Uuid, Topic> without(
            Map<Uuid, Topic> topics, Map<Uuid, Set<Integer>> partitions) {
        var rest = new HashMap<Uuid, Topic>();
        topics.forEach((id, topic) -> {
            var left = new HashSet<>(topic.partitions());
            left.removeAll(partitions.getOrDefault(id, Set.of()));
            if (!left.isEmpty()) {
                rest.put(id, new Topic(topic.name(), left));
            }
        });
        return rest;
    }

    static Map<Uuid, Topic> union(Map<Uuid, Topic> some, Map<Uuid, Topic> others) {
        var union = new HashMap<>(some);
        others.forEach((id, topic) ->
                union.merge(
                        id,
                        topic,
                        (one, other) -> {
                            var partitions = new HashSet<>(one.partitions());
                            partitions.addAll(other.partitions());
                            return new Topic(other.name(), partitions);
                        }));
        return union;
    }
}
