package dev.odradek.log;

import dev.odradek.base.disk.Disk;

/// The total and usable bytes of a file system. Both are -1 if unknown.
///
/// @param device see [Disk#device]
public record DiskSpace(long totalBytes, long usableBytes, long device) {
    public static final DiskSpace UNKNOWN = new DiskSpace(-1, -1, Disk.UNKNOWN_DEVICE);

    public boolean isKnown() {
        return totalBytes >= 0;
    }
}
