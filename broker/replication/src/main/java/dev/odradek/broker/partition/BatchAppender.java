package dev.odradek.broker.partition;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.time.Clock;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.MessageConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends what producers send: validates each batch, outside of any lock, and has the partition
/// append it.
public final class BatchAppender {
    private static final Logger log = LoggerFactory.getLogger(BatchAppender.class);

    private final Clock clock;
    private final BooleanSupplier recordsChecked;

    /// A validator is used from the start to the end of one call, so a thread's own is never in two
    /// hands.
    private final ThreadLocal<BatchValidator> validators;

    /// Of batches that were written anew: how long that took, and how much memory.
    private final Histogram conversionMs;

    private final Histogram conversionBytes;

    private final RateLimitedLog unavailableCodecs = RateLimitedLog.once(log);

    /// What became of a batch.
    public sealed interface Result {}

    /// It is in the log, now or from an earlier try.
    ///
    /// @param logAppendTimeMs -1 where the producer's timestamps count
    public record Appended(
            long baseOffset, long lastOffset, long logAppendTimeMs, long logStartOffset)
            implements Result {}

    /// It is not.
    public record Refused(ErrorCode error, @Nullable String message, List<RecordError> recordErrors)
            implements Result {}

    /// @param allocator for batches that are compressed anew
    /// @param recordsChecked whether records are looked at now, or only the header of each batch
    public BatchAppender(Clock clock, ByteBufAllocator allocator, BooleanSupplier recordsChecked) {
        this.clock = clock;
        this.recordsChecked = recordsChecked;
        this.conversionMs = Histogram.striped(clock, 1);
        this.conversionBytes = Histogram.striped(clock, 1);
        this.validators = ThreadLocal.withInitial(() -> new BatchValidator(allocator));
    }

    /// @param records what the producer sent for the partition; changed in place; null when it sent
    ///   nothing
    /// @param acksAll whether all in-sync replicas must have it
    /// @param zstdAllowed whether the request's version knows zstd
    /// @param guard from [Partition#startVerification], for the first batch of a transaction
    /// @param receivedNanos when the request came, by [Clock#nanoTime()]: close enough for meters,
    ///   and known for all its partitions
    public Result append(
            Partition partition,
            @Nullable ByteBuf records,
            boolean acksAll,
            boolean zstdAllowed,
            VerificationGuard guard,
            long receivedNanos) {
        int sizeBytes = records == null ? 0 : records.readableBytes();
        Result result = check(partition, records, acksAll, zstdAllowed, guard);
        TopicMeters meters = partition.meters();
        switch (result) {
            case Appended taken ->
                    meters.taken(
                            taken.lastOffset() - taken.baseOffset() + 1, sizeBytes, receivedNanos);
            case Refused refused -> meters.refused(refused.error(), sizeBytes, receivedNanos);
        }
        return result;
    }

    private Result check(
            Partition partition,
            @Nullable ByteBuf records,
            boolean acksAll,
            boolean zstdAllowed,
            VerificationGuard guard) {
        ValidationRules rules = rules(partition.log().config(), zstdAllowed);
        ValidationOutcome outcome;
        long startedMs = clock.wallMs();
        try {
            outcome = validators.get().validate(records, rules, startedMs);
        } catch (CodecUnavailableException e) {
            String line = String.valueOf(e.getMessage());
            unavailableCodecs.error(line);
            return new Refused(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, line, List.of());
        }
        return switch (outcome) {
            case ValidationOutcome.Rejected rejected -> {
                count(rejected, partition.meters().broker());
                yield new Refused(rejected.error(), rejected.message(), rejected.recordErrors());
            }
            case ValidationOutcome.Accepted accepted -> {
                if (accepted.rebuilt()) {
                    conversionMs.record(clock.wallMs() - startedMs);
                    conversionBytes.record(accepted.records().readableBytes());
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
                                        clock.nanoTime());
                        accepted.records().release();
                    }
                }
            }
        };
    }

    /// How many milliseconds each batch took that had to be written anew, for its topic wants
    /// another codec.
    public Histogram conversionMs() {
        return conversionMs;
    }

    /// How many bytes each of them took.
    public Histogram conversionBytes() {
        return conversionBytes;
    }

    /// For those who never need any.
    public Histogram noConversions() {
        return new Histogram(clock, 1);
    }

    private void count(ValidationOutcome.Rejected rejected, BrokerMeters meters) {
        long nowNanos = clock.nanoTime();
        switch (rejected.fault()) {
            case WRONG_CRC -> meters.mark(Traffic.WRONG_CRC, 1, nowNanos);
            case WRONG_OFFSET_OR_SEQUENCE ->
                    meters.mark(Traffic.WRONG_OFFSET_OR_SEQUENCE, 1, nowNanos);
            case RECORDS_WITHOUT_KEY ->
                    meters.mark(
                            Traffic.RECORDS_WITHOUT_KEY, rejected.recordErrors().size(), nowNanos);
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
                    new Refused(rejected.error(), rejected.detail(), List.of());
        };
    }

    private ValidationRules rules(LogConfig config, boolean zstdAllowed) {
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
                recordsChecked.getAsBoolean(),
                zstdAllowed);
    }
}
