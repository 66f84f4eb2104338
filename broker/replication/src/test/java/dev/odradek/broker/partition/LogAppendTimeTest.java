package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.LogSlice;
import dev.odradek.log.MessageConfig;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.TimestampType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A batch gets its log append time together with its offsets, however long ago it was built or
/// validated.
class LogAppendTimeTest {
    @AutoClose private final TestLogs logs = TestLogs.inMemory();
    private final Partition partition = logs.led(0);
    private final BatchAppender appender =
            new BatchAppender(logs.clock(), UnpooledByteBufAllocator.DEFAULT, () -> true);

    @BeforeEach
    void useLogAppendTime() {
        configure(TimestampType.LOG_APPEND_TIME, null);
    }

    @ParameterizedTest
    @CsvSource({"NONE,", "GZIP,", "NONE, GZIP", "GZIP, NONE"})
    void batchThatIsOvertakenAfterItsValidationGetsALaterTime(
            Compression sent, @Nullable Compression stored) throws IOException {
        configure(TimestampType.LOG_APPEND_TIME, stored == null ? null : Codec.of(stored));

        long respondedMs = produce(compressed(sent), this::overtake);

        assertThat(storedTimes()).containsExactly(2_000L, 3_000L);
        assertThat(respondedMs).isEqualTo(3_000);
    }

    /// The second partition gets the same batches in the order of their appends, one at a time.
    @Test
    void overtakenBatchesLeaveTheLogOfSequentialOnes() throws IOException {
        Partition sequential = logs.led(1);
        sequential.reconfigure(partition.log().config());
        var random = new Random(1);

        for (int i = 0; i < 50; i++) {
            produceToBoth(sequential, random);
        }

        assertThat(content(partition)).isEqualTo(content(sequential));
    }

    private void produceToBoth(Partition sequential, Random random) {
        // Some batches are duplicates, or out of sequence.
        ByteBuf sent = batch(random.nextInt(-1, 20), random.nextInt(3), "v" + random.nextInt());
        ByteBuf copy = sent.copy();
        BatchAppender.Result result =
                produce(
                        partition,
                        sent,
                        () -> {
                            logs.wallMs += random.nextInt(3);
                            if (random.nextBoolean()) {
                                produceToBoth(sequential, random);
                            }
                            logs.wallMs += random.nextInt(3);
                        });

        assertThat(result)
                .usingRecursiveComparison()
                .ignoringFields("message")
                .isEqualTo(produce(sequential, copy, () -> {}));
    }

    @Test
    void duplicateGetsTheStoredTimeOfItsOriginal() {
        produce(batch(7, 0, "a"), this::overtake);
        logs.wallMs = 4_000;

        assertThat(produce(batch(7, 0, "a"))).isEqualTo(3_000);
    }

    @Test
    void markersAndRecordsOfCoordinatorsGetTheTimeOfTheirAppend() throws IOException {
        ByteBuf marker = ControlRecords.markerBatch(7, (short) 0, 1_000, new EndTxnMarker(true, 0));
        overtake();

        partition.append(marker, AppendOrigin.COORDINATOR, true);
        partition.append(batch("a"), AppendOrigin.COORDINATOR, true);

        assertThat(storedTimes()).containsExactly(2_000L, 3_000L, 3_000L);
    }

    @ParameterizedTest
    @CsvSource({"CREATE_TIME, LOG_APPEND_TIME", "LOG_APPEND_TIME, CREATE_TIME"})
    void typeThatChangesAfterTheValidationLeavesNoEarlierTime(
            TimestampType before, TimestampType after) throws IOException {
        configure(before, null);

        produce(
                batch("a"),
                () -> {
                    configure(TimestampType.LOG_APPEND_TIME, null);
                    overtake();
                    configure(after, null);
                });

        assertThat(storedTimes()).containsExactly(2_000L, 3_000L);
    }

    @Test
    void timeInTheFutureDoesNotStickOnceTheClockIsCorrected() throws IOException {
        logs.wallMs = 9_000_000;
        produce(batch("a"));
        logs.wallMs = 2_000;

        produce(batch("b"));

        assertThat(storedTimes()).containsExactly(9_000_000L, 2_000L);
    }

    /// Appends another batch at 2,000 ms, and leaves the clock at 3,000 ms.
    private void overtake() {
        logs.wallMs = 2_000;
        produce(batch("other"));
        logs.wallMs = 3_000;
    }

    private void configure(TimestampType type, @Nullable Codec codec) {
        var messages = new MessageConfig(1_000, 1_000, type, Long.MAX_VALUE, Long.MAX_VALUE, codec);
        partition.reconfigure(partition.log().config().with(messages));
    }

    private long produce(ByteBuf batch) {
        return produce(batch, () -> {});
    }

    /// Returns the log append time of the response.
    private long produce(ByteBuf batch, Runnable afterValidation) {
        return ((BatchAppender.Appended) produce(partition, batch, afterValidation))
                .logAppendTimeMs();
    }

    private BatchAppender.Result produce(
            Partition target, ByteBuf batch, Runnable afterValidation) {
        return appender.append(
                target, batch, true, true, VerificationGuard.NONE, 0, _ -> afterValidation.run());
    }

    private static ByteBuf compressed(Compression compression) {
        ByteBuf target = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(target, Codec.of(compression))) {
            builder.append(500, (byte[]) null, new byte[100]);
            builder.finish();
        }
        return target;
    }

    private static ByteBuf content(Partition source) throws IOException {
        var slice = (LogSlice) source.log().read(0, 100_000, ReadBound.LOG_END, true);
        ByteBuf bytes = Unpooled.buffer();
        slice.readInto(bytes);
        slice.release();
        return bytes;
    }

    private List<Long> storedTimes() throws IOException {
        List<Long> times = new ArrayList<>();
        for (var scanner = new BatchScanner().over(content(partition)); scanner.next(); ) {
            assertThat(scanner.batch().isCrcValid()).isTrue();
            assertThat(scanner.batch().isLogAppendTime()).isTrue();
            times.add(scanner.batch().maxTimestamp());
        }
        return times;
    }
}
