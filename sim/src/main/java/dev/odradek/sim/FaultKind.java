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

    /// One machine loses power and its unflushed data while all other machines have a copy. No
    /// other process exits until it has caught up.
    LONE_POWER_CUT,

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

    /// All calls that need a machine's disk block until the stall ends.
    STALLED_DISK,

    /// A client, or a broker as a follower, reads its responses slowly.
    SLOW_READER,

    /// One machine restarts with empty log directories, under the conditions of [#LONE_POWER_CUT].
    REPLACED_DISK;

    /// Returns the kinds that only cause delays.
    public static Set<FaultKind> delays() {
        return EnumSet.of(SLOW_DISK, STALLED_DISK, SLOW_READER);
    }
}
