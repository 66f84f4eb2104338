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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The groups' view of the topics in the latest metadata image. It is updated before the
/// coordinators are notified of leadership changes. Read on any thread; updated on the metadata
/// queue.
public final class GroupTopics implements MetadataPublisher.Subscriber, Supplier<TopicsView> {
    private volatile View view = new View(ClusterImage.EMPTY, 0, 0);

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        boolean hasNew = false;
        for (TopicChange change : delta.topics().changed()) {
            hasNew |= change.before() == null;
        }
        boolean contentChanged = !delta.topics().isEmpty() || !delta.brokers().isEmpty();
        long version = image.provenance().offset();
        view =
                new View(
                        image,
                        contentChanged ? version : view.contentVersion(),
                        hasNew ? version : view.newestTopicVersion());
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

    private record View(ClusterImage image, long contentVersion, long newestTopicVersion)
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
                    BrokerRegistration broker = image.broker(replica);
                    String rack = broker == null ? null : broker.rack();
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
                    .isAtLeast(MetadataVersion.V3_5_IV0);
        }
    }
}
