package dev.odradek.log;

import dev.odradek.base.disk.FileLease;
import java.io.IOException;

/// Records backed by a region of a file. Large regions go from the page cache to the socket with
/// zero copy; small ones are read into the response. Data that is not in the page cache is loaded
/// first, off the event loop.
public interface FileRecords extends ReleasableRecords {
    /// Returns the lease on the file, which stays open until [#release].
    FileLease lease();

    /// Returns the byte position of the region in the file.
    int position();

    /// Whether the log has been truncated since the read, so that the region may hold other
    /// records. Bytes of the region are valid only if this returns false **after** they were read.
    boolean isTruncated();

    /// Must be called before uncommitted records are sent with zero copy, so that the log never
    /// overwrites their pages.
    default void onZeroCopy() {}

    /// Reports that the file could not be read, so that its log directory fails as it does in any
    /// other read. Blocking.
    default void onDiskError(IOException error) {}
}
