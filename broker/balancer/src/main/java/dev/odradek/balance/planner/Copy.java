package dev.odradek.balance.planner;

import java.util.List;

/// A new replica that a planned move creates.
///
/// @param volumes the measured volumes of `target` in which the replica may end up
record Copy(ProjectedBroker target, List<ProjectedVolume> volumes, double bytes) {

    /// Whether the replica fits even if no other replica leaves first (`MovesFitDisks`).
    boolean fitsNow() {
        return volumes.stream().allMatch(volume -> volume.fitsNow(bytes));
    }

    void reserve() {
        volumes.forEach(volume -> volume.peakBytes += bytes);
    }
}
