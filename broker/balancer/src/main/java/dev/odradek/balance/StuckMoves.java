package dev.odradek.balance;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The running moves that make no progress.
///
/// @param suspects the active brokers that have had a stuck copy recently, and have copied nothing
///   since. They are the last choice for a replica
public record StuckMoves(Map<PartitionId, Stall> stalls, Set<Integer> suspects) {
    public static final StuckMoves NONE = new StuckMoves(Map.of(), Set.of());

    /// The reason for a stall, as far as the metadata shows it.
    public enum Cause {
        NO_LEADER,
        TARGET_FENCED,
        NOT_FETCHING,
        DIRECTORY_MOVE;

        /// @param target the broker that should be copying, or null if it is not registered
        public static Cause of(
                PartitionRegistration partition, @Nullable BrokerRegistration target) {
            if (!partition.hasLeader()) {
                return NO_LEADER;
            }
            return target == null || target.fenced() ? TARGET_FENCED : NOT_FETCHING;
        }
    }

    /// @param brokerId the broker that should be copying
    /// @param sinceMs the controller's monotonic time of the last progress
    /// @param isReplaceable whether a rebuild may give up the partial copy
    public record Stall(int brokerId, Cause cause, long sinceMs, boolean isReplaceable) {}

    /// Whether the partition's move is stuck on this broker.
    public boolean isStuck(PartitionId partition, int brokerId) {
        return stalls.get(partition) instanceof Stall stall && stall.brokerId() == brokerId;
    }

    /// See [Stall#isReplaceable()].
    public boolean isReplaceable(PartitionId partition, int brokerId) {
        return stalls.get(partition) instanceof Stall stall
                && stall.brokerId() == brokerId
                && stall.isReplaceable();
    }
}
