package dev.odradek.wire.record;

import dev.odradek.wire.compress.Codec;
import org.jspecify.annotations.Nullable;

/// The requirements of a topic for produced batches; see [BatchValidator].
///
/// @param batchBytesMax the maximum batch size (`max.message.bytes`)
/// @param timestampType the source of record timestamps
/// @param timestampBeforeMaxMs how far a record's timestamp may be in the past
///   (`message.timestamp.before.max.ms`)
/// @param timestampAfterMaxMs how far a record's timestamp may be in the future
///   (`message.timestamp.after.max.ms`)
/// @param compacted whether records without a key are rejected
/// @param targetCodec the codec for the batch in the log; null keeps the producer's codec
/// @param decompressedBytesMax the maximum decompressed size of the records of one batch
/// @param recordBytesMax the maximum size of a record in a compressed batch
///   (`max.decompressed.message.bytes`)
/// @param recordsChecked whether the records are validated, or only the header and its CRC. If
///   false, the validator assumes that the records have valid offsets and timestamps and can be
///   decompressed. Records are still validated when the header is not enough: in a compacted topic,
///   when the codec changes, when `recordBytesMax` limits a compressed batch, or when the max
///   timestamp is missing
/// @param zstdAllowed false for Produce requests below version 7
public record ValidationRules(
        int batchBytesMax,
        TimestampType timestampType,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        boolean compacted,
        @Nullable Codec targetCodec,
        long decompressedBytesMax,
        int recordBytesMax,
        boolean recordsChecked,
        boolean zstdAllowed) {
    private static final long DECOMPRESSED_BYTES_MIN = 64L * 1024 * 1024;
    private static final int DECOMPRESSED_FACTOR = 16;

    /// Returns the default limit on the decompressed size of a batch: 16 times the maximum batch
    /// size, and at least 64 MiB.
    public static long decompressedBytesMax(int batchBytesMax) {
        return Math.max(DECOMPRESSED_BYTES_MIN, (long) DECOMPRESSED_FACTOR * batchBytesMax);
    }
}
