package dev.odradek.log;

import dev.odradek.base.disk.FileLease;

/// Records that are a stretch of a file. Large stretches go from the page cache to the socket
/// without a copy, small ones are read into the response. What is not in the page cache is brought
/// in first, off the event loop.
public interface FileRecords extends ReleasableRecords {
    /// The file; open until [#release].
    FileLease lease();

    /// Where the stretch starts, in bytes from the start of the file.
    int position();
}
