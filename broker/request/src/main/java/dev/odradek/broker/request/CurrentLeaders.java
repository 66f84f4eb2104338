package dev.odradek.broker.request;

import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.codec.Uuid;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Looks up the current leader of a partition that this broker does not lead, so that a response
/// can name it and save the client a metadata request (KIP-951).
public final class CurrentLeaders {
    private static final Leader UNKNOWN = new Leader(PartitionRegistration.NO_LEADER, -1);

    private final MetadataCache cluster;
    private final PartitionLookup lookup;

    /// @param id the leader's broker ID, or -1 if there is no leader or it is unknown
    /// @param epoch the leader epoch, or -1 if unknown
    public record Leader(int id, int epoch) {}

    public CurrentLeaders(MetadataCache cluster, PartitionLookup lookup) {
        this.cluster = cluster;
        this.lookup = lookup;
    }

    /// Returns the leader known to the local replica or, without a local replica, the leader in the
    /// latest metadata image.
    public Leader of(Uuid topicId, String topic, int partition, boolean byTopicId) {
        if (lookup.find(topicId, topic, partition, byTopicId)
                instanceof PartitionLookup.Found(var found)) {
            Leadership now = found.leadership();
            return new Leader(now.leaderId(), now.epoch());
        }
        TopicsImage topics = cluster.image().topics();
        TopicImage known = byTopicId ? topics.topic(topicId) : topics.topic(topic);
        PartitionRegistration registration = known == null ? null : known.partition(partition);
        return registration == null
                ? UNKNOWN
                : new Leader(registration.leader(), registration.leaderEpoch());
    }

    /// Returns a broker's endpoint for `listener`, or empty if the broker is unknown, is fenced or
    /// has no such listener.
    public Optional<Endpoint> endpoint(int brokerId, String listener) {
        @Nullable BrokerRegistration broker = cluster.image().broker(brokerId);
        return broker == null || broker.fenced() ? Optional.empty() : broker.endpoint(listener);
    }

    /// Returns the rack of a broker, or null if it has none.
    public @Nullable String rack(int brokerId) {
        @Nullable BrokerRegistration broker = cluster.image().broker(brokerId);
        return broker == null ? null : broker.rack();
    }
}
