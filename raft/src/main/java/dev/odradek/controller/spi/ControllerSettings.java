package dev.odradek.controller.spi;

import dev.odradek.metadata.VersionRange;
import java.util.Map;
import java.util.function.Predicate;

/// The controller's settings from the node's static configuration.
///
/// @param defaultPartitions `num.partitions`
/// @param defaultReplicationFactor `default.replication.factor`
/// @param deleteTopicEnable `delete.topic.enable`
/// @param sessionTimeoutMs `broker.session.timeout.ms`
/// @param maxIdleIntervalMs `metadata.max.idle.interval.ms`; 0 disables no-op records
/// @param leaderImbalanceCheckMs `leader.imbalance.check.interval.seconds` in milliseconds; 0 if
///   `auto.leader.rebalance.enable` is false
/// @param uncleanElectionCheckMs `unclean.leader.election.interval.ms`
/// @param snapshotAfterBytes `metadata.log.max.record.bytes.between.snapshots`
/// @param snapshotAfterMs `metadata.log.max.snapshot.interval.ms`; 0 disables time-based snapshots
/// @param supportedFeatures the feature ranges that this node supports, including
///   `metadata.version`
/// @param isValidIp tests whether an IP address or host name is valid in a client quota
/// @param tokens the delegation token settings
/// @param topicPolicy `create.topic.policy.class.name`
/// @param configPolicy `alter.config.policy.class.name`
public record ControllerSettings(
        int nodeId,
        String clusterId,
        int defaultPartitions,
        short defaultReplicationFactor,
        boolean deleteTopicEnable,
        long sessionTimeoutMs,
        long maxIdleIntervalMs,
        long leaderImbalanceCheckMs,
        long uncleanElectionCheckMs,
        long snapshotAfterBytes,
        long snapshotAfterMs,
        Map<String, VersionRange> supportedFeatures,
        Predicate<String> isValidIp,
        TokenSettings tokens,
        TopicPolicy topicPolicy,
        ConfigPolicy configPolicy) {

    public ControllerSettings {
        supportedFeatures = Map.copyOf(supportedFeatures);
    }
}
