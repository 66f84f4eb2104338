package dev.odradek.broker.config;

import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import java.util.Map;

/// The effective settings of a streams group: the group's overrides, clamped to the broker's
/// bounds, with the broker's values as defaults. Source: Kafka 4.3.1 GroupConfig.evaluate.
public record StreamsGroupConfig(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int assignmentIntervalMs,
        int initialRebalanceDelayMs,
        int standbyReplicas) {
    /// @param overrides the group's overrides, by name
    public static StreamsGroupConfig of(BrokerConfig broker, Map<String, String> overrides) {
        return new StreamsGroupConfig(
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_SESSION_TIMEOUT_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_SESSION_TIMEOUT_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_HEARTBEAT_INTERVAL_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_ASSIGNMENT_INTERVAL_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_INITIAL_REBALANCE_DELAY_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS),
                        0,
                        Integer.MAX_VALUE),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_NUM_STANDBY_REPLICAS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_NUM_STANDBY_REPLICAS),
                        0,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_STANDBY_REPLICAS)));
    }
}
