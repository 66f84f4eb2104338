package dev.odradek.broker.mirror.topics;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.TreeMap;

/// A mirror that has yet to be created.
///
/// @param original the configs of the source topic
/// @param originalFactor the replication factor of the source topic, or 0 if it is unknown
public record NewMirror(
        String name, int partitions, TopicMirror state, TopicConfigs original, int originalFactor) {
    /// @param producerShift the distance by which the mirror shifts producer IDs
    public static NewMirror of(
            String name,
            RemoteMetadata source,
            TopicConfigs original,
            int originalFactor,
            long producerShift,
            long nowMs) {
        RemoteMetadata.Topic topic = requireNonNull(source.topics().get(name));
        int epoch =
                topic.leaders().stream()
                        .mapToInt(RemoteMetadata.Leader::epoch)
                        .reduce(0, Math::max);
        var state =
                TopicMirror.copying(
                                source.clusterId(),
                                topic.id(),
                                CopiedConfigs.sizeLimit(original),
                                producerShift,
                                epoch + TopicMirror.EPOCH_DISTANCE)
                        .created(nowMs);
        return new NewMirror(name, topic.leaders().size(), state, original, originalFactor);
    }

    TopicReplication originalReplication() {
        return TopicReplication.of(originalFactor, original);
    }

    /// Whether the source topic overrides its cluster's `min.insync.replicas`.
    boolean hasOwnMinIsr() {
        return original.overrides().contains(TopicReplication.MIN_ISR);
    }

    CreatableTopic request(ReplicationChoice choice) {
        var overrides = new TreeMap<>(CopiedConfigs.of(original));
        overrides.put(TopicMirror.CONFIG, state.toString());
        overrides.put(TopicMirror.SIZE_LIMIT, "0");
        if (choice.minIsr() != ReplicationChoice.DEFAULT) {
            overrides.put(TopicReplication.MIN_ISR, Integer.toString(choice.minIsr()));
        }
        var topic =
                new CreatableTopic()
                        .name(name)
                        .numPartitions(partitions)
                        .replicationFactor((short) choice.factor());
        overrides.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().name(key).value(value)));
        return topic;
    }
}
