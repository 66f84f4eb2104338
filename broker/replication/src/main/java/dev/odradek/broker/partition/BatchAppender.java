package dev.odradek.broker.partition;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.MessageConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.record.BatchValidator;
import dev.odradek.wire.record.ValidationOutcome;
import dev.odradek.wire.record.ValidationOutcome.RecordError;
import dev.odradek.wire.record.ValidationRules;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends batches from producers: validates each batch without holding a lock, then appends it to
/// the partition, whose log assigns the offsets and any log append time.
public final class BatchAppender {
    private static final Logger log = LoggerFactory.getLogger(BatchAppender.class);

    private final Clock clock;
    private final BooleanSupplier recordsChecked;

    /// One validator per thread is sufficient, because a validator is used only for the duration of
    /// one call.
    private final ThreadLocal<BatchValidator> validators;

    private final RateLimitedLog unavailableCodecs = RateLimitedLog.once(log);

    /// The outcome of an append.
    public sealed interface Result {}

    /// The batch is in the log, from this attempt or an earlier one.
    ///
    /// @param logAppendTimeMs -1 if the topic uses the producer's timestamps
    public record Appended(
            long baseOffset, long lastOffset, long logAppendTimeMs, long logStartOffset)
            implements Result {}

    /// The batch was rejected.
    public record Rejected(
            ErrorCode error, @Nullable String message, List<RecordError> recordErrors)
            implements Result {}

    /// @param allocator allocates the buffers of recompressed batches
    /// @param recordsChecked whether individual records are currently validated, or only batch
    ///   headers
    public BatchAppender(Clock clock, ByteBufAllocator allocator, BooleanSupplier recordsChecked) {
        this.clock = clock;
        this.recordsChecked = recordsChecked;
        this.validators = ThreadLocal.withInitial(() -> new BatchValidator(allocator));
    }

    /// @param records the producer's records for the partition, modified in place; null if it sent
    ///   none
    /// @param acksAll whether the request has acks=all
    /// @param zstdAllowed whether the request version supports zstd
    /// @param guard from [Partition#startVerification], for the first batch of a transaction
    /// @param receivedNanos [Clock#nanoTime()] when the request arrived; accurate enough for
    ///   meters, and shared by all partitions of the request
    /// @param onValidated receives the nanoseconds that the validation took
    public Result append(
            Partition partition,
            @Nullable ByteBuf records,
            boolean acksAll,
            boolean zstdAllowed,
            VerificationGuard guard,
            long receivedNanos,
            LongConsumer onValidated) {
        int sizeBytes = records == null ? 0 : records.readableBytes();
        Result result =
                validateAndAppend(partition, records, acksAll, zstdAllowed, guard, onValidated);
        TopicMeters meters = partition.meters();
        switch (result) {
            case Appended appendedBatch ->
                    meters.recordAppend(
                            appendedBatch.lastOffset() - appendedBatch.baseOffset() + 1,
                            sizeBytes,
                            receivedNanos);
            case Rejected rejection ->
                    meters.recordRejection(rejection.error(), sizeBytes, receivedNanos);
        }
        return result;
    }

    /// Whether individual records are currently validated, or only batch headers.
    public boolean areRecordsChecked() {
        return recordsChecked.getAsBoolean();
    }

    private Result validateAndAppend(
            Partition partition,
            @Nullable ByteBuf records,
            boolean acksAll,
            boolean zstdAllowed,
            VerificationGuard guard,
            LongConsumer onValidated) {
        ValidationRules rules =
                rules(partition.log().config(), recordsChecked.getAsBoolean(), zstdAllowed);
        ValidationOutcome outcome;
        long startedNanos = clock.nanoTime();
        try {
            outcome = validators.get().validate(records, rules, clock.wallMs());
        } catch (CodecUnavailableException e) {
            String line = String.valueOf(e.getMessage());
            unavailableCodecs.error(line);
            return new Rejected(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, line, List.of());
        }
        long validatedNanos = clock.nanoTime();
        onValidated.accept(validatedNanos - startedNanos);
        return switch (outcome) {
            case ValidationOutcome.Rejected rejected -> {
                count(
                        rejected.fault(),
                        rejected.recordErrors().size(),
                        partition.meters().broker(),
                        validatedNanos);
                yield new Rejected(rejected.error(), rejected.message(), rejected.recordErrors());
            }
            case ValidationOutcome.Accepted accepted -> {
                if (accepted.rebuilt()) {
                    partition
                            .meters()
                            .broker()
                            .recordConversion(
                                    ApiKey.PRODUCE,
                                    validatedNanos - startedNanos,
                                    accepted.records().readableBytes());
                }
                try {
                    yield append(partition, accepted.records(), acksAll, guard);
                } finally {
                    if (accepted.rebuilt()) {
                        partition
                                .meters()
                                .mark(
                                        Traffic.PRODUCE_CONVERSIONS,
                                        accepted.recordCount(),
                                        validatedNanos);
                        accepted.records().release();
                    }
                }
            }
        };
    }

    /// Marks the meter for the fault of a rejected batch.
    public static void count(
            ValidationOutcome.Fault fault, int invalidRecords, BrokerMeters meters, long nowNanos) {
        switch (fault) {
            case WRONG_MAGIC -> meters.mark(Traffic.WRONG_MAGIC, 1, nowNanos);
            case WRONG_CRC -> meters.mark(Traffic.WRONG_CRC, 1, nowNanos);
            case WRONG_OFFSET_OR_SEQUENCE ->
                    meters.mark(Traffic.WRONG_OFFSET_OR_SEQUENCE, 1, nowNanos);
            case RECORDS_WITHOUT_KEY ->
                    meters.mark(Traffic.RECORDS_WITHOUT_KEY, invalidRecords, nowNanos);
            case OTHER -> {}
        }
    }

    private static Result append(
            Partition partition, ByteBuf batch, boolean acksAll, VerificationGuard guard) {
        return switch (partition.append(
                batch, AppendOrigin.CLIENT, acksAll, Partition.ANY_EPOCH, guard, 0)) {
            case AppendOutcome.Appended appended ->
                    new Appended(
                            appended.baseOffset(),
                            appended.lastOffset(),
                            appended.logAppendTimeMs(),
                            appended.logStartOffset());
            case AppendOutcome.Duplicate duplicate ->
                    new Appended(
                            duplicate.baseOffset(),
                            duplicate.lastOffset(),
                            duplicate.timestampMs(),
                            duplicate.logStartOffset());
            case AppendOutcome.Rejected rejected ->
                    new Rejected(rejected.error(), rejected.detail(), List.of());
        };
    }

    /// Returns the requirements of a topic for produced batches.
    public static ValidationRules rules(
            LogConfig config, boolean recordsChecked, boolean zstdAllowed) {
        MessageConfig messages = config.messages();
        return new ValidationRules(
                messages.bytesMax(),
                messages.timestampType(),
                messages.timestampBeforeMaxMs(),
                messages.timestampAfterMaxMs(),
                config.compaction().enabled(),
                messages.codec(),
                ValidationRules.decompressedBytesMax(messages.bytesMax()),
                messages.recordBytesMax(),
                recordsChecked,
                zstdAllowed);
    }
}
