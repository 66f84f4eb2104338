package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.ClearElrRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;

/// The changes that a sequence of records makes to the topics.
public final class TopicsDelta {
    private final TopicsImage before;
    private final TopicsImage start;
    private final Map<Uuid, MutableTopic> open = new LinkedHashMap<>();
    private final Map<Uuid, TopicImage> removed = new LinkedHashMap<>();
    private final Map<String, Uuid> created = new LinkedHashMap<>();
    private final Set<Uuid> recordedDeletions = new LinkedHashSet<>();
    private @Nullable Map<Uuid, TopicChange> changes;

    /// A topic that is being changed: its previous partitions, overlaid with the partitions that
    /// this delta has created or changed.
    private static final class MutableTopic {
        final String name;
        final PSortedMap<Integer, PartitionRegistration> previous;
        final TreeMap<Integer, PartitionRegistration> written = new TreeMap<>();

        MutableTopic(String name, PSortedMap<Integer, PartitionRegistration> previous) {
            this.name = name;
            this.previous = previous;
        }

        @Nullable PartitionRegistration get(int partitionId) {
            PartitionRegistration partition = written.get(partitionId);
            return partition == null ? previous.get(partitionId) : partition;
        }

        PSortedMap<Integer, PartitionRegistration> now() {
            return previous.isEmpty() ? TreePMap.fromSortedMap(written) : previous.plusAll(written);
        }
    }

    TopicsDelta(TopicsImage before, TopicsImage start) {
        this.before = before;
        this.start = start;
    }

    /// Returns the last state of the deleted topics. A topic that was recreated under the same name
    /// has a new ID, and is also among the created topics.
    public Collection<TopicImage> deleted() {
        if (start.size() > 0 || before.size() == 0) {
            return removed.values();
        }
        var deleted = new ArrayList<TopicImage>();
        for (var topic : before.byId().values()) {
            if (!open.containsKey(topic.id())) {
                deleted.add(topic);
            }
        }
        return deleted;
    }

    /// Returns the IDs of the topics that a RemoveTopicRecord has deleted. Unlike [#deleted], this
    /// excludes topics that are merely absent from a snapshot, and includes those that no earlier
    /// image had.
    public Set<Uuid> recordedDeletions() {
        return Collections.unmodifiableSet(recordedDeletions);
    }

    void addRecordedDeletions(Collection<Uuid> topicIds) {
        recordedDeletions.addAll(topicIds);
    }

    /// Returns the topics that were created or changed, and that still exist after this delta.
    public Collection<TopicChange> changed() {
        return changesById().values();
    }

    public boolean isEmpty() {
        return changed().isEmpty() && deleted().isEmpty();
    }

    private Map<Uuid, TopicChange> changesById() {
        if (changes == null) {
            var found = new LinkedHashMap<Uuid, TopicChange>();
            open.forEach((id, topic) -> {
                TopicImage was = before.topic(id);
                var partitions = new LinkedHashMap<Integer, PartitionRegistration>();
                topic.written.forEach((partitionId, partition) -> {
                    if (was == null || !partition.equals(was.partition(partitionId))) {
                        partitions.put(partitionId, partition);
                    }
                });
                if (was == null || !partitions.isEmpty()) {
                    var after = new TopicImage(topic.name, id, topic.now());
                    found.put(id, new TopicChange(was, after, partitions));
                }
            });
            changes = found;
        }
        return changes;
    }

    void replay(TopicRecord record) {
        changes = null;
        open.put(record.topicId(), new MutableTopic(record.name(), TreePMap.empty()));
        created.put(record.name(), record.topicId());
    }

    void replay(PartitionRecord record) {
        open(record.topicId()).written.put(record.partitionId(), PartitionRegistration.of(record));
    }

    void replay(PartitionChangeRecord record) {
        var topic = open(record.topicId());
        PartitionRegistration partition = topic.get(record.partitionId());
        if (partition == null) {
            throw new MetadataReplayException(
                    "Topic " + topic.name + " has no partition " + record.partitionId());
        }
        topic.written.put(record.partitionId(), partition.merge(record));
    }

    /// @return the name of the deleted topic
    String replay(RemoveTopicRecord record) {
        changes = null;
        recordedDeletions.add(record.topicId());
        var topic = open.remove(record.topicId());
        TopicImage was = start.topic(record.topicId());
        if (topic != null) {
            created.remove(topic.name, record.topicId());
        }
        if (was != null && removed.put(record.topicId(), was) == null) {
            return was.name();
        }
        if (topic == null) {
            throw new MetadataReplayException("Unknown topic ID " + record.topicId());
        }
        return topic.name;
    }

    /// An empty name clears the eligible leader replicas of all topics.
    void replay(ClearElrRecord record) {
        if (record.topicName().isEmpty()) {
            start.byId().keySet().forEach(this::clearElr);
            List.copyOf(created.values()).forEach(this::clearElr);
            return;
        }
        Uuid id = created.get(record.topicName());
        if (id == null) {
            TopicImage topic = start.topic(record.topicName());
            if (topic == null) {
                throw new MetadataReplayException("Unknown topic " + record.topicName());
            }
            id = topic.id();
        }
        clearElr(id);
    }

    private void clearElr(Uuid topicId) {
        if (removed.containsKey(topicId)) {
            return;
        }
        var topic = open(topicId);
        var clear =
                new PartitionChangeRecord()
                        .eligibleLeaderReplicas(new ArrayList<>())
                        .lastKnownElr(new ArrayList<>());
        topic.now()
                .forEach((partitionId, partition) -> {
                    if (!partition.elr().isEmpty() || !partition.lastKnownElr().isEmpty()) {
                        topic.written.put(partitionId, partition.merge(clear));
                    }
                });
    }

    private MutableTopic open(Uuid topicId) {
        changes = null;
        var topic = open.get(topicId);
        if (topic == null) {
            TopicImage was = removed.containsKey(topicId) ? null : start.topic(topicId);
            if (was == null) {
                throw new MetadataReplayException("Unknown topic ID " + topicId);
            }
            topic = new MutableTopic(was.name(), was.partitions());
            open.put(topicId, topic);
        }
        return topic;
    }

    /// Returns the resulting image. If no topic changed, the same object is returned; callers that
    /// cache partition counts rely on this.
    TopicsImage apply() {
        if (open.isEmpty() && removed.isEmpty()) {
            return start;
        }
        var byId = start.byId();
        var byName = start.byName();
        for (var deleted : removed.values()) {
            byId = byId.minus(deleted.id());
            byName = byName.minus(deleted.name());
        }
        var ids = new TreeMap<Uuid, TopicImage>();
        var names = new TreeMap<String, TopicImage>();
        open.forEach((id, topic) -> {
            var change = changesById().get(id);
            var image =
                    change == null ? new TopicImage(topic.name, id, topic.now()) : change.after();
            ids.put(id, image);
            names.put(topic.name, image);
        });
        return byId.isEmpty()
                ? new TopicsImage(TreePMap.fromSortedMap(ids), TreePMap.fromSortedMap(names))
                : new TopicsImage(byId.plusAll(ids), byName.plusAll(names), reassigning());
    }

    private PSortedSet<String> reassigning() {
        PSortedSet<String> names = start.reassigning();
        for (TopicImage deleted : removed.values()) {
            names = names.minus(deleted.name());
        }
        for (MutableTopic topic : open.values()) {
            if (TopicsImage.anyReassigning(topic.written)) {
                names = names.plus(topic.name);
            } else if (names.contains(topic.name) && !TopicsImage.anyReassigning(topic.now())) {
                names = names.minus(topic.name);
            }
        }
        return names;
    }
}
