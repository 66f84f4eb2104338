package dev.odradek.groups.heartbeat;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// [TopicsHash] for a shard whose groups ask about the same topics again and again: with each
/// member that comes or goes. The hash of a topic is computed once for each version of the topics.
@OwnedBy("coordinator queue")
public final class KnownTopicHashes {
    private final Map<Uuid, Long> byTopic = new HashMap<>();
    private long version = -1;

    /// As [TopicsHash#of].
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
