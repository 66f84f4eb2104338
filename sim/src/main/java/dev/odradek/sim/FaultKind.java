package dev.odradek.sim;

import java.util.EnumSet;
import java.util.Set;

/// The faults that [FaultSwarm] injects into machines and links.
public enum FaultKind {
    /// The process is killed and restarted.
    KILL,

    /// The process crashes during one of its next disk calls.
    CRASH_IN_CALL,

    /// The node shuts down gracefully and is restarted.
    SHUTDOWN,

    /// One of the next disk calls fails.
    DISK_ERROR,

    /// The process is killed and restarts with a new mount, as in a new container. It loses
    /// nothing, but cannot tell.
    NEW_MOUNT,

    /// One machine loses power.
    POWER_CUT,

    /// All machines lose power at the same time.
    POWER_CUT_OF_ALL,

    /// The process pauses and later resumes.
    PAUSE,

    /// One machine is cut off from all others.
    ISOLATE,

    /// The machines are partitioned into two groups that cannot reach each other.
    SPLIT,

    /// One direction between two machines is blocked.
    ONE_WAY,

    /// A machine's wall clock jumps.
    CLOCK_JUMP,

    /// The flushes of a machine are slow, and sometimes its other disk calls too.
    SLOW_DISK,

    /// All calls that need one or all of a machine's disks block until the stall ends.
    STALLED_DISK,

    /// A client, or a broker as a follower, reads its responses slowly.
    SLOW_READER,

    /// One machine restarts with one or all of its directories empty. Needs [FaultSwarm#delegate].
    REPLACED_DISK,

    /// A file of one machine has wrong bytes, is too short or is missing. Needs
    /// [FaultSwarm#delegate].
    DAMAGED_FILE;

    /// Returns the kinds that only cause delays.
    public static Set<FaultKind> delays() {
        return EnumSet.of(SLOW_DISK, STALLED_DISK, SLOW_READER);
    }
}
