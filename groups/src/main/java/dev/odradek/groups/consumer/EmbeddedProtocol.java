package dev.odradek.groups.consumer;

import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.coordinator.ConsumerProtocolAssignment;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The consumer protocol that classic members embed in JoinGroup and SyncGroup.
///
/// ```
/// version (int16), subscription or assignment in that version
/// ```
///
/// Source: Kafka 4.3.1 ConsumerProtocol.
public final class EmbeddedProtocol {
    /// The highest implemented version of subscriptions and assignments. Kafka's schemas may define
    /// higher ones.
    private static final short HIGHEST_VERSION = 3;

    private EmbeddedProtocol() {}

    private interface Read<M> {
        M read(MessageReader reader, short version);
    }

    /// @return the subscription, or null if the bytes are malformed
    static @Nullable ConsumerProtocolSubscription subscription(byte[] bytes) {
        return read(bytes, HIGHEST_VERSION, ConsumerProtocolSubscription::read);
    }

    /// @return the assignment, or null if the bytes are malformed
    public static @Nullable ConsumerProtocolAssignment assignment(byte[] bytes) {
        return read(bytes, HIGHEST_VERSION, ConsumerProtocolAssignment::read);
    }

    private static <M> @Nullable M read(byte[] bytes, short highestVersion, Read<M> read) {
        ByteBuf buffer = Unpooled.wrappedBuffer(bytes);
        if (buffer.readableBytes() < Short.BYTES) {
            return null;
        }
        short version = buffer.readShort();
        if (version < 0) {
            return null;
        }
        try {
            // A newer version can be read as the highest known version, because later versions only
            // append fields.
            return read.read(new MessageReader(buffer), (short) Math.min(version, highestVersion));
        } catch (MalformedMessageException _) {
            return null;
        }
    }

    /// Returns the owned partitions of a subscription, omitting topics that do not exist.
    static Set<PartitionId> owned(ConsumerProtocolSubscription subscription, TopicsView topics) {
        var owned = new HashSet<PartitionId>();
        subscription
                .ownedPartitions()
                .forEach(topic ->
                        topic.partitions()
                                .forEach(p ->
                                        owned.add(new PartitionId(topics.idOf(topic.topic()), p))));
        owned.removeIf(partition -> partition.topicId().isZero());
        return owned;
    }

    /// @param subscription the member's subscription, whose version determines the version of the
    ///   assignment
    static byte[] assignment(
            Collection<PartitionId> partitions, byte[] subscription, TopicsView topics) {
        var byName = new TreeMap<String, ConsumerProtocolAssignment.TopicPartition>();
        for (PartitionId partition : partitions) {
            String name = topics.nameOf(partition.topicId());
            if (name != null) {
                byName.computeIfAbsent(
                                name,
                                _ -> new ConsumerProtocolAssignment.TopicPartition().topic(name))
                        .partitions()
                        .add(partition.partition());
            }
        }
        // The subscription may be malformed, because the upgrade to a consumer group validates only
        // the subscription for the protocol that the classic group had selected.
        int subscriptionVersion =
                subscription.length < Short.BYTES
                        ? 0
                        : Unpooled.wrappedBuffer(subscription).getShort(0);
        short version = (short) Math.clamp(subscriptionVersion, 0, HIGHEST_VERSION);
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeShort(version);
        new ConsumerProtocolAssignment()
                .assignedPartitions(new ArrayList<>(byName.values()))
                .write(writer, version);
        return ByteBufUtil.getBytes(writer.buffer());
    }
}
