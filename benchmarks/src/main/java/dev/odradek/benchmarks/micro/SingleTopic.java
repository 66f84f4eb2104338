package dev.odradek.benchmarks.micro;

import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cluster with one topic that never changes, as a group coordinator sees it.
record SingleTopic(String name, Uuid id, int partitions) implements TopicsView {
    @Override
    public long version() {
        return 0;
    }

    @Override
    public long contentVersion() {
        return 0;
    }

    @Override
    public long newestTopicVersion() {
        return 0;
    }

    @Override
    public Collection<String> names() {
        return List.of(name);
    }

    @Override
    public Uuid idOf(String topic) {
        return topic.equals(name) ? id : Uuid.ZERO;
    }

    @Override
    public @Nullable String nameOf(Uuid topicId) {
        return topicId.equals(id) ? name : null;
    }

    @Override
    public int partitionCount(Uuid topicId) {
        return topicId.equals(id) ? partitions : 0;
    }

    @Override
    public List<String> racks(Uuid topicId, int partition) {
        return List.of();
    }

    @Override
    public boolean offsetsCarryTopicIds() {
        return true;
    }
}
