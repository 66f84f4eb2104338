package dev.odradek.log;

/// The total and usable bytes of a file system. Both are -1 if unknown.
public record DiskSpace(long totalBytes, long usableBytes) {

    public boolean isKnown() {
        return totalBytes >= 0;
    }
}
