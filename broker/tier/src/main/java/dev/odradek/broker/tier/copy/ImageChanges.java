package dev.odradek.broker.tier.copy;

import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LocalReplicaChanges;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The effect of a metadata delta on the tiered partitions of one broker.
///
/// @param replicas the partitions whose replica on this broker, or whose config, may have changed
/// @param ledBeforeDeletion the partitions of deleted topics that this broker was leading
/// @param recordedDeletions the topics whose deletion the metadata log records
/// @param createdTopics the new topics. A restored one has the ID of an earlier topic
/// @param hasDeletedTopics whether any topic has left the image, with or without a record
/// @param hasBrokerConfigs whether a dynamic broker config changed, which includes the defaults of
///   topic configs
record ImageChanges(
        Set<TopicPartition> replicas,
        Set<RemotePartitionId> ledBeforeDeletion,
        List<Uuid> recordedDeletions,
        List<Uuid> createdTopics,
        boolean hasDeletedTopics,
        boolean hasBrokerConfigs) {

    static ImageChanges of(ImageDelta delta, ClusterImage image, int brokerId) {
        LocalReplicaChanges local = LocalReplicaChanges.of(delta.topics(), brokerId);
        Set<TopicPartition> replicas = new LinkedHashSet<>(local.deleted());
        replicas.addAll(local.leaders().keySet());
        replicas.addAll(local.followers().keySet());
        for (ConfigResource changed : delta.configs().keySet()) {
            TopicImage topic =
                    changed.type() == ConfigResource.Type.TOPIC
                            ? image.topics().topic(changed.name())
                            : null;
            if (topic != null) {
                topic.partitions()
                        .keySet()
                        .forEach(index -> replicas.add(new TopicPartition(topic.name(), index)));
            }
        }
        Set<RemotePartitionId> led = new LinkedHashSet<>();
        for (TopicImage topic : delta.topics().deleted()) {
            topic.partitions()
                    .forEach((index, partition) -> {
                        if (partition.leader() == brokerId) {
                            led.add(
                                    new RemotePartitionId(
                                            topic.id(), new TopicPartition(topic.name(), index)));
                        }
                    });
        }
        return new ImageChanges(
                replicas,
                led,
                List.copyOf(delta.topics().recordedDeletions()),
                delta.topics().changed().stream()
                        .filter(change -> change.before() == null)
                        .map(change -> change.after().id())
                        .toList(),
                !delta.topics().deleted().isEmpty(),
                delta.configs().keySet().stream()
                        .anyMatch(each -> each.type() == ConfigResource.Type.BROKER));
    }
}
