package dev.odradek.balance.planner;

import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import java.util.HashMap;
import java.util.Map;

/// Looks up how long a Kafka broker keeps the tombstones of a topic. Its properties file is not
/// known here, so Kafka's defaults stand in for values that are not stored in the metadata.
final class TombstoneLifetimes {
    private static final long DEFAULT_MS = 24 * 60 * 60_000;

    private final ConfigsImage configs;
    private final Map<String, Long> byTopic = new HashMap<>();

    TombstoneLifetimes(ConfigsImage configs) {
        this.configs = configs;
    }

    /// Returns `delete.retention.ms`, or [Long#MAX_VALUE] if the topic is not compacted.
    long ms(String topic) {
        return byTopic.computeIfAbsent(topic, this::lookUp);
    }

    private long lookUp(String topic) {
        if (!value(topic, "cleanup.policy", "log.cleanup.policy").contains("compact")) {
            return Long.MAX_VALUE;
        }
        String ms = value(topic, "delete.retention.ms", "log.cleaner.delete.retention.ms");
        // Kafka's controller stores broker configs without validation.
        return ms.matches("[0-9]+") ? (long) Double.parseDouble(ms) : DEFAULT_MS;
    }

    private String value(String topic, String name, String brokerName) {
        String inherited = configs.of(ConfigResource.ALL_BROKERS).getOrDefault(brokerName, "");
        return configs.ofTopic(topic).getOrDefault(name, inherited).strip();
    }
}
