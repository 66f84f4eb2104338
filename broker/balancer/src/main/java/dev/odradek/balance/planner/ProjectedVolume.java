package dev.odradek.balance.planner;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;

/// A volume with known capacity that holds online log directories of a broker. Amounts are doubles,
/// so that no sum of reported figures overflows.
final class ProjectedVolume {
    final List<Uuid> directories = new ArrayList<>();

    /// The directories that are not cordoned.
    final List<Uuid> openDirectories = new ArrayList<>();

    /// The path of the first directory.
    final String path;

    final double capacityBytes;

    /// The usage that `odradek.balancer.disk.percent` allows.
    final double boundBytes;

    /// The reported usage.
    final double usedBytes;

    /// The part of the reported usage that belongs to replicas which the image places here.
    double ownBytes;

    /// The usage after all running and planned moves.
    double projectedBytes;

    /// The part of the projected usage that is assumed for partitions of unknown size. It keeps
    /// other replicas out, but is no reason to move any.
    double assumedBytes;

    /// The usage if all running and ready moves arrive before any replica leaves.
    double peakBytes;

    /// The part of the reported usage that is taken for replicas that await deletion.
    double departedBytes;

    /// The part of the reported usage that is to leave in reassignments with an offline target.
    double stalledBytes;

    ProjectedVolume(DirectoryLoad load, int diskPercent) {
        path = load.path();
        capacityBytes = (double) load.capacityBytes();
        boundBytes = capacityBytes * diskPercent / 100;
        usedBytes = (double) Math.min(load.usedBytes(), load.capacityBytes());
        projectedBytes = usedBytes;
        peakBytes = usedBytes;
    }

    /// Identifies the volume across plans.
    Uuid id() {
        return directories.getFirst();
    }

    /// Returns the directory for a partition's new replica. Partitions take the open ones in turn.
    Uuid directoryFor(PartitionId partition) {
        return openDirectories.get(partition.partition() % openDirectories.size());
    }

    /// Returns the part of the reported usage that no replica accounts for.
    double foreignBytes() {
        return usedBytes - ownBytes;
    }

    /// Returns the bytes that can be added before `fill` times the bound is reached.
    double room(double fill) {
        return boundBytes * fill - projectedBytes;
    }

    boolean fitsNow(double bytes) {
        return peakBytes + bytes <= boundBytes;
    }

    /// Returns the projected usage for which there are figures.
    double knownBytes() {
        return projectedBytes - assumedBytes;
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
