package dev.odradek.broker.dispatch;

import dev.odradek.wire.codec.Uuid;

/// Identifies a partition in a fetch request: by topic ID from version 13 on, by topic name in
/// earlier versions.
///
/// @param topicId [Uuid#ZERO] if the request used the topic name
/// @param topic empty if the request used the topic ID
public record FetchKey(Uuid topicId, String topic, int partition) implements Comparable<FetchKey> {
    /// Orders the keys of a hash table's bucket, which stays fast if a client chooses colliding
    /// ones.
    @Override
    public int compareTo(FetchKey other) {
        int order = Integer.compare(partition, other.partition);
        if (order == 0) {
            order = topicId.compareTo(other.topicId);
        }
        return order == 0 ? topic.compareTo(other.topic) : order;
    }
}
