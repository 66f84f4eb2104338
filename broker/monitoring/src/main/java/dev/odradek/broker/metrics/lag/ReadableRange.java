package dev.odradek.broker.metrics.lag;

/// The offsets of a partition that consumers can read.
///
/// @param localStart the first offset that is not only in remote storage
/// @param lastStable the first offset of the oldest open transaction, or else `end`
/// @param end the high watermark
record ReadableRange(long start, long localStart, long lastStable, long end) {}
