package dev.odradek.raft.record;

/// A position in the log: the end offset of a log prefix, and the epoch of its last record.
/// Positions are ordered by epoch and then by offset, as Raft compares logs. Source: Kafka class
/// OffsetAndEpoch.
///
/// @param offset the end offset, at least 0
/// @param epoch the leader epoch, at least 0
public record OffsetAndEpoch(long offset, int epoch) implements Comparable<OffsetAndEpoch> {
    /// The position before the first record. As a snapshot ID, it identifies the bootstrap snapshot
    /// that formatting wrote.
    public static final OffsetAndEpoch ZERO = new OffsetAndEpoch(0, 0);

    @Override
    public int compareTo(OffsetAndEpoch other) {
        int byEpoch = Integer.compare(epoch, other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(offset, other.offset);
    }
}
