package dev.odradek.sim;

/// The kinds of calls that a node makes to its disk.
public enum DiskCall {
    OPEN,
    READ,
    WRITE,
    FORCE,
    TRUNCATE,
    LOOK,
    LIST,
    CREATE_DIRECTORY,
    RENAME,
    DELETE,
    SYNC_DIRECTORY,
    SYNC_FILE_SYSTEM,
    LOCK;

    /// Returns whether the call waits for data to become durable.
    boolean isFlush() {
        return this == FORCE || this == SYNC_DIRECTORY || this == SYNC_FILE_SYSTEM;
    }
}
