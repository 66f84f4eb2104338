package dev.odradek.log;

import dev.odradek.base.disk.Disk;

/// The total and usable bytes of a file system. Both are -1 if unknown.
///
/// @param reservedBytes see [Disk#reservedBytes]
/// @param device see [Disk#device]
public record DiskSpace(long totalBytes, long usableBytes, long reservedBytes, long device) {
    public static final DiskSpace UNKNOWN = new DiskSpace(-1, -1, 0, Disk.UNKNOWN_DEVICE);

    /// The used and the usable bytes together, to which `df` relates its percentage.
    public long capacityBytes() {
        return totalBytes - reservedBytes;
    }

    public boolean isKnown() {
        return totalBytes >= 0;
    }
}
