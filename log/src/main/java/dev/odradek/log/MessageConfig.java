package dev.odradek.log;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordCursor;
import dev.odradek.wire.record.TimestampType;
import org.jspecify.annotations.Nullable;

/// The limits on produced records, and how the broker stamps and compresses them.
///
/// @param bytesMax `max.message.bytes`
/// @param recordBytesMax `max.decompressed.message.bytes`
/// @param timestampType `message.timestamp.type`
/// @param timestampBeforeMaxMs `message.timestamp.before.max.ms`
/// @param timestampAfterMaxMs `message.timestamp.after.max.ms`
/// @param codec the codec for recompression, from `compression.type` and its level, or null to keep
///   the producer's compression
public record MessageConfig(
        int bytesMax,
        int recordBytesMax,
        TimestampType timestampType,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        @Nullable Codec codec) {
    /// Kafka's defaults.
    public static final MessageConfig DEFAULTS =
            new MessageConfig(
                    1024 * 1024 + 12,
                    RecordCursor.RECORD_BYTES_MAX,
                    TimestampType.CREATE_TIME,
                    Long.MAX_VALUE,
                    60L * 60 * 1000,
                    null);
}
