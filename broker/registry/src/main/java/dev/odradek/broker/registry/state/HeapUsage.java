package dev.odradek.broker.registry.state;

import org.pcollections.TreePMap;

/// The heap that records take, in all and by the [topic][Subject#topic] of their subject. Records
/// without a subject count for the empty name.
record HeapUsage(long sizeBytes, TreePMap<String, Long> byTopic) {
    static final HeapUsage NONE = new HeapUsage(0, TreePMap.empty());

    /// @param bytes negative for a record that is removed
    HeapUsage plus(String topic, long bytes) {
        long sum = byTopic.getOrDefault(topic, 0L) + bytes;
        return new HeapUsage(
                sizeBytes + bytes, sum == 0 ? byTopic.minus(topic) : byTopic.plus(topic, sum));
    }
}
