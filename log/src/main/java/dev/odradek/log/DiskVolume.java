package dev.odradek.log;

import dev.odradek.base.disk.Disk;

/// A [DiskSpace] with the further figures from which disk usage is computed.
///
/// @param reservedBytes the free bytes that this process may not use, such as those for root
/// @param device see [Disk#device]
public record DiskVolume(long totalBytes, long usableBytes, long reservedBytes, long device) {
    public static final DiskVolume UNKNOWN = new DiskVolume(-1, -1, 0, Disk.UNKNOWN_DEVICE);

    /// The used and the usable bytes together, to which `df` relates its percentage.
    public long capacityBytes() {
        return totalBytes - reservedBytes;
    }

    public boolean isKnown() {
        return totalBytes >= 0;
    }
}
