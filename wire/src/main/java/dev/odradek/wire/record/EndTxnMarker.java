package dev.odradek.wire.record;

/// The marker that ends a transaction in a partition's log.
///
/// @param committed false if the transaction was aborted
/// @param coordinatorEpoch the epoch of the transaction coordinator that wrote the marker (the
///   leader epoch of its transaction state partition), used to fence older coordinators
public record EndTxnMarker(boolean committed, int coordinatorEpoch) {}
