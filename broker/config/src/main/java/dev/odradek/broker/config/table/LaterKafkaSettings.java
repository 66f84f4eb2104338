package dev.odradek.broker.config.table;

import java.util.Map;

/// The settings that Kafka 4.4.1 adds. None has an effect here. They are not in [Settings], which
/// matches the Kafka release that the build names, also in what DescribeConfigs lists.
public final class LaterKafkaSettings {
    /// The reason why each setting has no effect, by name.
    public static final Map<String, String> NO_EFFECT_REASONS =
            Map.of(
                    "max.partitions.per.fetch.session",
                            "fetch sessions are limited by their share of the heap",
                    "message.max.array.length",
                            "an array in a request has at most a million entries, and producer snapshots have no limit",
                    "ssl.max.net.write.buffer.bytes", "the limit for unsent TLS messages is fixed");

    private LaterKafkaSettings() {}
}
