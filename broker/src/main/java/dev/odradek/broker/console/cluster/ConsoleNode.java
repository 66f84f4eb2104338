package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.coordinator.EndOffsets;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.telemetry.ClientMetrics;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.ClusterImage;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// What the console looks at in the memory of its node, a broker.
///
/// @param controllerId of the active controller; negative when there is none
/// @param partitions those with a replica here
/// @param ends where partitions end that have none
/// @param requestCount of all clients since the start
/// @param connectionCount clients that are connected now
public record ConsoleNode(
        int nodeId,
        String clusterId,
        String version,
        String listener,
        Supplier<ClusterImage> image,
        IntSupplier controllerId,
        LiveConfig live,
        Partitions partitions,
        EndOffsets ends,
        BrokerMeters meters,
        LogDirectories logs,
        ClientMetrics clientMetrics,
        LongSupplier requestCount,
        LongSupplier connectionCount,
        Clock clock) {}
