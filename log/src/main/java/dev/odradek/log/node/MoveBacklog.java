package dev.odradek.log.node;

import dev.odradek.log.PartitionLog;

/// Measures how much a replica move gains on its source log. The balancer's pace limits only these
/// gains, so a move finishes however fast the log is written.
final class MoveBacklog {
    private final PartitionLog original;
    private final PartitionLog future;
    private long lowestBytes = Long.MAX_VALUE;

    MoveBacklog(PartitionLog original, PartitionLog future) {
        this.original = original;
        this.future = future;
    }

    /// Returns the part of `copiedBytes` that has reduced the backlog below its previous low.
    int gainedBytes(int copiedBytes) {
        long backlogBytes = Math.max(0, original.sizeBytes() - future.sizeBytes());
        int gained = Math.clamp(lowestBytes - backlogBytes, 0, copiedBytes);
        lowestBytes = Math.min(lowestBytes, backlogBytes);
        return gained;
    }

    /// Forgets the previous low after a stall or a truncation, so that catching up is paced too.
    void reset() {
        lowestBytes = Long.MAX_VALUE;
    }
}
