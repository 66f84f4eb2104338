package dev.odradek.broker.simulation.workload.mirror;

/// The paths of mirroring that `EventCounts` counts.
public enum MirrorEvent {
    BATCH_COPIED,
    GROUP_OFFSET_COPIED,
    MIRROR_CAUGHT_UP,
    MIRROR_HALTED,
    MIRROR_WRITE_REJECTED,
    COPIER_KILLED,
    STOP_INTERRUPTED,
    STOPPED_AS_PLANNED,
    STOPPED_IN_PART,
    STOPPED_NOW,
    COPIED_TRANSACTION_ABORTED
}
