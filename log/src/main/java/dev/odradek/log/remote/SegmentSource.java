package dev.odradek.log.remote;

import dev.odradek.base.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The files of a closed local segment, as a store reads them during a copy. Methods may block on
/// the disk.
public interface SegmentSource {
    /// Returns the open segment file, whose first [RemoteSegment#sizeBytes] bytes are copied.
    DiskFile records();

    /// Returns the content of an index, or null for an absent [IndexType#TRANSACTION].
    byte @Nullable [] index(IndexType type) throws IOException;

    /// Returns the path of the segment file, for plug-ins that open it themselves.
    Path recordsPath();

    /// Returns the path of a file with exactly the content of [#index], for plug-ins that open it
    /// themselves. Returns null if the index is absent, and for [IndexType#LEADER_EPOCH].
    @Nullable Path indexPath(IndexType type) throws IOException;
}
