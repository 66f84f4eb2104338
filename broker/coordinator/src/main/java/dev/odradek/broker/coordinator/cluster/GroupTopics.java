package dev.odradek.broker.coordinator.cluster;

import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicChange;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The groups' view of the topics in the latest metadata image. It is updated before the
/// coordinators are notified of leadership changes. Read on any thread; updated on the metadata
/// queue.
public final class GroupTopics implements MetadataPublisher.Subscriber, Supplier<TopicsView> {
    private final MetadataVersion topicIdsSince;
    private volatile View view;

    /// @param servesOldClients whether lag monitors from the time of Kafka 3 may read the offsets
    public GroupTopics(boolean servesOldClients) {
        topicIdsSince = servesOldClients ? MetadataVersion.V4_0_IV0 : MetadataVersion.V3_5_IV0;
        view = new View(ClusterImage.EMPTY, 0, 0, topicIdsSince);
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        boolean hasNew = false;
        for (TopicChange change : delta.topics().changed()) {
            hasNew |= change.before() == null;
        }
        boolean contentChanged =
                !delta.topics().deleted().isEmpty()
                        || delta.topics().changed().stream().anyMatch(GroupTopics::changesReplicas)
                        || delta.brokers().keySet().stream()
                                .anyMatch(id ->
                                        !Objects.equals(rack(delta.before(), id), rack(image, id)));
        long version = image.provenance().offset();
        view =
                new View(
                        image,
                        contentChanged ? version : view.contentVersion(),
                        hasNew ? version : view.newestTopicVersion(),
                        topicIdsSince);
    }

    /// Leaders and the ISR change often, and do not concern groups.
    private static boolean changesReplicas(TopicChange change) {
        return change.before() == null
                || change.partitions().entrySet().stream()
                        .anyMatch(each ->
                                !(change.partitionBefore(each.getKey())
                                                instanceof PartitionRegistration before
                                        && before.replicas().equals(each.getValue().replicas())));
    }

    private static @Nullable String rack(ClusterImage image, int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker == null ? null : broker.rack();
    }

    @Override
    public TopicsView get() {
        return view;
    }

    /// Returns the feature levels of the same image. The node's own image is published only after
    /// the coordinators have seen it, so it may be older.
    FeaturesImage features() {
        return view.image().features();
    }

    private record View(
            ClusterImage image,
            long contentVersion,
            long newestTopicVersion,
            MetadataVersion topicIdsSince)
            implements TopicsView {
        @Override
        public long version() {
            return image.provenance().offset();
        }

        @Override
        public Collection<String> names() {
            return image.topics().byName().keySet();
        }

        @Override
        public Uuid idOf(String name) {
            TopicImage topic = image.topics().topic(name);
            return topic == null ? Uuid.ZERO : topic.id();
        }

        @Override
        public @Nullable String nameOf(Uuid topicId) {
            TopicImage topic = image.topics().topic(topicId);
            return topic == null ? null : topic.name();
        }

        @Override
        public int partitionCount(Uuid topicId) {
            TopicImage topic = image.topics().topic(topicId);
            return topic == null ? 0 : topic.partitions().size();
        }

        @Override
        public List<String> racks(Uuid topicId, int partition) {
            PartitionRegistration registration = image.topics().partition(topicId, partition);
            List<String> racks = new ArrayList<>();
            if (registration != null) {
                for (int replica : registration.replicas()) {
                    String rack = rack(image, replica);
                    if (rack != null) {
                        racks.add(rack);
                    }
                }
            }
            return racks;
        }

        @Override
        public boolean offsetsCarryTopicIds() {
            return image.features()
                    .metadataVersion()
                    .orElse(MetadataVersion.LATEST_PRODUCTION)
                    .isAtLeast(topicIdsSince);
        }
    }
}
