package dev.odradek.wire.record;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A record read from a batch of magic 0 or 1. Key and value are slices that are not retained.
///
/// @param offset the absolute offset
/// @param timestampMs epoch ms; -1 if the record has no timestamp, as is always the case in magic 0
public record LegacyRecord(
        long offset, long timestampMs, @Nullable ByteBuf key, @Nullable ByteBuf value) {}
