package dev.odradek.benchmarks.load;

import dev.odradek.wire.record.RecordCursor;
import dev.odradek.wire.record.TimestampType;
import dev.odradek.wire.record.ValidationRules;
import java.time.Duration;

/// The validation rules of a topic with default settings.
public final class DefaultRules {
    private DefaultRules() {}

    /// @param recordsChecked whether the records are validated, or only the batch header and its
    ///   CRC
    public static ValidationRules of(int batchBytesMax, boolean recordsChecked) {
        return new ValidationRules(
                batchBytesMax,
                TimestampType.CREATE_TIME,
                Long.MAX_VALUE,
                Duration.ofHours(1).toMillis(),
                false,
                null,
                ValidationRules.decompressedBytesMax(batchBytesMax),
                RecordCursor.RECORD_BYTES_MAX,
                recordsChecked,
                true);
    }
}
