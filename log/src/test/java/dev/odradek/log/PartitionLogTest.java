package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.node.TestNode;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Compression;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class PartitionLogTest {
    @TempDir Path path;
    private TestNode node;
    private PartitionLog log;

    @BeforeEach
    void start() {
        node = new TestNode(path);
        log = node.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private AppendOutcome append(ByteBuf records) {
        return log.appendAsLeader(records, 3, AppendOrigin.CLIENT);
    }

    @Test
    void appendedBatchesAreReadBackInOrder() throws IOException {
        assertThat(append(batch().of("a", "b"))).isEqualTo(new AppendOutcome.Appended(0, 1, -1, 0));
        assertThat(append(Batches.join(batch().of("c"), batch().of("d", "e"))))
                .isEqualTo(new AppendOutcome.Appended(2, 4, -1, 0));

        assertThat(TestNode.values(log)).containsExactly("a", "b", "c", "d", "e");
        assertThat(log.logEndOffset()).isEqualTo(5);
        assertThat(log.latestEpoch()).isEqualTo(3);
    }

    @Test
    void consumersReadOnlyBelowHighWatermark() throws IOException {
        append(batch().of("a", "b"));
        append(batch().of("c"));

        assertThat(Batches.values(TestNode.readAll(log, 0, ReadBound.HIGH_WATERMARK))).isEmpty();
        log.highWatermark(2);
        assertThat(Batches.values(TestNode.readAll(log, 0, ReadBound.HIGH_WATERMARK)))
                .containsExactly("a", "b");
        log.highWatermark(100);
        assertThat(log.highWatermark()).isEqualTo(3);
    }

    /// The log caches the positions at which reads end. After a truncation, other records may be at
    /// such a position.
    @Test
    void sequentialReadsStayCorrectAfterTruncation() throws IOException {
        append(batch().of("a", "b"));
        append(batch().of("c"));
        assertThat(readFrom(0)).containsExactly("a", "b", "c");
        append(batch().of("d"));
        append(batch().of("e", "f"));

        assertThat(readFrom(3)).containsExactly("d", "e", "f");
        assertThat(log.read(3, 1, ReadBound.LOG_END, false))
                .isInstanceOfSatisfying(LogSlice.class, PartitionLogTest::assertFirstBatchTooLarge);

        log.truncateTo(2);
        append(batch().of("a longer one"));
        append(batch().of("x"));
        assertThat(readFrom(3)).containsExactly("x");
        assertThat(readFrom(2)).containsExactly("a longer one", "x");
    }

    @Test
    void wholeBatchesEndAtTheLastBatchThatFits() throws IOException {
        var random = new Random(1);
        var offsetsByPosition = new TreeMap<Long, Long>(Map.of(0L, 0L));
        for (int i = 0; i < 100; i++) {
            append(batch().of("a", "x".repeat(random.nextInt(i % 10 == 0 ? 9_000 : 500))));
            offsetsByPosition.put(log.sizeBytes(), log.logEndOffset());
        }

        for (var from : offsetsByPosition.headMap(log.sizeBytes()).entrySet()) {
            int bytesMax = random.nextInt(10_000, 40_000);
            var until = offsetsByPosition.floorEntry(from.getKey() + bytesMax);
            LogSlice slice =
                    ((LogSlice) log.read(from.getValue(), bytesMax, ReadBound.LOG_END, true))
                            .wholeBatches();
            slice.release();

            assertThat(slice.sizeBytes()).isEqualTo(until.getKey() - from.getKey());
            assertThat(slice.nextOffset()).isEqualTo(until.getValue());
        }
    }

    private List<String> readFrom(long offset) throws IOException {
        return Batches.values(TestNode.readAll(log, offset, ReadBound.LOG_END));
    }

    @Test
    void readPastLogEndIsOutOfRange() {
        append(batch().of("a"));

        assertThat(log.read(2, 100, ReadBound.LOG_END, true))
                .isEqualTo(new LogRead.OutOfRange(0, 1));
        assertThat(((LogSlice) log.read(1, 100, ReadBound.LOG_END, true)).isEmpty()).isTrue();
    }

    @Test
    void returnsOversizedFirstBatchOnlyOnRequest() {
        append(batch().ofSize(1, 1000));

        var tooLarge = (LogSlice) log.read(0, 100, ReadBound.LOG_END, false);
        assertFirstBatchTooLarge(tooLarge);
        var complete = (LogSlice) log.read(0, 100, ReadBound.LOG_END, true);
        assertThat(complete.sizeBytes()).isGreaterThan(1000);
        complete.release();
    }

    @Test
    void allCodecsSurviveCleanAndUncleanRestartAcrossSegments() throws IOException {
        node.config =
                node.config.with(
                        node.config.segments().withSegmentBytes(2000).withIndexIntervalBytes(100));
        log.reconfigure(node.config);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Compression codec = Compression.values()[i % Compression.values().length];
            append(batch().compressed(codec).at(1000 + i).of("value " + i, "x".repeat(100)));
            expected.add("value " + i);
            expected.add("x".repeat(100));
        }
        assertThat(log.segmentCount()).isGreaterThan(5);
        assertThat(TestNode.values(log)).isEqualTo(expected);

        log = node.restart();
        assertThat(TestNode.values(log)).isEqualTo(expected);
        assertThat(log.latestEpoch()).isEqualTo(3);

        append(batch().of("one more"));
        expected.add("one more");
        log = node.killAndRestart();
        assertThat(TestNode.values(log)).isEqualTo(expected);
        assertThat(log.logEndOffset()).isEqualTo(201);
    }

    @Test
    void duplicateBatchReturnsOriginalOffsets() {
        append(batch().producer(7, 0, 0).of("a", "b"));
        append(batch().producer(7, 0, 2).of("c"));

        assertThat(append(batch().producer(7, 0, 0).of("a", "b")))
                .isEqualTo(new AppendOutcome.Duplicate(0, 1, 1000, 0));
        assertThat(log.logEndOffset()).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "GZIP"})
    void firstTransactionalBatchWithNewTimestampsIsDuplicateOnlyWithSameRecords(
            Compression compression) {
        LongFunction<Batches> firstAt =
                ms -> batch().at(ms).compressed(compression).producer(7, 0, 0).transactional();
        appendInTransaction(firstAt.apply(1_000).pairs("k=a", "l"));
        log.roll();

        assertThat(append(firstAt.apply(31_000).pairs("k=a", "l")))
                .isEqualTo(new AppendOutcome.Duplicate(0, 1, 1_000, 0));
        assertThat(
                        List.of(
                                append(firstAt.apply(31_000).pairs("k=b", "l")),
                                append(firstAt.apply(31_000).pairs("k=a", "m")),
                                append(firstAt.apply(31_000).pairs("k=a", "l="))))
                .hasOnlyElementsOfType(AppendOutcome.Rejected.class);

        // A later producer would commit this batch with its own.
        append(batch().producer(7, 0, 2).transactional().of("c"));
        assertThat(append(firstAt.apply(31_000).pairs("k=a", "l")))
                .isInstanceOf(AppendOutcome.Rejected.class);
        assertThat(log.logEndOffset()).isEqualTo(3);
    }

    @Test
    void firstTransactionalBatchWithLogAppendTimeIsDuplicateOnlyWithSameRecords() {
        LongFunction<Batches> firstAt =
                ms -> batch().at(ms).logAppendTime().producer(7, 0, 0).transactional();
        appendInTransaction(firstAt.apply(1_000).of("a"));

        assertThat(append(firstAt.apply(1_001).of("a")))
                .isInstanceOf(AppendOutcome.Duplicate.class);
        assertThat(append(firstAt.apply(1_001).of("b"))).isInstanceOf(AppendOutcome.Rejected.class);

        // A producer with several batches in flight must be able to retry the first.
        append(batch().producer(7, 0, 1).transactional().of("c"));
        assertThat(append(firstAt.apply(1_002).of("a")))
                .isInstanceOf(AppendOutcome.Duplicate.class);
    }

    private void appendInTransaction(ByteBuf records) {
        var guard = log.startVerification(7, (short) 0, 0, false).guard();
        log.appendAsLeader(records, 3, AppendOrigin.CLIENT, guard, 0);
    }

    @Test
    void rejectsSequenceGap() {
        append(batch().producer(7, 0, 0).of("a", "b"));

        assertThat(append(batch().producer(7, 0, 3).of("d")))
                .isInstanceOfSatisfying(
                        AppendOutcome.Rejected.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @Test
    void producerStateSurvivesCleanAndUncleanRestart() {
        append(batch().producer(7, 0, 0).of("a", "b"));
        log = node.restart();
        assertThat(append(batch().producer(7, 0, 0).of("a", "b")))
                .isInstanceOf(AppendOutcome.Duplicate.class);
        append(batch().producer(7, 0, 2).of("c"));
        log = node.killAndRestart();
        assertThat(append(batch().producer(7, 0, 2).of("c")))
                .isInstanceOf(AppendOutcome.Duplicate.class);
        assertThat(append(batch().producer(7, 0, 3).of("d")))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    private static void assertFirstBatchTooLarge(LogSlice slice) {
        assertThat(slice.isEmpty()).isTrue();
        assertThat(slice.availableBytes()).isPositive();
    }
}
