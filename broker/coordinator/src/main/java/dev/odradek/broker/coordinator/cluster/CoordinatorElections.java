package dev.odradek.broker.coordinator.cluster;

import dev.odradek.base.task.TaskExecutor;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LocalReplicaChanges;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Notifies each coordinator when this broker gains or loses leadership of a partition of its
/// internal topic, and when topics are deleted. Runs after the replica changes of a metadata image
/// have been applied.
public final class CoordinatorElections implements MetadataPublisher.Subscriber {
    private final int brokerId;
    private final Partitions partitions;
    private final TaskExecutor metadataQueue;
    private final Supplier<FeaturesImage> features;
    private final Map<String, CoordinatorRuntime<?>> coordinatorByTopic = new LinkedHashMap<>();

    /// @param metadataQueue the queue that applies metadata images, so that its tasks never run
    ///   during an update
    /// @param features the cluster's current feature levels; called on any thread
    public CoordinatorElections(
            int brokerId,
            Partitions partitions,
            List<CoordinatorRuntime<?>> coordinators,
            TaskExecutor metadataQueue,
            Supplier<FeaturesImage> features) {
        this.features = features;
        this.metadataQueue = metadataQueue;
        this.brokerId = brokerId;
        this.partitions = partitions;
        coordinators.forEach(each -> coordinatorByTopic.put(each.type().topic(), each));
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        coordinatorByTopic.forEach((name, coordinator) -> {
            TopicImage topic = image.topics().topic(name);
            if (topic != null) {
                coordinator.onTopicPartitionCount(topic.partitions().size());
            }
        });
        LocalReplicaChanges changes = LocalReplicaChanges.of(delta.topics(), brokerId);
        changes.deleted().forEach(this::resign);
        changes.followers().keySet().forEach(this::resign);
        onServed(changes.leaders().keySet());
        Map<String, Uuid> deletedTopics = new HashMap<>();
        for (TopicImage topic : delta.topics().deleted()) {
            deletedTopics.put(topic.name(), topic.id());
        }
        if (!deletedTopics.isEmpty()) {
            coordinatorByTopic.values().forEach(each -> each.onTopicsDeleted(deletedTopics));
        }
    }

    /// Called on the metadata queue when partitions that this broker leads come online, which may
    /// be later than the leadership change.
    public void onServed(Collection<TopicPartition> led) {
        led.forEach(this::lead);
    }

    private void resign(TopicPartition id) {
        CoordinatorRuntime<?> coordinator = coordinatorByTopic.get(id.topic());
        if (coordinator != null) {
            coordinator.onResignation(id.partition());
        }
    }

    private void leadLater(TopicPartition id) {
        metadataQueue.tryExecute(() -> lead(id));
    }

    private void lead(TopicPartition id) {
        CoordinatorRuntime<?> coordinator = coordinatorByTopic.get(id.topic());
        if (coordinator == null) {
            return;
        }
        Partition partition = partitions.get(id);
        if (partition != null && partition.whenEpochBegins(() -> leadLater(id))) {
            return;
        }
        if (partition != null && partition.leadership() instanceof Leadership.Leading leading) {
            coordinator.onElection(
                    new PartitionCoordinatorLog(partition, leading.epoch(), features));
        } else {
            // The log is unavailable, so resign rather than serve state that can no longer be
            // written.
            coordinator.onResignation(id.partition());
        }
    }
}
