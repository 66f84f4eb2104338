package dev.odradek.base.disk;

/// The identity and modification time of the file at a path. Any write to a file, or change to a
/// directory's entries, changes the stamp.
///
/// @param inode the inode number; a replacement file has a different one as long as the original
///   exists
/// @param modifiedNs the time of the last change, in nanoseconds since the epoch
/// @param sizeBytes the size of a file; for a directory, the value that the file system reports
public record FileStamp(long inode, long modifiedNs, long sizeBytes) {}
