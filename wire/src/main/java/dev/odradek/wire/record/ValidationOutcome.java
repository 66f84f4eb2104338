package dev.odradek.wire.record;

import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.List;

/// The result of validating a batch with [BatchValidator].
public sealed interface ValidationOutcome {
    /// The batch may be appended once its base offset and leader epoch are set.
    ///
    /// @param records holds exactly the batch as its readable bytes: the validated buffer, or, if
    ///   `rebuilt`, a new buffer that the caller owns and must release
    /// @param rebuilt whether the batch was recompressed
    /// @param sizeBytes the size of the batch in `records`
    /// @param maxTimestamp the largest timestamp in epoch ms, or the log append time if the topic
    ///   uses it
    /// @param maxTimestampOffsetDelta the offset delta of the first record with that timestamp; 0
    ///   if the records were not read
    record Accepted(
            ByteBuf records,
            boolean rebuilt,
            int recordCount,
            int sizeBytes,
            long maxTimestamp,
            int maxTimestampOffsetDelta)
            implements ValidationOutcome {}

    /// The batch is rejected.
    ///
    /// @param message the error message for the client
    /// @param recordErrors the invalid records in order, if the error concerns individual records;
    ///   the list may be incomplete
    /// @param fault the category under which metrics count the rejection
    record Rejected(ErrorCode error, String message, List<RecordError> recordErrors, Fault fault)
            implements ValidationOutcome {
        public Rejected {
            recordErrors = List.copyOf(recordErrors);
        }
    }

    /// The category of a rejection. Each category except `OTHER` has its own metric, because it
    /// indicates a faulty client or network.
    enum Fault {
        OTHER,
        WRONG_CRC,
        /// The messages of an old client mix formats.
        WRONG_MAGIC,
        /// The offsets, record count or sequence number are inconsistent or missing.
        WRONG_OFFSET_OR_SEQUENCE,
        /// Records for a compacted topic have no key. The record errors identify them.
        RECORDS_WITHOUT_KEY
    }

    /// An invalid record.
    ///
    /// @param batchIndex the zero-based index of the record in its batch
    record RecordError(int batchIndex, String message) {}
}
