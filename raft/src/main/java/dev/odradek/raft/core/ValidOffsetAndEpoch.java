package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;

/// The result of validating a replica's fetch position: whether it may continue there, or what it
/// must do first. Source: KIP-595 (diverging epochs), KIP-630 (snapshots), Kafka class
/// ValidOffsetAndEpoch.
public sealed interface ValidOffsetAndEpoch {
    /// The replica's log is a prefix of the leader's.
    record Valid() implements ValidOffsetAndEpoch {}

    /// The logs diverge at or before `end`.
    record Diverging(OffsetAndEpoch end) implements ValidOffsetAndEpoch {}

    /// The leader's log no longer contains the position, so the replica needs a snapshot.
    record Snapshot(OffsetAndEpoch id) implements ValidOffsetAndEpoch {}

    /// @param offset the fetch offset, at least 0
    /// @param lastEpoch the epoch of the preceding record in the replica's log, at least 0
    static ValidOffsetAndEpoch of(LogView log, long offset, int lastEpoch) {
        OffsetAndEpoch latest = log.latestSnapshot();
        if (offset == 0 && latest != null && !latest.equals(OffsetAndEpoch.ZERO)) {
            // An empty replica catches up faster from a snapshot.
            return new Snapshot(latest);
        }
        long start = log.startOffset();
        if (start == 0 && offset == 0) {
            return new Valid();
        }
        OffsetAndEpoch earliest = log.earliestSnapshot();
        if (earliest != null
                && latest != null
                && (offset < start
                        || (offset == start && lastEpoch != earliest.epoch())
                        || lastEpoch < earliest.epoch())) {
            return new Snapshot(latest);
        }
        OffsetAndEpoch end = log.endOfEpoch(lastEpoch);
        if (end.epoch() != lastEpoch || end.offset() < offset) {
            return new Diverging(end);
        }
        return new Valid();
    }
}
