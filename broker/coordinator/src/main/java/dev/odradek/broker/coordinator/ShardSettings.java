package dev.odradek.broker.coordinator;

import dev.odradek.wire.compress.Codec;

/// The settings for running the shards of a coordinator.
///
/// @param compression the codec of the batches that they write
/// @param loadBufferBytes the number of bytes to read at a time while loading
/// @param commitTimeoutMs how long a client waits for its records to be committed
public record ShardSettings(Codec compression, int loadBufferBytes, long commitTimeoutMs) {}
