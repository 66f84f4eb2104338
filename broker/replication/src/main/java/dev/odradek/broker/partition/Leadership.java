package dev.odradek.broker.partition;

import dev.odradek.log.ReplicaConfig;
import dev.odradek.wire.ErrorCode;
import java.util.List;

/// This broker's role for a partition, as last assigned by the controller. Immutable, and read
/// without a lock.
public sealed interface Leadership {
    /// The leader epoch.
    int epoch();

    /// The leader's broker ID; -1 if there is no leader.
    int leaderId();

    /// Validates a client's leader epoch, and returns NONE if it can be served (KIP-320).
    ///
    /// @param currentLeaderEpoch -1 if not provided
    default ErrorCode checkEpoch(int currentLeaderEpoch) {
        if (currentLeaderEpoch < 0 || currentLeaderEpoch == epoch()) {
            return ErrorCode.NONE;
        }
        return currentLeaderEpoch < epoch()
                ? ErrorCode.FENCED_LEADER_EPOCH
                : ErrorCode.UNKNOWN_LEADER_EPOCH;
    }

    /// Whether this state may replace `before`. The leader epoch never decreases. While this broker
    /// leads in one epoch, the partition epoch never decreases and the start offset is fixed.
    default boolean mayReplace(Leadership before) {
        if (epoch() == before.epoch()
                && this instanceof Leading next
                && before instanceof Leading last) {
            return next.partitionEpoch() >= last.partitionEpoch()
                    && next.startOffset() == last.startOffset();
        }
        return epoch() >= before.epoch();
    }

    /// This broker is the leader.
    ///
    /// @param partitionEpoch incremented with each change that the controller makes to the
    ///   partition
    /// @param replicas the broker IDs of all replicas
    /// @param establishedReplicas the number of replicas, without those that a reassignment is
    ///   still copying
    /// @param isr the committed ISR, which includes this broker
    /// @param maximalIsr the ISR plus the replicas in a pending expansion, which the controller may
    ///   already have accepted
    /// @param startOffset the log end offset when this epoch began; lower offsets belong to earlier
    ///   epochs
    record Leading(
            int epoch,
            int leaderId,
            int partitionEpoch,
            List<Integer> replicas,
            int establishedReplicas,
            List<Integer> isr,
            List<Integer> maximalIsr,
            long startOffset)
            implements Leadership {
        public Leading {
            replicas = List.copyOf(replicas);
            isr = List.copyOf(isr);
            maximalIsr = List.copyOf(maximalIsr);
        }

        /// The ISR size required to commit, capped at the number of established replicas. Kafka
        /// also counts unfinished copies, so a single replica rejects `acks=all` while it moves.
        public int minInsync(ReplicaConfig config) {
            return Math.min(config.minInsyncReplicas(), establishedReplicas);
        }

        /// Returns a copy with another partition epoch, committed ISR and maximal ISR.
        Leading with(int newPartitionEpoch, List<Integer> newIsr, List<Integer> newMaximalIsr) {
            return new Leading(
                    epoch,
                    leaderId,
                    newPartitionEpoch,
                    replicas,
                    establishedReplicas,
                    newIsr,
                    newMaximalIsr,
                    startOffset);
        }
    }

    /// Another broker is the leader, or there is no leader.
    record Following(int epoch, int leaderId) implements Leadership {}
}
