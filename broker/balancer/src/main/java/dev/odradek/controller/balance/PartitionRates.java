package dev.odradek.controller.balance;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.codec.Uuid;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The write and read rate of each partition, as its leader last reported them. They stand in for
/// the rates of replicas that cannot measure their own yet, even if that leader no longer exists.
@OwnedBy("the controller's queue")
final class PartitionRates {
    /// Bounds the work of one call of [#forgetDeletedTopics].
    private static final int TOPICS_PER_CHECK = 100;

    /// Holds the write rate of partition `i` at `2 * i`, and its read rate after it. A topic that
    /// never had traffic has no entry.
    private final NavigableMap<Uuid, float[]> byTopic = new TreeMap<>();

    private Uuid lastChecked = Uuid.ZERO;

    /// Returns the load to plan with, and remembers it if the replica is the leader.
    ReplicaLoad resolve(TopicImage topic, int index, ReplicaRole role, ReplicaLoad measured) {
        if (role == ReplicaRole.FOLLOWER) {
            return measured;
        }
        float[] rates = byTopic.get(topic.id());
        boolean isKnown = rates != null && 2 * index < rates.length;
        long in = measured.bytesInPerSecond();
        long out = measured.bytesOutPerSecond();
        if (rates != null && isKnown && role != ReplicaRole.LEADER) {
            in = Math.max(in, (long) rates[2 * index]);
            out = role == ReplicaRole.NEW_LEADER ? Math.max(out, (long) rates[2 * index + 1]) : out;
        }
        if (role != ReplicaRole.CATCHING_UP && (isKnown || in > 0 || out > 0)) {
            if (rates == null || !isKnown) {
                int length = 2 * (topic.partitions().lastKey() + 1);
                rates = rates == null ? new float[length] : Arrays.copyOf(rates, length);
                byTopic.put(topic.id(), rates);
            }
            rates[2 * index] = (float) in;
            rates[2 * index + 1] = (float) out;
        }
        return new ReplicaLoad(measured.sizeBytes(), in, out);
    }

    /// Checks the next few topics. Repeated calls check all of them in turn.
    void forgetDeletedTopics(TopicsImage topics) {
        for (int left = Math.min(TOPICS_PER_CHECK, byTopic.size()); left > 0; left--) {
            Uuid next = byTopic.higherKey(lastChecked);
            lastChecked = next == null ? byTopic.firstKey() : next;
            if (topics.topic(lastChecked) == null) {
                byTopic.remove(lastChecked);
            }
        }
    }

    void clear() {
        byTopic.clear();
    }
}
