package dev.odradek.log.segment;

/// The result of a lookup by timestamp.
///
/// @param timestampMs the timestamp of the record in epoch ms, or -1 if not applicable
/// @param leaderEpoch the leader epoch of the record, or -1 if unknown
public record TimestampOffset(long timestampMs, long offset, int leaderEpoch) {}
