package dev.odradek.broker.share.deadletter;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.DeadLetterConfig;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;

/// The destination of a share-partition's dead-letter records, or the reason why there is none.
public sealed interface DeadLetterRoute {
    /// @param batchBytesMax the topic's `max.message.bytes`
    /// @param copiesRecords whether the original keys, values and headers are included
    record Destination(
            TopicPartition partition,
            Uuid topicId,
            int leaderId,
            int batchBytesMax,
            boolean copiesRecords)
            implements DeadLetterRoute {}

    /// The topic does not exist, and this broker may create it.
    record Missing(String topic) implements DeadLetterRoute {}

    /// The partition currently has no leader.
    record Leaderless(TopicPartition partition) implements DeadLetterRoute {}

    /// The settings do not allow writing to the topic.
    ///
    /// @param problem a sentence that tells the operator what to change
    record Unusable(String problem) implements DeadLetterRoute {}

    /// The group has no dead-letter topic.
    record None() implements DeadLetterRoute {}

    /// Finds the route for one partition of a topic that a group consumes. It does not depend on
    /// `share.version`, so records that were ARCHIVING before a downgrade are still written.
    static DeadLetterRoute find(
            ClusterImage image, BrokerConfig broker, String groupId, int sourcePartition) {
        var config = DeadLetterConfig.of(broker, image.configs().of(ConfigResource.group(groupId)));
        if (!config.hasTopic()) {
            return new None();
        }
        String name = config.topic();
        if (name.startsWith("__") || !TopicNames.isLegal(name)) {
            return new Unusable(
                    "The group's %s is not a valid name for a dead-letter topic; change it"
                            .formatted(GroupOverrideSettings.DLQ_TOPIC_NAME));
        }
        if (!name.startsWith(config.topicPrefix())) {
            return new Unusable(
                    "The name of topic %s does not begin with %s; choose another topic or change %s"
                            .formatted(
                                    name,
                                    config.topicPrefix(),
                                    ShareGroupSettings.DLQ_TOPIC_NAME_PREFIX));
        }
        TopicImage topic = image.topics().topic(name);
        if (topic == null || topic.partitions().isEmpty()) {
            return config.createsTopic()
                    ? new Missing(name)
                    : new Unusable(
                            "Topic %s does not exist; create it or set %s=true"
                                    .formatted(
                                            name,
                                            ShareGroupSettings.DLQ_AUTO_CREATE_TOPICS_ENABLE));
        }
        var topicConfig = TopicConfig.of(broker, image.configs().of(ConfigResource.topic(name)));
        if (!topicConfig.get(TopicSettings.DLQ_GROUP_ENABLE)) {
            return new Unusable(
                    "Topic %s is not a dead-letter topic; set %s=true on it"
                            .formatted(name, TopicSettings.DLQ_GROUP_ENABLE));
        }
        if (topicConfig.get(TopicSettings.MIRROR) != null) {
            return new Unusable(
                    "Topic %s is a read-only mirror; stop the mirror or choose another topic"
                            .formatted(name));
        }
        var partition = new TopicPartition(name, sourcePartition % topic.partitions().size());
        PartitionRegistration registration = topic.partition(partition.partition());
        if (registration == null || registration.leader() == PartitionRegistration.NO_LEADER) {
            return new Leaderless(partition);
        }
        return new Destination(
                partition,
                topic.id(),
                registration.leader(),
                topicConfig.get(TopicSettings.MAX_MESSAGE_BYTES),
                config.copiesRecords());
    }
}
