package dev.odradek.log.index;

/// An aborted transaction, as reported to `read_committed` consumers.
///
/// @param producerId the producer of the transaction
/// @param firstOffset the offset of its first record
/// @param lastOffset the offset of its abort marker
/// @param lastStableOffset the last stable offset right after the abort
public record AbortedTransaction(
        long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
