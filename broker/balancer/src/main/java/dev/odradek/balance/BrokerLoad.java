package dev.odradek.balance;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;

/// The latest load figures of a broker. The maps are immutable and have a deterministic order.
///
/// @param directories the online log directories by ID; empty if their capacity is unknown
/// @param replicas a replica that is missing has not been reported yet
/// @param isPolled whether another broker collected the figures, because this one is Apache Kafka
/// @param isComplete whether every replica has been reported at least once
/// @param reportedMs the controller's monotonic time at which the latest figures arrived
public record BrokerLoad(
        Map<Uuid, DirectoryLoad> directories,
        Map<PartitionId, ReplicaLoad> replicas,
        boolean isPolled,
        boolean isComplete,
        long reportedMs) {}
