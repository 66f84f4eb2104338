package dev.odradek.groups.heartbeat;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Caches the per-topic hashes of [TopicsHash], which a shard needs every time a member joins or
/// leaves. Each topic is hashed once per version of the topic metadata.
@OwnedBy("coordinator queue")
public final class TopicHashCache {
    private final Map<Uuid, Long> byTopic = new HashMap<>();
    private long version = -1;

    /// Returns the same value as [TopicsHash#of].
    public long of(Set<String> names, TopicsView topics) {
        if (version != topics.contentVersion()) {
            version = topics.contentVersion();
            byTopic.clear();
        }
        return TopicsHash.of(
                names,
                topics,
                (name, id) ->
                        byTopic.computeIfAbsent(id, _ -> TopicsHash.ofTopic(name, id, topics)));
    }
}
