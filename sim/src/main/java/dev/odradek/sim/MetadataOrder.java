package dev.odradek.sim;

/// Determines which unsynced directory changes survive a power cut.
public enum MetadataOrder {
    /// Any prefix of the changes survives, as on a journaling file system (ext4, XFS), whose
    /// journal is written in order. Syncing any directory writes the whole journal.
    JOURNALLED,
    /// Any subset of the changes survives, which is all that POSIX guarantees. Syncing a directory
    /// persists only the changes to that directory.
    ANY
}
