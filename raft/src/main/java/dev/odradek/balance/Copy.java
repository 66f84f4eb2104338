package dev.odradek.balance;

import java.util.List;

/// A new replica that a planned move creates.
///
/// @param directories the measured directories of `target` in which the replica may end up
record Copy(ProjectedBroker target, List<ProjectedDirectory> directories, double bytes) {

    /// Whether the replica fits even if no other replica leaves first (`MovesFitDisks`).
    boolean fitsNow() {
        return directories.stream().allMatch(directory -> directory.fitsNow(bytes));
    }

    void reserve() {
        directories.forEach(directory -> directory.peakBytes += bytes);
    }
}
