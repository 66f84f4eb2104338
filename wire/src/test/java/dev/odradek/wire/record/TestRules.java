package dev.odradek.wire.record;

import dev.odradek.wire.compress.Codec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Creates [ValidationRules], and copies of them with different values.
public final class TestRules {
    private TestRules() {}

    /// Returns the rules for a topic with default settings.
    public static ValidationRules standard(int batchBytesMax) {
        return new ValidationRules(
                batchBytesMax,
                TimestampType.CREATE_TIME,
                Long.MAX_VALUE,
                Duration.ofHours(1).toMillis(),
                false,
                null,
                ValidationRules.decompressedBytesMax(batchBytesMax),
                RecordCursor.RECORD_BYTES_MAX,
                true,
                true);
    }

    public static ValidationRules withTimestampType(ValidationRules rules, TimestampType type) {
        return new ValidationRules(
                rules.batchBytesMax(),
                type,
                rules.timestampBeforeMaxMs(),
                rules.timestampAfterMaxMs(),
                rules.compacted(),
                rules.targetCodec(),
                rules.decompressedBytesMax(),
                rules.recordBytesMax(),
                rules.recordsChecked(),
                rules.zstdAllowed());
    }

    public static ValidationRules withTimestampBounds(
            ValidationRules rules, long beforeMaxMs, long afterMaxMs) {
        return new ValidationRules(
                rules.batchBytesMax(),
                rules.timestampType(),
                beforeMaxMs,
                afterMaxMs,
                rules.compacted(),
                rules.targetCodec(),
                rules.decompressedBytesMax(),
                rules.recordBytesMax(),
                rules.recordsChecked(),
                rules.zstdAllowed());
    }

    public static ValidationRules withCompacted(ValidationRules rules, boolean keysNeeded) {
        return new ValidationRules(
                rules.batchBytesMax(),
                rules.timestampType(),
                rules.timestampBeforeMaxMs(),
                rules.timestampAfterMaxMs(),
                keysNeeded,
                rules.targetCodec(),
                rules.decompressedBytesMax(),
                rules.recordBytesMax(),
                rules.recordsChecked(),
                rules.zstdAllowed());
    }

    public static ValidationRules withTargetCodec(ValidationRules rules, @Nullable Codec codec) {
        return new ValidationRules(
                rules.batchBytesMax(),
                rules.timestampType(),
                rules.timestampBeforeMaxMs(),
                rules.timestampAfterMaxMs(),
                rules.compacted(),
                codec,
                rules.decompressedBytesMax(),
                rules.recordBytesMax(),
                rules.recordsChecked(),
                rules.zstdAllowed());
    }

    public static ValidationRules withDecompressedBytesMax(ValidationRules rules, long bytesMax) {
        return new ValidationRules(
                rules.batchBytesMax(),
                rules.timestampType(),
                rules.timestampBeforeMaxMs(),
                rules.timestampAfterMaxMs(),
                rules.compacted(),
                rules.targetCodec(),
                bytesMax,
                rules.recordBytesMax(),
                rules.recordsChecked(),
                rules.zstdAllowed());
    }

    public static ValidationRules withRecordBytesMax(ValidationRules rules, int bytesMax) {
        return new ValidationRules(
                rules.batchBytesMax(),
                rules.timestampType(),
                rules.timestampBeforeMaxMs(),
                rules.timestampAfterMaxMs(),
                rules.compacted(),
                rules.targetCodec(),
                rules.decompressedBytesMax(),
                bytesMax,
                rules.recordsChecked(),
                rules.zstdAllowed());
    }

    public static ValidationRules withRecordsChecked(ValidationRules rules, boolean checked) {
        return new ValidationRules(
                rules.batchBytesMax(),
                rules.timestampType(),
                rules.timestampBeforeMaxMs(),
                rules.timestampAfterMaxMs(),
                rules.compacted(),
                rules.targetCodec(),
                rules.decompressedBytesMax(),
                rules.recordBytesMax(),
                checked,
                rules.zstdAllowed());
    }

    public static ValidationRules withZstdAllowed(ValidationRules rules, boolean allowed) {
        return new ValidationRules(
                rules.batchBytesMax(),
                rules.timestampType(),
                rules.timestampBeforeMaxMs(),
                rules.timestampAfterMaxMs(),
                rules.compacted(),
                rules.targetCodec(),
                rules.decompressedBytesMax(),
                rules.recordBytesMax(),
                rules.recordsChecked(),
                allowed);
    }
}
