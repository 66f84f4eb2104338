package dev.odradek.balance.planner;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/// Numbers all partitions from 0, topic by topic, and holds their figures in arrays. A million
/// partitions need no object of their own.
final class PartitionTable {
    static final long UNKNOWN_SIZE = -1;

    /// The traffic that each broker is assumed to serve for its idle partitions, in bytes per
    /// second. Leaders of an idle cluster are thus spread by count.
    private static final double IDLE_TRAFFIC_PER_BROKER = 100 << 10;

    private final List<TopicImage> topics;
    private final Map<Uuid, Integer> topicNumbers = new HashMap<>();
    private final int[] firstOfTopic;
    private final int[] topicOf;
    private final PartitionRegistration[] registrations;

    final long[] sizeBytes;
    final float[] writeRate;
    final float[] readRate;

    /// The weight of an idle partition's leadership.
    final double idleTraffic;

    /// The mean of the known sizes, which stands in for the unknown ones.
    double meanBytes;

    PartitionTable(ClusterImage image) {
        topics = List.copyOf(image.topics().byName().values());
        int count = topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
        firstOfTopic = new int[topics.size() + 1];
        topicOf = new int[count];
        registrations = new PartitionRegistration[count];
        int next = 0;
        for (int topic = 0; topic < topics.size(); topic++) {
            topicNumbers.put(topics.get(topic).id(), topic);
            for (var entry : topics.get(topic).partitions().entrySet()) {
                // Partition indexes have no gaps. If they had, a move would name the wrong one.
                if (entry.getKey() == next - firstOfTopic[topic]) {
                    topicOf[next] = topic;
                    registrations[next++] = entry.getValue();
                }
            }
            firstOfTopic[topic + 1] = next;
        }
        sizeBytes = new long[next];
        Arrays.fill(sizeBytes, UNKNOWN_SIZE);
        writeRate = new float[next];
        readRate = new float[next];
        idleTraffic =
                Math.ceil(
                        IDLE_TRAFFIC_PER_BROKER
                                * Math.max(1, image.brokers().size())
                                / Math.max(1, next));
    }

    int count() {
        return sizeBytes.length;
    }

    IntStream all() {
        return IntStream.range(0, count());
    }

    int topicCount() {
        return topics.size();
    }

    int topicOf(int partition) {
        return topicOf[partition];
    }

    /// Returns the first partition of `topic`. The partitions of the next topic follow its last.
    int firstOf(int topic) {
        return firstOfTopic[topic];
    }

    String topicName(int topic) {
        return topics.get(topic).name();
    }

    /// Returns the number of a partition, or -1 if it does not exist.
    int find(PartitionId id) {
        Integer topic = topicNumbers.get(id.topicId());
        if (topic == null
                || id.partition() < 0
                || id.partition() >= firstOf(topic + 1) - firstOf(topic)) {
            return -1;
        }
        return firstOf(topic) + id.partition();
    }

    PartitionId id(int partition) {
        int topic = topicOf[partition];
        return new PartitionId(topics.get(topic).id(), partition - firstOf(topic));
    }

    String name(int partition) {
        return topicName(topicOf[partition]) + "-" + id(partition).partition();
    }

    PartitionRegistration registration(int partition) {
        return registrations[partition];
    }

    /// Returns the local size of one replica, which is estimated if no broker has reported it.
    double bytes(int partition) {
        return sizeBytes[partition] == UNKNOWN_SIZE ? meanBytes : (double) sizeBytes[partition];
    }

    /// Returns the weight of the partition's leadership.
    double traffic(int partition) {
        return idleTraffic + writeRate[partition] + readRate[partition];
    }

    /// Sorts partitions by a non-negative key, highest first. Equal keys keep their order.
    static int[] descending(int[] partitions, IntToDoubleFunction key) {
        var packed = new long[partitions.length];
        // The bits of non-negative floats sort like their values.
        Arrays.setAll(
                packed,
                i ->
                        (long) -Float.floatToIntBits((float) key.applyAsDouble(partitions[i])) << 32
                                | i);
        Arrays.sort(packed);
        return Arrays.stream(packed).mapToInt(each -> partitions[(int) each]).toArray();
    }
}
