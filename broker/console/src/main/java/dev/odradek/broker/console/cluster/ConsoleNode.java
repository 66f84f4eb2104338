package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.table.RegistrySettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.coordinator.EndOffsets;
import dev.odradek.broker.format.LocalRegistry;
import dev.odradek.broker.metrics.lag.ConsumerLags;
import dev.odradek.broker.node.ControllerContact;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.repair.RepairPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.telemetry.ClientMetrics;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.InternalTopics;
import org.jspecify.annotations.Nullable;

/// The parts of a broker that the console reads directly from memory.
///
/// @param ends finds the end offsets of partitions without a replica on this broker
/// @param registry null if the broker runs none
/// @param controllers the channels with the security settings of the controller listener
public record ConsoleNode(
        NodeContext context,
        ReplicationPart replication,
        RepairPart repair,
        EndOffsets ends,
        ConsumerLags lags,
        ClientMetrics clientMetrics,
        @Nullable LocalRegistry registry,
        PeerChannels controllers) {

    public int nodeId() {
        return context.nodeId();
    }

    public Clock clock() {
        return context.clock();
    }

    public ClusterImage image() {
        return context.image();
    }

    /// Whether [#image] may be out of date; see [ControllerContact#isLost].
    public boolean hasLostController() {
        return ControllerContact.isLost(context);
    }

    /// Returns the ID of the active controller, or -1 if this node is not in contact with one.
    public int controllerId() {
        return hasLostController() ? -1 : context.controllerId();
    }

    /// Returns the `min.insync.replicas` of a topic, with this broker's default.
    public int minIsr(String topic) {
        return context.minIsr(topic);
    }

    public boolean isTiered(String topic) {
        return TopicConfig.overrideOrDefault(
                image().configs().ofTopic(topic), TopicSettings.REMOTE_STORAGE_ENABLE);
    }

    /// Whether only the brokers write to a topic, as their coordinators and their registry do.
    public boolean isInternal(String topic) {
        return InternalTopics.isInternal(topic)
                || (registry != null && topic.equals(context.config().get(RegistrySettings.TOPIC)));
    }

    /// The partitions with a replica on this broker.
    public Partitions partitions() {
        return replication.partitions();
    }

    public BrokerMeters meters() {
        return replication.meters();
    }

    /// The number of connections from clients and other nodes.
    public long connectionCount() {
        return context.listeners().connectionCount();
    }
}
