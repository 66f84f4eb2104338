package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.SimulatedLog.BATCH_BYTES;
import static dev.odradek.log.SimulatedLog.batches;
import static dev.odradek.log.SimulatedLog.timestampOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.check.Moment;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests where a read ends, which positions it caches, and how it handles damage.
final class LogReaderTest {
    private static final int ALL = Integer.MAX_VALUE;

    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final PartitionLog log = orders.log;

    private void assertReadFailsWithDamage(long offset, ReadBound bound) {
        assertThatThrownBy(() -> orders.read(offset, ALL, bound))
                .isInstanceOfSatisfying(
                        LogFailureException.class,
                        failure -> assertThat(failure.isDamage()).isTrue());
        assertThat(orders.workers.damageReports).isPositive();
        assertThat(log.failure()).isNull();
    }

    @Test
    void knowsTheNextOffsetOnlyAtTheLogEnd() {
        orders.appendSegments(2, 2);

        assertThat(orders.read(2, ALL, ReadBound.LOG_END).nextOffset()).isEqualTo(4);
        assertThat(
                        List.of(
                                orders.read(0, ALL, ReadBound.LOG_END),
                                orders.read(2, BATCH_BYTES, ReadBound.LOG_END),
                                orders.read(2, ALL, ReadBound.HIGH_WATERMARK)))
                .map(LogSlice::nextOffset)
                .containsOnly(LogSlice.UNKNOWN_OFFSET);
    }

    @Test
    void readerAtTheTailNeedsNoLookup() {
        orders.append(2);
        orders.read(0, ALL, ReadBound.HIGH_WATERMARK);
        orders.append(2);

        assertThat(
                        files.callsOf(() -> {
                            LogSlice slice =
                                    orders.read(2, 2 * BATCH_BYTES, ReadBound.HIGH_WATERMARK);
                            assertThat(List.of(slice.position(), slice.sizeBytes()))
                                    .containsOnly(2 * BATCH_BYTES);
                        }))
                .isEmpty();
        assertThat(orders.workers.reportedReads).containsExactly(0L);
    }

    @Test
    void readerAtTheTailGetsWhatFits() {
        orders.append(2);
        orders.read(0, ALL, ReadBound.HIGH_WATERMARK);
        orders.append(2);

        assertThat(orders.read(2, BATCH_BYTES, ReadBound.HIGH_WATERMARK).sizeBytes())
                .isEqualTo(BATCH_BYTES);
    }

    @Test
    void readerAtTheTailFollowsARoll() {
        orders.append(2);
        orders.read(0, ALL, ReadBound.LOG_END);
        orders.appendSegments(3);

        assertThat(orders.read(2, ALL, ReadBound.LOG_END).sizeBytes()).isEqualTo(3 * BATCH_BYTES);
    }

    @Test
    void readersShareTheLookupOfTheHighWatermark() {
        log.appendAsFollower(batches(0, 1, 2, 3));
        log.highWatermark(3);
        Supplier<List<String>> read =
                () -> files.callsOf(() -> orders.read(1, BATCH_BYTES, ReadBound.HIGH_WATERMARK));

        int firstCalls = read.get().size();

        assertThat(read.get()).hasSizeLessThan(firstCalls);
    }

    @Test
    void cachedPositionsChangeNoRead() {
        Seeds.forEach(
                10,
                seed -> {
                    var random = new SplittableRandom(seed);
                    try (var drawn = new SimulatedLog(seed)) {
                        for (int step = 0; step < 60; step++) {
                            change(drawn, random);
                            compareWithUncachedReads(drawn.log, random);
                        }
                    }
                });
    }

    /// The batches differ in size, so that an outdated position shows.
    private static void change(SimulatedLog drawn, SplittableRandom random) throws IOException {
        PartitionLog log = drawn.log;
        long end = log.logEndOffset();
        switch (random.nextInt(10)) {
            case 0 -> log.truncateTo(Math.max(0, end - random.nextInt(4)));
            case 1 -> log.roll();
            case 2 -> giveUpABatch(drawn, random);
            case 3, 4 -> log.highWatermark(end - random.nextInt(3));
            default ->
                    log.appendAsFollower(
                            batch().offset(end).epoch(0).ofSize(1, random.nextInt(10, 100)));
        }
    }

    /// Replaces a segment with one in which the later batches have other positions.
    private static void giveUpABatch(SimulatedLog drawn, SplittableRandom random)
            throws IOException {
        long offset = Math.max(0, drawn.log.logEndOffset() - random.nextInt(1, 5));
        ByteBuf first = Unpooled.buffer();
        var slice = (LogSlice) drawn.log.read(offset, 1, ReadBound.LOG_END, true);
        slice.readInto(first);
        slice.release();
        if (first.isReadable()) {
            drawn.files.corrupt(first.getLong(BatchLayout.BASE_OFFSET_AT));
            SegmentRepair repair = drawn.locateDamage(first.getLong(BatchLayout.BASE_OFFSET_AT));
            try (Patch patch = repair.newPatch(repair.ranges().getFirst())) {
                patch.giveUpTo(patch.range().untilOffset());
                assertThat(repair.install(List.of(patch), () -> false)).isTrue();
            }
        }
    }

    private static void compareWithUncachedReads(PartitionLog log, SplittableRandom random)
            throws IOException {
        for (int i = 0; i < 5; i++) {
            long offset = Math.max(0, log.logEndOffset() - random.nextInt(6));
            int maxBytes = random.nextBoolean() ? ALL : random.nextInt(400);
            ReadBound bound = random.nextBoolean() ? ReadBound.LOG_END : ReadBound.HIGH_WATERMARK;
            var uncached = new LogReader(log, stateOf(log));

            assertThat(describe(log.read(offset, maxBytes, bound, true)))
                    .isEqualTo(describe(uncached.read(offset, maxBytes, bound, true)));
        }
    }

    private static List<Object> describe(LogRead read) throws IOException {
        var slice = (LogSlice) read;
        ByteBuf bytes = Unpooled.buffer();
        slice.readInto(bytes);
        slice.release();
        return List.of(bytes, slice.nextOffset(), slice.offsets());
    }

    /// A waiting fetch would take the records below such offsets for read, and sleep through them.
    @ParameterizedTest
    @EnumSource
    void reportsNoOffsetBeyondTheEndThatItHasRead(ReadBound bound) {
        orders.append(1);
        LogState state = stateOf(log);
        LogState.End seen = state.end;
        orders.append(1);
        // The view of a reader that has loaded the end just before the second append and commit.
        state.end = seen;

        LogSlice slice = orders.read(0, ALL, bound);

        assertThat(slice.sizeBytes()).isEqualTo(BATCH_BYTES);
        assertThat(slice.offsets()).isEqualTo(new LogOffsets(0, 1, 1, 1));
    }

    private static LogState stateOf(PartitionLog log) {
        try {
            Field field = PartitionLog.class.getDeclaredField("state");
            field.setAccessible(true);
            return (LogState) field.get(log);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("PartitionLog has no field `state`", e);
        }
    }

    @Test
    void truncationForgetsThePositionsOfEarlierReads() {
        orders.append(2);
        var before = (LogSlice) log.read(0, ALL, ReadBound.LOG_END, true);
        log.truncateTo(1);
        orders.append(batch().offset(1).epoch(0).of("a longer value"));
        orders.append(1);

        assertThat(before.isTruncated()).isTrue();
        before.release();
        assertThat(orders.read(2, ALL, ReadBound.LOG_END).sizeBytes()).isEqualTo(BATCH_BYTES);
    }

    @ParameterizedTest
    @EnumSource(names = {"TRUNCATION_BEGUN", "TRUNCATION_REMOVED_SEGMENT"})
    void truncationInvalidatesSlicesBeforeAndAfterItsChanges(LogMoment when) {
        orders.appendSegments(3, 1);
        var earlier = (LogSlice) log.read(0, ALL, ReadBound.LOG_END, true);
        var concurrent = new ArrayList<LogSlice>();

        try (var _ =
                Moment.observe(moment -> {
                    if (moment.equals(when)) {
                        assertThat(earlier.isTruncated()).isTrue();
                        concurrent.add(orders.read(0, ALL, ReadBound.LOG_END));
                    }
                })) {
            log.truncateTo(1);
        }

        assertThat(concurrent).singleElement().matches(LogSlice::isTruncated);
        earlier.release();
    }

    @Test
    void copiesIntoABufferOfSeveralParts() throws IOException {
        orders.append(3);
        ByteBuf target =
                Unpooled.wrappedBuffer(new byte[BATCH_BYTES + 1], new byte[2 * BATCH_BYTES])
                        .clear();
        var slice = (LogSlice) log.read(0, ALL, ReadBound.LOG_END, true);

        slice.readInto(target);
        slice.release();

        assertThat(target).isEqualTo(batches(0, 1, 2));
    }

    @ParameterizedTest
    @CsvSource({
        // From the start of a segment, as a copy of committed records, and to the end of a segment.
        "0, HIGH_WATERMARK, false",
        "1, LOG_END, false",
        "1, HIGH_WATERMARK, true"
    })
    void endsBeforeADamagedBaseOffset(long offset, ReadBound bound, boolean isClosed)
            throws IOException {
        orders.append(6);
        if (isClosed) {
            orders.appendSegments(1);
        }
        files.corruptByte(4, 6);

        LogSlice slice = orders.read(offset, ALL, bound);

        assertThat(slice.position() + slice.sizeBytes()).isEqualTo(4 * BATCH_BYTES);
    }

    @Test
    void readAtAWrongLastBaseOffsetFails() throws IOException {
        orders.append(2);
        files.corruptByte(1, 6);

        assertReadFailsWithDamage(1, ReadBound.HIGH_WATERMARK);
    }

    @Test
    void doesNotSkipTheLostEndOfASegment() throws IOException {
        orders.appendSegments(4, 1);
        files.shorten("0.log", 2 * BATCH_BYTES);

        assertReadFailsWithDamage(3, ReadBound.LOG_END);
    }

    @Test
    void indexShowsThatASegmentWasShortenedBeforeTheStartup() throws IOException {
        orders.appendSegments(4, 1);
        orders.restart();
        files.shorten("0.log", 3 * BATCH_BYTES);
        files.shorten("0.index", 0);
        files.delete(SegmentFiles.INVENTORY);
        orders.restart();

        assertReadFailsWithDamage(3, ReadBound.LOG_END);
    }

    @Test
    void readCrossesAGapAtTheEndOfASegment() {
        orders.append(2);
        log.maintenance().skipTo(5);
        log.appendAsFollower(batches(5, 6));
        log.highWatermark(3);

        assertThat(orders.read(0, ALL, ReadBound.HIGH_WATERMARK).sizeBytes())
                .isEqualTo(2 * BATCH_BYTES);
        assertThat(orders.read(2, ALL, ReadBound.HIGH_WATERMARK).isEmpty()).isTrue();
        assertThat(orders.read(2, ALL, ReadBound.LOG_END).segmentBaseOffset()).isEqualTo(5);
    }

    @Test
    void readWithoutRoomForABatchReportsTheAvailableBytes() {
        orders.append(2);

        LogSlice slice = orders.read(0, BATCH_BYTES - 1, ReadBound.LOG_END);

        assertThat(slice.isEmpty()).isTrue();
        assertThat(slice.availableBytes()).isEqualTo(2 * BATCH_BYTES);
    }

    @Test
    void locatedDamageEndsReadsEvenIfItHoldsTheHighWatermark() throws IOException {
        log.appendAsFollower(batches(0, 1, 2, 3, 4));
        log.highWatermark(3);
        files.corruptByte(3, BatchLayout.MAGIC_AT);
        files.corrupt(2);
        DamagedRange range = orders.locateDamage(2).ranges().getFirst();

        assertThat(orders.read(0, ALL, ReadBound.HIGH_WATERMARK).sizeBytes())
                .isEqualTo(2 * BATCH_BYTES);
        assertThat(orders.read(0, ALL, ReadBound.LOG_END).nextOffset())
                .isEqualTo(LogSlice.UNKNOWN_OFFSET);
        assertThatThrownBy(() -> orders.read(2, ALL, ReadBound.LOG_END))
                .isInstanceOfSatisfying(
                        LogFailureException.class,
                        failure -> assertThat(failure.damagedRange()).isEqualTo(range));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missingFileIsASuspicionButAReadErrorIsNot(boolean isMissing) throws IOException {
        orders.appendSegments(2, 1);
        orders.handles.close();
        if (isMissing) {
            files.delete("0.log");
        } else {
            files.fail(DiskCall.READ, "0.log", DiskError.INPUT_OUTPUT);
        }

        assertThatThrownBy(() -> orders.read(0, ALL, ReadBound.LOG_END))
                .isInstanceOf(LogFailureException.class);

        assertThat(log.isDamaged()).isEqualTo(isMissing);
        assertThat(log.failure() == null).isEqualTo(isMissing);
    }

    @Test
    void readThatATruncationOvertakesIsRepeated() {
        orders.append(4);
        files.before(DiskCall.READ, "0.log", () -> log.truncateTo(1));

        assertThat(log.read(3, ALL, ReadBound.LOG_END, true))
                .isEqualTo(new LogRead.OutOfRange(0, 1));
        assertThat(log.isDamaged()).isFalse();
    }

    @Test
    void eventLoopDoesNotWaitForAChangeOfTheSegments() {
        orders.appendSegments(1, 1);
        var completed = new ArrayList<Boolean>();
        List<Runnable> reads =
                List.of(
                        () -> orders.read(1, ALL, ReadBound.LOG_END),
                        () -> log.offsetForTimestamp(timestampOf(1)));

        try (var _ =
                Moment.observe(moment -> {
                    if (moment.equals(LogMoment.TRUNCATION_REMOVED_SEGMENT)) {
                        reads.forEach(read ->
                                completed.add(
                                        SimulatedLog.onOtherThread(
                                                () -> ResidentReads.attempt(read))));
                    }
                })) {
            log.truncateTo(0);
        }

        assertThat(completed).containsExactly(false, false);
    }

    @Test
    void workerWaitsForAChangeOfTheSegments() {
        orders.appendSegments(1, 1);
        var reads = new ArrayList<CompletableFuture<LogRead>>();

        try (var _ =
                Moment.observe(moment -> {
                    if (moment.equals(LogMoment.TRUNCATION_REMOVED_SEGMENT)) {
                        reads.add(
                                SimulatedLog.startUntilBlocked(
                                        () -> log.read(1, ALL, ReadBound.LOG_END, true)));
                    }
                })) {
            log.truncateTo(0);
        }

        assertThat(reads.getFirst().join()).isEqualTo(new LogRead.OutOfRange(0, 0));
    }

    @Test
    void searchForAbortsIsRepeatedIfAnIndexDisappears() throws IOException {
        var script = new LogScript(orders).append("t1 a1 / t1 a1 / d");
        orders.restart();
        orders.handles.close();
        files.before(
                DiskCall.OPEN,
                "0.txnindex",
                () -> {
                    orders.log.deleteRecordsBefore(2);
                    orders.log.maintenance().applyRetention();
                });

        assertThat(script.aborted()).containsExactly("2-3");
    }
}
