package dev.odradek.log.compact;

/// The last batch of an active producer.
///
/// @param lastOffset the last offset of the producer's last data batch in this epoch, or -1 if the
///   epoch is known only from a marker
/// @param epoch the producer epoch
public record LastBatch(long lastOffset, short epoch) {}
