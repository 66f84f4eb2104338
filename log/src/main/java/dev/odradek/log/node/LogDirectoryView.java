package dev.odradek.log.node;

import dev.odradek.log.DiskVolume;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A log directory, as reported by DescribeLogDirs.
///
/// @param id the ID from `meta.properties`, or null if the directory has none
/// @param failure the reason why the directory is offline, or null if it is online
/// @param isCordoned whether it is excluded from the placement of new logs
/// @param stalledMs how long it has been stalled, or 0 if it is responsive
/// @param volume the file system; unknown if the directory is offline
public record LogDirectoryView(
        Path path,
        @Nullable Uuid id,
        @Nullable String failure,
        boolean isCordoned,
        long stalledMs,
        DiskVolume volume,
        List<PartitionLog> logs,
        List<FutureLog> futures) {
    /// A future log in the directory.
    ///
    /// @param offsetLag the number of offsets by which it lags its source log, or -1 if the source
    ///   is missing
    public record FutureLog(PartitionLog log, long offsetLag) {}
}
