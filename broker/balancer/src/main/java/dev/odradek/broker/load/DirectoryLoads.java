package dev.odradek.broker.load;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.base.disk.Disk;
import dev.odradek.log.DiskVolume;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives the [DirectoryLoad]s of a broker from the space of its file systems.
final class DirectoryLoads {
    /// How far the free space of one volume may change between the measurements of two directories.
    private static final long USABLE_DRIFT_BYTES_MAX = 64 << 20;

    /// An online log directory.
    ///
    /// @param id null if unknown
    /// @param logBytes the size of its logs
    record Measured(@Nullable Uuid id, String path, DiskVolume space, long logBytes) {
        long usedBytes() {
            return Math.max(0, space.capacityBytes() - space.usableBytes());
        }
    }

    private DirectoryLoads() {}

    /// Returns the loads by directory ID, or none if the capacity of a directory is unknown.
    ///
    /// @param hasIds whether the broker has registered directory IDs; if not, the metadata shows
    ///   all its replicas in [DirectoryId#MIGRATING], which gets the sum of its volumes
    static SortedMap<Uuid, DirectoryLoad> of(List<Measured> directories, boolean hasIds) {
        var loads = new TreeMap<Uuid, DirectoryLoad>();
        if (directories.stream().anyMatch(each -> each.space().capacityBytes() <= 0)) {
            return loads;
        }
        for (Measured directory : directories) {
            // The first directory on a volume gives it its number and its figures.
            int volume = 0;
            while (!shareVolume(directory, directories.get(volume))) {
                volume++;
            }
            Measured first = directories.get(volume);
            var load =
                    new DirectoryLoad(
                            directory.path(),
                            first.space().capacityBytes(),
                            first.usedBytes(),
                            volume);
            if (hasIds && directory.id() != null) {
                loads.put(directory.id(), load);
            } else if (!hasIds && directory.equals(first)) {
                loads.merge(DirectoryId.MIGRATING, load, DirectoryLoads::sum);
            }
        }
        return loads;
    }

    /// Without device numbers, as in DescribeLogDirs, volumes are identified by their total and
    /// used space. Two nearly empty disks of one size then count as one volume, which understates
    /// the capacity.
    private static boolean shareVolume(Measured a, Measured b) {
        if (a.equals(b)) {
            return true;
        }
        // Directories with project quotas have one device, but sizes of their own.
        if (a.space().totalBytes() != b.space().totalBytes()) {
            return false;
        }
        if (a.space().device() != Disk.UNKNOWN_DEVICE
                && b.space().device() != Disk.UNKNOWN_DEVICE) {
            return a.space().device() == b.space().device();
        }
        return Math.abs(a.usedBytes() - b.usedBytes()) <= USABLE_DRIFT_BYTES_MAX
                && Math.max(a.usedBytes(), b.usedBytes()) + USABLE_DRIFT_BYTES_MAX
                        >= a.logBytes() + b.logBytes();
    }

    private static DirectoryLoad sum(DirectoryLoad a, DirectoryLoad b) {
        return new DirectoryLoad(
                a.path() + "," + b.path(),
                a.capacityBytes() + b.capacityBytes(),
                a.usedBytes() + b.usedBytes(),
                a.volume());
    }
}
