package dev.odradek.broker.metrics.lag;

import org.jspecify.annotations.Nullable;

/// The lag of a group in one partition. Each value is null if it is currently unknown.
///
/// @param endOffset the high watermark
/// @param records the distance from the committed offset to the high watermark, as Kafka's tools
///   report it
/// @param ms the age of the first record that the group has yet to read; 0 if there is none, or if
///   its timestamp is in the future
public record Lag(@Nullable Long endOffset, @Nullable Long records, @Nullable Long ms) {
    public static final Lag UNKNOWN = new Lag(null, null, null);
}
