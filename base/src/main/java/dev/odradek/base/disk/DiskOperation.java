package dev.odradek.base.disk;

import java.util.Locale;

/// The kinds of file system calls that a stall report distinguishes.
public enum DiskOperation {
    OPEN,
    CLOSE,
    READ,
    WRITE,
    FLUSH,
    CREATE,
    RENAME,
    DELETE,
    STAT;

    /// Whether one call can take a long time even on a healthy device, because it may cover any
    /// amount of data. This includes CLOSE, because the last close of a deleted file frees its
    /// blocks.
    boolean mayBeLarge() {
        return this == FLUSH || this == DELETE || this == CLOSE;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
