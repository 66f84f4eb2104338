package dev.odradek.broker.load;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;

/// Derives the rates and the [ReplicaRole] of one replica from successive measurements.
final class ReplicaMeter {
    /// The value of a byte count that could not be measured.
    static final long UNKNOWN = -1;

    private final SmoothedRate in = new SmoothedRate();
    private final SmoothedRate out = new SmoothedRate();
    private boolean hasMeasured;
    private long measuredMs;
    private boolean wasInSync;
    private boolean wasLeader;
    private long roleSinceMs;
    private ReplicaRole role = ReplicaRole.CATCHING_UP;

    /// Adds the interval since the previous call.
    ///
    /// @param brokerId the broker that has the replica
    /// @param appendedBytes the bytes of this interval, or [#UNKNOWN]; ignored in the first call
    /// @param readBytes likewise
    void update(
            PartitionRegistration partition,
            int brokerId,
            long appendedBytes,
            long readBytes,
            long nowMs) {
        boolean isInSync = partition.isr().contains(brokerId);
        boolean isLeader = partition.leader() == brokerId;
        // Outside the ISR, the log grows as fast as it can be copied.
        boolean keepsUp = wasInSync && isInSync;
        if (!keepsUp) {
            in.reset();
        } else if (appendedBytes != UNKNOWN) {
            in.add(appendedBytes, nowMs - measuredMs);
        }
        if (!hasMeasured || isLeader != wasLeader) {
            // Consumers move with the leadership, so earlier reads do not predict later ones.
            out.reset();
            roleSinceMs = nowMs;
        } else if (readBytes != UNKNOWN) {
            out.add(readBytes, nowMs - measuredMs);
        }
        if (isLeader) {
            role =
                    nowMs - roleSinceMs < SmoothedRate.WINDOW_MS
                            ? ReplicaRole.NEW_LEADER
                            : ReplicaRole.LEADER;
        } else {
            role = keepsUp ? ReplicaRole.FOLLOWER : ReplicaRole.CATCHING_UP;
        }
        hasMeasured = true;
        measuredMs = nowMs;
        wasInSync = isInSync;
        wasLeader = isLeader;
    }

    ReplicaReport report(PartitionId partition, long sizeBytes) {
        return new ReplicaReport(
                partition, role, new ReplicaLoad(sizeBytes, in.perSecond(), out.perSecond()));
    }
}
