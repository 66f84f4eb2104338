package dev.odradek.sim;

/// The space of one file system of a [SimDisk]. Not thread-safe.
public final class SimVolume {
    private long capacityBytes = Long.MAX_VALUE;
    private long fileBytes;
    private long foreignBytes;
    private boolean isBroken;
    private boolean hasOverflowed;

    SimVolume() {}

    public long capacityBytes() {
        return capacityBytes;
    }

    /// Limits the used space. A write that does not fit is partial and fails.
    public void capacityBytes(long bytes) {
        capacityBytes = bytes;
        hasOverflowed = false;
    }

    /// Whether a write has not fitted since the capacity was set.
    public boolean hasOverflowed() {
        return hasOverflowed;
    }

    /// Returns the size of all files, including those of other programs.
    public long usedBytes() {
        return fileBytes + foreignBytes;
    }

    public long freeBytes() {
        return Math.max(0, capacityBytes - usedBytes());
    }

    /// Takes up space with files of another program, which the node cannot see or delete.
    public void addForeignBytes(long bytes) {
        foreignBytes += bytes;
    }

    /// Makes all later calls fail, except for metadata lookups. A restart does not repair this.
    public void breakDown() {
        isBroken = true;
    }

    /// Lets a broken volume work again, with its data.
    public void repair() {
        isBroken = false;
    }

    public boolean isBroken() {
        return isBroken;
    }

    /// Allocates space, or frees it if `bytes` is negative.
    ///
    /// @return the number of bytes allocated
    long allocate(long bytes) {
        long taken = Math.min(bytes, freeBytes());
        fileBytes += taken;
        hasOverflowed |= taken < bytes;
        return taken;
    }

    /// Accounts for a change of file sizes that a power cut has caused, regardless of the capacity.
    void resize(long bytes) {
        fileBytes += bytes;
    }

    void forgetFiles() {
        fileBytes = 0;
    }
}
