package dev.odradek.broker.config;

import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import java.util.Map;

/// The settings that hold for a streams group: its own, as far as the broker's bounds let them, and
/// the broker's for the rest. Source: Kafka 4.3.1 GroupConfig.evaluate.
public record StreamsGroupConfig(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int assignmentIntervalMs,
        int initialRebalanceDelayMs,
        int standbyReplicas) {
    /// @param own what was set for the group, by name
    public static StreamsGroupConfig of(BrokerConfig broker, Map<String, String> own) {
        return new StreamsGroupConfig(
                ConsumerGroupConfig.value(
                        own,
                        GroupOverrideSettings.STREAMS_SESSION_TIMEOUT_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_SESSION_TIMEOUT_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS)),
                ConsumerGroupConfig.value(
                        own,
                        GroupOverrideSettings.STREAMS_HEARTBEAT_INTERVAL_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS)),
                ConsumerGroupConfig.value(
                        own,
                        GroupOverrideSettings.STREAMS_ASSIGNMENT_INTERVAL_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS)),
                ConsumerGroupConfig.value(
                        own,
                        GroupOverrideSettings.STREAMS_INITIAL_REBALANCE_DELAY_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS),
                        0,
                        Integer.MAX_VALUE),
                ConsumerGroupConfig.value(
                        own,
                        GroupOverrideSettings.STREAMS_NUM_STANDBY_REPLICAS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_NUM_STANDBY_REPLICAS),
                        0,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_STANDBY_REPLICAS)));
    }
}
