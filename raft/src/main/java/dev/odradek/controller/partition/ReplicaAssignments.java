package dev.odradek.controller.partition;

import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.ErrorCode;
import java.util.List;

/// Validates manual replica assignments. Source: Kafka 4.3.2
/// ReplicationControlManager.validateManualPartitionAssignment.
public final class ReplicaAssignments {
    private ReplicaAssignments() {}

    /// @param factor the required replication factor, or -1 for any
    public static ApiError check(ClusterImage image, List<Integer> replicas, int factor) {
        if (replicas.isEmpty()) {
            return invalid("The manual partition assignment includes an empty replica list.");
        }
        Integer previous = null;
        for (Integer broker : replicas.stream().sorted().toList()) {
            BrokerRegistration registration = image.broker(broker);
            if (registration == null) {
                return invalid(
                        "The manual partition assignment includes broker "
                                + broker
                                + ", but no such broker is registered.");
            }
            if (!registration.hasUncordonedDirectory()) {
                return invalid(
                        "The manual partition assignment includes broker "
                                + broker
                                + ", but all its log directories are cordoned.");
            }
            if (broker.equals(previous)) {
                return invalid(
                        "The manual partition assignment includes the broker "
                                + broker
                                + " more than once.");
            }
            previous = broker;
        }
        if (factor != -1 && replicas.size() != factor) {
            return invalid(
                    "The manual partition assignment includes a partition with "
                            + replicas.size()
                            + " replica(s), but this is not consistent with previous partitions,"
                            + " which have "
                            + factor
                            + " replica(s).");
        }
        return ApiError.NONE;
    }

    public static ApiError allBrokersInactive(int partitionId) {
        return invalid(
                "All brokers specified in the manual partition assignment for partition "
                        + partitionId
                        + " are fenced or in controlled shutdown.");
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
    }
}
