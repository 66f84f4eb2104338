package dev.odradek.broker.partition;

import dev.odradek.log.ReplicaConfig;
import dev.odradek.wire.ErrorCode;
import java.util.List;

/// What this broker is to a partition, as the controller said last. Immutable; read by all without
/// a lock.
public sealed interface Leadership {
    /// The leader epoch that goes with it.
    int epoch();

    /// The broker that leads; -1 when none does.
    int leaderId();

    /// Why somebody who believes in `currentLeaderEpoch` cannot be served; NONE when it can
    /// (KIP-320).
    ///
    /// @param currentLeaderEpoch -1 when it does not say
    default ErrorCode checkEpoch(int currentLeaderEpoch) {
        if (currentLeaderEpoch < 0 || currentLeaderEpoch == epoch()) {
            return ErrorCode.NONE;
        }
        return currentLeaderEpoch < epoch()
                ? ErrorCode.FENCED_LEADER_EPOCH
                : ErrorCode.UNKNOWN_LEADER_EPOCH;
    }

    /// This broker leads.
    ///
    /// @param partitionEpoch counts the controller's changes of the partition
    /// @param replicas all replicas, by broker id
    /// @param isr replicas in sync, this broker among them
    /// @param maximalIsr with those that the controller is asked to take in: it may have done so
    /// @param startOffset the log's end when this epoch began: offsets below it are of earlier
    ///   epochs
    record Leading(
            int epoch,
            int leaderId,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> maximalIsr,
            long startOffset)
            implements Leadership {
        public Leading {
            replicas = List.copyOf(replicas);
            isr = List.copyOf(isr);
            maximalIsr = List.copyOf(maximalIsr);
        }

        /// In-sync replicas that a commit takes: never more than there are replicas. Source:
        /// Kafka's Partition.effectiveMinIsr.
        public int minInsync(ReplicaConfig config) {
            return Math.min(config.minInsyncReplicas(), replicas.size());
        }

        /// The same with another in-sync set, decided or, as long as it is not, possible.
        Leading with(int newPartitionEpoch, List<Integer> newIsr, List<Integer> newMaximalIsr) {
            return new Leading(
                    epoch,
                    leaderId,
                    newPartitionEpoch,
                    replicas,
                    newIsr,
                    newMaximalIsr,
                    startOffset);
        }
    }

    /// Another broker leads, or none.
    record Following(int epoch, int leaderId) implements Leadership {}
}
