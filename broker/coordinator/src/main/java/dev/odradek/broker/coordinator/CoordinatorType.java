package dev.odradek.broker.coordinator;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.StoredValue;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.OffsetSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A coordinator type and the internal topic that stores its state.
///
/// Source: Kafka 4.3.1 FindCoordinatorRequest.CoordinatorType,
/// GroupCoordinatorService.groupMetadataTopicConfigs,
/// TransactionStateManager.transactionTopicConfigs and
/// ShareCoordinatorService.shareGroupStateTopicConfigs.
public enum CoordinatorType {
    GROUP(
            0,
            InternalTopics.GROUP_OFFSETS,
            OffsetSettings.OFFSETS_TOPIC_NUM_PARTITIONS,
            OffsetSettings.OFFSETS_TOPIC_REPLICATION_FACTOR,
            config ->
                    List.of(
                            topicConfig("cleanup.policy", "compact"),
                            topicConfig("compression.type", "producer"),
                            segmentBytes(config.get(OffsetSettings.OFFSETS_TOPIC_SEGMENT_BYTES)))),
    TRANSACTION(
            1,
            InternalTopics.TRANSACTION_STATE,
            TransactionSettings.TRANSACTION_STATE_LOG_NUM_PARTITIONS,
            TransactionSettings.TRANSACTION_STATE_LOG_REPLICATION_FACTOR,
            config ->
                    List.of(
                            topicConfig("cleanup.policy", "compact"),
                            topicConfig("compression.type", "uncompressed"),
                            topicConfig("unclean.leader.election.enable", false),
                            topicConfig(
                                    "min.insync.replicas",
                                    config.get(TransactionSettings.TRANSACTION_STATE_LOG_MIN_ISR)),
                            segmentBytes(
                                    config.get(
                                            TransactionSettings
                                                    .TRANSACTION_STATE_LOG_SEGMENT_BYTES)))),
    SHARE(
            2,
            InternalTopics.SHARE_GROUP_STATE,
            ShareGroupSettings.SHARE_COORDINATOR_STATE_TOPIC_NUM_PARTITIONS,
            ShareGroupSettings.SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR,
            config ->
                    List.of(
                            topicConfig("cleanup.policy", "delete"),
                            topicConfig("compression.type", "producer"),
                            segmentBytes(
                                    config.get(
                                            ShareGroupSettings
                                                    .SHARE_COORDINATOR_STATE_TOPIC_SEGMENT_BYTES)),
                            topicConfig(
                                    "min.insync.replicas",
                                    config.get(
                                            ShareGroupSettings
                                                    .SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR)),
                            topicConfig("retention.ms", -1)));

    private final int id;
    private final String topic;
    private final Setting<Integer> partitions;
    private final Setting<Short> replicationFactor;
    private final Function<BrokerConfig, List<CreatableTopicConfig>> topicConfigs;

    CoordinatorType(
            int id,
            String topic,
            Setting<Integer> partitions,
            Setting<Short> replicationFactor,
            Function<BrokerConfig, List<CreatableTopicConfig>> topicConfigs) {
        this.id = id;
        this.topic = topic;
        this.partitions = partitions;
        this.replicationFactor = replicationFactor;
        this.topicConfigs = topicConfigs;
    }

    /// @return the coordinator type, or null if `topic` is not a coordinator's internal topic
    public static @Nullable CoordinatorType ofTopic(String topic) {
        for (CoordinatorType type : values()) {
            if (type.topic.equals(topic)) {
                return type;
            }
        }
        return null;
    }

    /// Returns the key type in FindCoordinator requests.
    public int id() {
        return id;
    }

    /// Returns the name of the internal topic.
    public String topic() {
        return topic;
    }

    /// Returns the configured partition count of the internal topic.
    int partitionCount(BrokerConfig config) {
        return config.get(partitions);
    }

    /// Returns the definition of the internal topic, which is created on the first FindCoordinator
    /// request for this type.
    public CreatableTopic newTopic(BrokerConfig config) {
        return new CreatableTopic()
                .name(topic)
                .numPartitions(partitionCount(config))
                .replicationFactor(config.get(replicationFactor))
                .configs(topicConfigs.apply(config));
    }

    /// Raises a size to the minimum of `segment.bytes`. Kafka 3 accepts smaller sizes, but with one
    /// of them the topic could never be created.
    private static CreatableTopicConfig segmentBytes(int configured) {
        Setting<Integer> setting = TopicSettings.SEGMENT_BYTES;
        return topicConfig(
                setting.name(),
                requireNonNull(StoredValue.of(setting, Integer.toString(configured)).value()));
    }

    private static CreatableTopicConfig topicConfig(String name, Object value) {
        return new CreatableTopicConfig().name(name).value(value.toString());
    }
}
