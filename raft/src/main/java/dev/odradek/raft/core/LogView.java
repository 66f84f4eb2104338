package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

/// A read-only, non-blocking view of the current offsets, epochs and snapshots of the metadata log,
/// without its records.
public interface LogView {
    /// Returns the log start offset.
    long startOffset();

    /// Returns the log end offset and the epoch of the last record. If no records follow the latest
    /// snapshot, the epoch is the snapshot's; without records or snapshots it is 0.
    OffsetAndEpoch end();

    /// Returns the largest epoch up to `epoch` that has records, and its end offset. If that
    /// epoch's records have been deleted, returns the epoch of the snapshot at the log start.
    OffsetAndEpoch endOfEpoch(int epoch);

    @Nullable OffsetAndEpoch earliestSnapshot();

    @Nullable OffsetAndEpoch latestSnapshot();

    /// Whether the log has lost records that this replica may have acknowledged, and has not caught
    /// up with a leader's log since. See [Effect.MarkComplete].
    boolean isIncomplete();
}
