package dev.odradek.log.producer;

/// A transaction that has been ended by a marker.
///
/// @param firstOffset the offset of its first record
/// @param lastOffset the offset of its marker
public record CompletedTransaction(
        long producerId, long firstOffset, long lastOffset, boolean aborted) {}
