package dev.odradek.broker.coordinator.cluster;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.MetadataRoom;
import dev.odradek.metadata.MetadataWeight;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.List;

/// Applies `odradek.metadata.max.bytes` to automatic topics and those of Streams groups. The
/// controller cannot, because the broker requests these topics in its own name.
///
/// Thread-safe.
final class AutoCreationLimit {
    /// Other brokers create topics too, so the image is measured again when their number has
    /// changed by this fraction.
    private static final int CHANGE_DIVISOR = 64;

    private final MetadataRoom room = new MetadataRoom();
    private int measuredTopics;
    private long pendingBytes;

    /// The outcome of [#reserve].
    sealed interface Outcome {}

    /// @param onResponse must run once, when the controller has responded. A failed request counts
    ///   until the next measurement
    record Reserved(Runnable onResponse) implements Outcome {}

    record Rejected(String reason) implements Outcome {}

    synchronized Outcome reserve(
            ClusterImage image, BrokerConfig config, List<CreatableTopic> topics) {
        if (config.get(SecuritySettings.AUTHORIZER_CLASS_NAME).isEmpty()) {
            return new Reserved(() -> {});
        }
        int count = image.topics().size();
        if (Math.abs(count - measuredTopics) > count / CHANGE_DIVISOR) {
            measuredTopics = count;
            room.forget();
        }
        long bytes = topics.stream().mapToLong(topic -> weigh(topic, config)).sum();
        long limitBytes = MetadataWeight.limitBytes(config.get(OwnSettings.METADATA_MAX_BYTES));
        if (room.excess(image, pendingBytes + bytes, limitBytes) instanceof String excess) {
            return new Rejected(excess);
        }
        pendingBytes += bytes;
        return new Reserved(() -> onResponse(bytes));
    }

    private synchronized void onResponse(long bytes) {
        pendingBytes -= bytes;
        room.add(() -> bytes);
    }

    /// Returns an upper bound for the weight that a topic adds.
    private static long weigh(CreatableTopic topic, BrokerConfig config) {
        long bytes =
                MetadataWeight.ofTopic(
                        topic.numPartitions() > 0
                                ? topic.numPartitions()
                                : config.get(LogSettings.NUM_PARTITIONS));
        for (CreatableTopicConfig each : topic.configs()) {
            bytes += MetadataWeight.ofConfig(topic.name(), each.value());
        }
        return bytes;
    }
}
