package dev.odradek.wire.record;

import org.jspecify.annotations.Nullable;

/// A header of a record to be written. The value is not copied, and must not be modified until the
/// record is appended.
@SuppressWarnings("ArrayRecordComponent") // only carries data to the builder and is never compared
public record RecordHeader(String key, byte @Nullable [] value) {}
