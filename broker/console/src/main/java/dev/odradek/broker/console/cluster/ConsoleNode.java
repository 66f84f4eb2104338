package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.coordinator.EndOffsets;
import dev.odradek.broker.metrics.lag.ConsumerLags;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.telemetry.ClientMetrics;
import dev.odradek.metadata.ClusterImage;

/// The parts of a broker that the console reads directly from memory.
///
/// @param ends finds the end offsets of partitions without a replica on this broker
public record ConsoleNode(
        NodeContext context,
        ReplicationPart replication,
        EndOffsets ends,
        ConsumerLags lags,
        ClientMetrics clientMetrics) {

    public int nodeId() {
        return context.nodeId();
    }

    public Clock clock() {
        return context.clock();
    }

    public ClusterImage image() {
        return context.image();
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
