package dev.odradek.broker.metrics.lag;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A place that serves one request for records at a time, and may be slow independently of others.
///
/// @param directory a log directory of this broker; null for the other kinds
/// @param leader the broker to fetch from; -1 for a log directory
/// @param isStable whether the reads start below the last stable offset. Only those can use
///   `read_committed`, which lists the aborted transactions and applies to a whole request
record ReadSource(Kind kind, @Nullable Path directory, int leader, boolean isStable) {
    enum Kind {
        DIRECTORY,
        LEADER,
        /// A leader, possibly this broker, that has to download the records.
        REMOTE_STORAGE
    }

    /// Returns the cheapest source of the record at `offset`.
    static ReadSource of(PartitionRoute route, ReadableRange range, long offset) {
        boolean isStable = offset < range.lastStable();
        if (offset < range.localStart()) {
            return new ReadSource(Kind.REMOTE_STORAGE, null, route.leader(), isStable);
        }
        return route.directory() == null
                ? new ReadSource(Kind.LEADER, null, route.leader(), isStable)
                : new ReadSource(Kind.DIRECTORY, route.directory(), -1, isStable);
    }
}
