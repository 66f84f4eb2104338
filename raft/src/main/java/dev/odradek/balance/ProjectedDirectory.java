package dev.odradek.balance;

import dev.odradek.wire.codec.Uuid;

/// An online log directory with known capacity. Amounts are doubles, so that no sum of reported
/// figures overflows.
final class ProjectedDirectory {
    final Uuid id;
    final String path;
    final boolean isCordoned;
    final double capacityBytes;

    /// The usage that `odradek.balancer.disk.percent` allows.
    final double boundBytes;

    /// The reported usage.
    final double usedBytes;

    /// The part of the reported usage that belongs to replicas which the image places here.
    double ownBytes;

    /// The usage after all running and planned moves.
    double projectedBytes;

    /// The usage if all running and ready moves arrive before any replica leaves.
    double peakBytes;

    ProjectedDirectory(Uuid id, DirectoryLoad load, boolean isCordoned, int diskPercent) {
        this.id = id;
        this.isCordoned = isCordoned;
        path = load.path();
        capacityBytes = (double) load.capacityBytes();
        boundBytes = capacityBytes * diskPercent / 100;
        usedBytes = (double) Math.min(load.usedBytes(), load.capacityBytes());
        projectedBytes = usedBytes;
        peakBytes = usedBytes;
    }

    /// Returns the bytes that can be added before `fill` times the bound is reached.
    double room(double fill) {
        return boundBytes * fill - projectedBytes;
    }

    boolean fitsNow(double bytes) {
        return peakBytes + bytes <= boundBytes;
    }

    /// Counts bytes that are still to be copied by a running move.
    void expect(double bytes) {
        projectedBytes += bytes;
        peakBytes += bytes;
    }

    long percent(double bytes) {
        return Math.round(bytes * 100 / capacityBytes);
    }
}
