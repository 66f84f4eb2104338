package dev.odradek.wire.record;

import static dev.odradek.wire.record.BatchLayout.ANY_MAGIC_BYTES;
import static dev.odradek.wire.record.BatchLayout.DELETE_HORIZON_BIT;
import static dev.odradek.wire.record.BatchLayout.HEADER_BYTES;
import static dev.odradek.wire.record.BatchLayout.LENGTH_AT;
import static dev.odradek.wire.record.BatchLayout.LOG_APPEND_TIME_BIT;
import static dev.odradek.wire.record.BatchLayout.MAGIC_AT;
import static dev.odradek.wire.record.BatchLayout.NO_PRODUCER_EPOCH;
import static dev.odradek.wire.record.BatchLayout.NO_TIMESTAMP;
import static dev.odradek.wire.record.BatchLayout.PREFIX_BYTES;
import static dev.odradek.wire.record.BatchLayout.UNUSED_BITS;

import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.ValidationOutcome.Accepted;
import dev.odradek.wire.record.ValidationOutcome.Fault;
import dev.odradek.wire.record.ValidationOutcome.RecordError;
import dev.odradek.wire.record.ValidationOutcome.Rejected;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Validates the records that a producer sent for one partition, and normalizes the batch header
/// for the log. Invalid input yields a [ValidationOutcome], never an exception.
///
/// The checks and their order match Apache Kafka's (ProduceRequest.validateRecords,
/// UnifiedLog.analyzeAndValidateRecords, LogValidator at 4.3.1). They differ only in the following
/// cases, which Kafka either accepts or fails with UNKNOWN_SERVER_ERROR:
///
/// - no records, bytes after the batch, unknown attribute bits, offsets within the batch that do
///   not increase by one (consumers would lose records), a producer ID without an epoch, the
///   [#RESERVED_PRODUCER_ID], nulls with a size other than -1, compressed records that cannot be
///   decompressed: INVALID_RECORD
/// - an unknown compression type: UNSUPPORTED_COMPRESSION_TYPE
/// - records that decompress to more than the [ValidationRules] allow: MESSAGE_TOO_LARGE
/// - wrong log append time or delete horizon bits, or a wrong max timestamp: corrected, and the CRC
///   is recomputed
///
/// Records are iterated without allocating an object for each, and an instance is reused across
/// batches. Not thread-safe: only one caller may use an instance at a time.
public final class BatchValidator {
    /// Names an entry that a log adds to its own producer state. No cluster issues this ID.
    public static final long RESERVED_PRODUCER_ID = CopyWrite.PRODUCER_ID_MIN - 1;

    /// The maximum number of record errors reported for one batch, as in Kafka 4.4.1. An error is
    /// far larger than a compressed record, and a request may have a batch for each partition.
    private static final int RECORD_ERRORS_MAX = 3;

    private final RecordBatchView batch = new RecordBatchView();
    private final RecordCursor cursor = new RecordCursor(0);
    private final ByteBufAllocator allocator;

    // Results of the most recent pass over the records.
    private long maxTimestamp;
    private int maxTimestampOffsetDelta;
    private boolean hasInvalidTimestamp;
    private List<RecordError> recordErrors = List.of();

    /// @param allocator allocates the buffers for batches that must be recompressed
    public BatchValidator(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /// Whether the header of the first batch has the transactional flag, for decisions that precede
    /// validation. False if the bytes are not a batch.
    ///
    /// @param records the records as readable bytes; may be null
    public static boolean hasTransactionalFlag(@Nullable ByteBuf records) {
        return hasAttribute(records, BatchLayout.TRANSACTIONAL_BIT);
    }

    /// Like [#hasTransactionalFlag], for compression.
    public static boolean hasCompressionFlag(@Nullable ByteBuf records) {
        return hasAttribute(records, BatchLayout.COMPRESSION_MASK);
    }

    private static boolean hasAttribute(@Nullable ByteBuf records, int mask) {
        if (records == null || records.readableBytes() < HEADER_BYTES) {
            return false;
        }
        int at = records.readerIndex();
        int attributes = records.getShort(at + BatchLayout.ATTRIBUTES_AT);
        return records.getByte(at + MAGIC_AT) == BatchLayout.MAGIC && (attributes & mask) != 0;
    }

    /// Validates the records for one partition, and corrects the batch header in place.
    ///
    /// @param records a buffer whose readable bytes should be one batch; it is not retained, and
    ///   its indexes are not moved; may be null
    /// @param nowMs the current time in epoch ms, used to validate timestamps, and as the log
    ///   append time until the log assigns the final one
    /// @throws dev.odradek.wire.compress.CodecUnavailableException if a required codec is
    ///   unavailable on this node
    public ValidationOutcome validate(
            @Nullable ByteBuf records, ValidationRules rules, long nowMs) {
        try {
            if (records == null || !records.isReadable()) {
                return invalid("the request contains no record batch");
            }
            Rejected rejection = checkFrame(records);
            if (rejection == null) {
                batch.set(records, records.readerIndex());
                rejection = checkHeader(rules);
            }
            return rejection != null ? rejection : checkRecords(records, rules, nowMs);
        } catch (MalformedBatchException | MalformedCompressionException e) {
            return invalid("the records are malformed: " + e.getMessage());
        } catch (OversizedRecordException e) {
            return rejected(ErrorCode.INVALID_RECORD, e.getMessage());
        } catch (DecompressionLimitException e) {
            return rejected(ErrorCode.MESSAGE_TOO_LARGE, e.getMessage());
        } finally {
            cursor.close();
        }
    }

    /// Checks that the bytes are exactly one batch of magic 2.
    private static @Nullable Rejected checkFrame(ByteBuf records) {
        int at = records.readerIndex();
        int available = records.readableBytes();
        if (available < PREFIX_BYTES) {
            return invalid(available + " bytes are too few for a record batch");
        }
        int length = records.getInt(at + LENGTH_AT);
        if (length < BatchLayout.V0_BYTES_MIN - PREFIX_BYTES) {
            return corrupt("invalid batch length " + length);
        }
        if (available < ANY_MAGIC_BYTES) {
            return invalid(available + " bytes are too few for a record batch");
        }
        byte magic = records.getByte(at + MAGIC_AT);
        if (magic < 0 || magic > BatchLayout.MAGIC) {
            return corrupt("unknown magic " + magic);
        }
        if (length > available - PREFIX_BYTES) {
            return invalid("batch length " + length + " exceeds the available bytes");
        }
        if (magic != BatchLayout.MAGIC) {
            return invalid(
                    "batches with magic " + magic + " are not supported; only magic 2 is accepted");
        }
        if (length < HEADER_BYTES - PREFIX_BYTES) {
            return corrupt("batch length " + length + " is smaller than the batch header");
        }
        if (length < available - PREFIX_BYTES) {
            return invalid(
                    "exactly one batch is allowed, but "
                            + (available - PREFIX_BYTES - length)
                            + " bytes follow the first");
        }
        return null;
    }

    private @Nullable Rejected checkHeader(ValidationRules rules) {
        int compressionId = batch.compressionId();
        if (compressionId == Compression.ZSTD.id() && !rules.zstdAllowed()) {
            return rejected(
                    ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                    "zstd requires Produce request version 7 or later");
        }
        if (batch.baseOffset() != 0) {
            return invalid("the base offset must be 0, but is " + batch.baseOffset());
        }
        if (batch.sizeBytes() > rules.batchBytesMax()) {
            return tooLarge(batch.sizeBytes(), rules);
        }
        if (!batch.isCrcValid()) {
            return new Rejected(
                    ErrorCode.CORRUPT_MESSAGE,
                    "the batch is corrupt: CRC mismatch",
                    List.of(),
                    Fault.WRONG_CRC);
        }
        if (Compression.of(compressionId) == null) {
            return rejected(
                    ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                    "unknown compression type " + compressionId);
        }
        return checkCounts();
    }

    private @Nullable Rejected checkCounts() {
        int count = batch.recordCount();
        int lastOffsetDelta = batch.lastOffsetDelta();
        if (lastOffsetDelta < 0 || count <= 0 || count - 1 != lastOffsetDelta) {
            return invalidOffsetOrSequence(
                    "record count "
                            + count
                            + " does not match last offset delta "
                            + lastOffsetDelta);
        }
        if (batch.isControl()) {
            return invalidOffsetOrSequence("clients may not write control batches");
        }
        if (batch.hasProducerId() && batch.baseSequence() < 0) {
            return invalidOffsetOrSequence(
                    "the batch from producer " + batch.producerId() + " has no sequence number");
        }
        if (batch.hasProducerId() && batch.producerEpoch() <= NO_PRODUCER_EPOCH) {
            return invalid(
                    "the batch from producer " + batch.producerId() + " has no producer epoch");
        }
        if (batch.producerId() == RESERVED_PRODUCER_ID) {
            return invalid(
                    "producer ID "
                            + RESERVED_PRODUCER_ID
                            + " is reserved; request one with InitProducerId");
        }
        if ((batch.attributes() & UNUSED_BITS) != 0) {
            return invalid("unknown attributes 0x" + Integer.toHexString(batch.attributes()));
        }
        return null;
    }

    private ValidationOutcome checkRecords(ByteBuf records, ValidationRules rules, long nowMs) {
        boolean logAppendTime = rules.timestampType() == TimestampType.LOG_APPEND_TIME;
        if (batch.isLogAppendTime() && logAppendTime) {
            // Kafka reports this error once per record. It applies equally to all records, so it is
            // reported here once for the batch.
            return rejected(
                    ErrorCode.INVALID_TIMESTAMP,
                    "a producer may not set the timestamp type to LogAppendTime");
        }
        Codec target = rules.targetCodec();
        boolean rebuilds = target != null && target.compression() != batch.compression();
        if (rebuilds || needsRecords(rules)) {
            if (scanRecords(rules, nowMs) instanceof Rejected rejection) {
                return rejection;
            }
        } else {
            maxTimestamp = batch.maxTimestamp();
            maxTimestampOffsetDelta = 0;
            if (!logAppendTime
                    && (isOutOfBounds(batch.baseTimestamp(), rules, nowMs)
                            || isOutOfBounds(maxTimestamp, rules, nowMs))) {
                return rejected(
                        ErrorCode.INVALID_TIMESTAMP,
                        "timestamps from %d to %d are out of range; %s"
                                .formatted(
                                        batch.baseTimestamp(),
                                        maxTimestamp,
                                        TimestampRange.accepted(rules, nowMs).hint()));
            }
        }
        if (logAppendTime) {
            maxTimestamp = nowMs;
            maxTimestampOffsetDelta = 0;
        }
        if (target != null && rebuilds) {
            return rebuild(target, rules, logAppendTime, nowMs);
        }
        fixHeader(logAppendTime);
        return accepted(records, false, batch.sizeBytes());
    }

    /// Whether the individual records must be read, because the batch header is not enough. That is
    /// the case if the rules require checking every record, if the topic is compacted and so
    /// requires keys, if the header lacks the max timestamp that the time index needs, or if the
    /// batch is compressed and a limit on the record size applies.
    private boolean needsRecords(ValidationRules rules) {
        return rules.recordsChecked()
                || rules.compacted()
                || batch.maxTimestamp() == NO_TIMESTAMP
                || (batch.isCompressed() && rules.recordBytesMax() < RecordCursor.RECORD_BYTES_MAX);
    }

    private void fixHeader(boolean logAppendTime) {
        int attributes = batch.attributes() & ~(LOG_APPEND_TIME_BIT | DELETE_HORIZON_BIT);
        if (logAppendTime) {
            attributes |= LOG_APPEND_TIME_BIT;
        }
        batch.attributes(attributes);
        batch.maxTimestamp(maxTimestamp);
    }

    private @Nullable Rejected scanRecords(ValidationRules rules, long nowMs) {
        maxTimestamp = NO_TIMESTAMP;
        maxTimestampOffsetDelta = 0;
        hasInvalidTimestamp = false;
        recordErrors = List.of();
        boolean createTime = rules.timestampType() == TimestampType.CREATE_TIME;
        long baseTimestamp = batch.baseTimestamp();
        cursor.openSkipping(batch, rules);
        for (int index = 0; cursor.next(); index++) {
            if (cursor.offsetDelta() != index) {
                return wrongOffsetDelta(index);
            }
            if (cursor.hasInvalidNullSize()) {
                throw new MalformedBatchException(
                        cursor.position(),
                        "record " + index + " encodes a null with a size below -1");
            }
            long timestamp = baseTimestamp + cursor.timestampDelta();
            if (rules.compacted() && !cursor.hasKey()) {
                if (hasRoomForError()) {
                    addRecordError(index, "a record for a compacted topic must have a key");
                }
            } else if (createTime && isOutOfBounds(timestamp, rules, nowMs)) {
                hasInvalidTimestamp = true;
                if (hasRoomForError()) {
                    String hint = TimestampRange.accepted(rules, nowMs).hint();
                    addRecordError(index, "timestamp " + timestamp + " is out of range; " + hint);
                }
            }
            if (timestamp > maxTimestamp) {
                maxTimestamp = timestamp;
                maxTimestampOffsetDelta = index;
            }
        }
        return recordErrors.isEmpty() ? null : recordsRejected();
    }

    private Rejected wrongOffsetDelta(int index) {
        String message =
                "record %d has offset delta %d; the offsets in a batch must be consecutive"
                        .formatted(index, cursor.offsetDelta());
        return new Rejected(
                ErrorCode.INVALID_RECORD,
                message,
                List.of(new RecordError(index, message)),
                Fault.WRONG_OFFSET_OR_SEQUENCE);
    }

    // The arithmetic overflows as Kafka's does, so that extreme timestamps get the same result.
    private static boolean isOutOfBounds(long timestamp, ValidationRules rules, long nowMs) {
        if (timestamp == NO_TIMESTAMP) {
            return false;
        }
        long ageMs = nowMs - timestamp;
        return ageMs > rules.timestampBeforeMaxMs() || -ageMs > rules.timestampAfterMaxMs();
    }

    private boolean hasRoomForError() {
        return recordErrors.size() < RECORD_ERRORS_MAX;
    }

    private void addRecordError(int index, String message) {
        if (recordErrors.isEmpty()) {
            recordErrors = new ArrayList<>();
        }
        recordErrors.add(new RecordError(index, message));
    }

    private Rejected recordsRejected() {
        List<RecordError> errors = recordErrors;
        recordErrors = List.of();
        return hasInvalidTimestamp
                ? new Rejected(
                        ErrorCode.INVALID_TIMESTAMP,
                        "one or more records have a timestamp that is out of range",
                        errors,
                        Fault.OTHER)
                : new Rejected(
                        ErrorCode.INVALID_RECORD,
                        errors.getFirst().message(),
                        errors,
                        Fault.RECORDS_WITHOUT_KEY);
    }

    private ValidationOutcome rebuild(
            Codec target, ValidationRules rules, boolean logAppendTime, long nowMs) {
        ByteBuf rebuilt = allocator.buffer(batch.sizeBytes());
        boolean kept = false;
        try (RecordBatchBuilder builder = new RecordBatchBuilder(rebuilt, target)) {
            builder.producer(batch.producerId(), batch.producerEpoch(), batch.baseSequence())
                    .transactional(batch.isTransactional());
            if (logAppendTime) {
                builder.logAppendTime(nowMs);
            }
            long baseTimestamp = batch.baseTimestamp();
            cursor.open(batch, rules);
            while (cursor.next()) {
                long timestamp = logAppendTime ? nowMs : baseTimestamp + cursor.timestampDelta();
                builder.append(cursor, cursor.offset(), timestamp);
            }
            int sizeBytes = builder.finish();
            if (sizeBytes > rules.batchBytesMax()) {
                return tooLarge(sizeBytes, rules);
            }
            kept = true;
            return accepted(rebuilt, true, sizeBytes);
        } finally {
            if (!kept) {
                rebuilt.release();
            }
        }
    }

    private Accepted accepted(ByteBuf records, boolean rebuilt, int sizeBytes) {
        return new Accepted(
                records,
                rebuilt,
                batch.recordCount(),
                sizeBytes,
                maxTimestamp,
                maxTimestampOffsetDelta);
    }

    private static Rejected tooLarge(int sizeBytes, ValidationRules rules) {
        return rejected(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the batch size of "
                        + sizeBytes
                        + " bytes exceeds the maximum of "
                        + rules.batchBytesMax());
    }

    private static Rejected invalid(String message) {
        return rejected(ErrorCode.INVALID_RECORD, message);
    }

    private static Rejected invalidOffsetOrSequence(String message) {
        return new Rejected(
                ErrorCode.INVALID_RECORD, message, List.of(), Fault.WRONG_OFFSET_OR_SEQUENCE);
    }

    private static Rejected corrupt(String message) {
        return rejected(ErrorCode.CORRUPT_MESSAGE, message);
    }

    private static Rejected rejected(ErrorCode error, @Nullable String message) {
        return new Rejected(error, String.valueOf(message), List.of(), Fault.OTHER);
    }
}
