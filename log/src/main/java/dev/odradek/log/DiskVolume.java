package dev.odradek.log;

import dev.odradek.base.disk.Disk;

/// A [DiskSpace] with the further figures from which disk usage is computed.
///
/// @param reservedBytes the free bytes that this process may not use, such as those for root
/// @param device see [Disk#device]
public record DiskVolume(long totalBytes, long usableBytes, long reservedBytes, long device) {
    private static final long FULL_BELOW_BYTES = 1 << 20;

    public static final DiskVolume UNKNOWN = new DiskVolume(-1, -1, 0, Disk.UNKNOWN_DEVICE);

    /// The used and the usable bytes together, to which `df` relates its percentage.
    public long capacityBytes() {
        return totalBytes - reservedBytes;
    }

    /// Whether not even one large batch fits. Some network file systems report no size at all.
    public boolean isFull() {
        return totalBytes > 0 && usableBytes < FULL_BELOW_BYTES;
    }

    /// Whether more than 90% is used, from where the alerts and the console report a disk.
    public boolean isNearlyFull() {
        return totalBytes > 0 && usableBytes < capacityBytes() / 10;
    }

    public String describeFree() {
        return (usableBytes >> 20) + " of " + (capacityBytes() >> 20) + " MiB free";
    }

    public boolean isKnown() {
        return totalBytes >= 0;
    }
}
