package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.LogConfig;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.ControlRecordType;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CopyWriteTest {
    private static final int EPOCH = 1_000;
    private static final TopicMirror MIRROR = TopicMirror.copying("old", Uuid.ZERO, -1, 7, EPOCH);

    private final TestLogs logs = TestLogs.inMemory();
    private final Partition partition = logs.partition(0);
    private boolean areRecordsChecked = true;

    @BeforeEach
    void leadMirror() {
        partition.applyMirror(MIRROR, EPOCH);
        partition.apply(registration(BROKER, EPOCH, List.of(BROKER), List.of(BROKER)));
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private static ByteBuf at(long offset, ByteBuf batch) {
        return batch.setLong(BatchLayout.BASE_OFFSET_AT, offset);
    }

    private CopyResult copy(long expectedEnd, ByteBuf... batches) {
        return partition.copy(
                Unpooled.copiedBuffer(batches),
                new CopyWrite(EPOCH, expectedEnd),
                areRecordsChecked);
    }

    private CopyResult probe() {
        return partition.copy(Unpooled.EMPTY_BUFFER, null, true);
    }

    @Test
    void keepsOffsetsAndStampsItsOwnEpoch() {
        ByteBuf foreign = at(9, batch("c"));
        new RecordBatchView().wrap(foreign, 0).partitionLeaderEpoch(3);
        assertThat(copy(0, at(3, batch("a", "b")), foreign).position())
                .isEqualTo(new CopyWrite(EPOCH, 10));
        assertThat(partition.log().highWatermark()).isEqualTo(10);
        assertThat(partition.log().epochs().epochForOffset(9)).isEqualTo(EPOCH);
    }

    @Test
    void returnsItsPositionIfAnotherIsExpected() {
        copy(0, batch("a"));
        var wrong = new CopyResult(CopyWrite.WRONG_POSITION, null, new CopyWrite(EPOCH, 1));

        assertThat(copy(0, at(5, batch("b")))).isEqualTo(wrong);
        assertThat(copy(5, at(5, batch("b")))).isEqualTo(wrong);
        assertThat(partition.copy(at(1, batch("b")), new CopyWrite(EPOCH - 1, 1), true))
                .isEqualTo(wrong);
        assertThat(probe()).isEqualTo(new CopyResult(ErrorCode.NONE, null, wrong.position()));
    }

    @Test
    void rejectsInvalidBatches() {
        ByteBuf damaged = at(1, batch("a"));
        damaged.setByte(damaged.writerIndex() - 2, 'b');

        assertThat(copy(0, batch("a"), damaged).error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(copy(0, batch("a"), batch("b").slice(0, 30)).error())
                .isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(copy(0, batch("a", "b"), at(1, batch("c"))).message())
                .contains("begins below offset 2");
        assertThat(copy(0, at(Long.MAX_VALUE, batch("a"))).message())
                .contains("invalid last offset");
        assertThat(copy(0, batch(5, 0, "a")).message()).contains("producer ID 5");
        assertThat(partition.log().logEndOffset()).isZero();
    }

    @Test
    void copiesNothingOnceHaltedClosingOrStopped() {
        partition.applyMirror(MIRROR.halted("a gap"), EPOCH);
        assertThat(copy(0, batch("a")).message()).contains("a gap");
        partition.applyMirror(MIRROR.closing(), EPOCH);
        assertThat(copy(0, batch("a")).error()).isEqualTo(CopyWrite.CLOSED);
        partition.applyMirror(null, EPOCH);
        assertThat(copy(0, batch("a")).error()).isEqualTo(CopyWrite.NOT_COPYING);
        assertThat(partition.log().logEndOffset()).isZero();
    }

    @Test
    void isNotClosedUntilTheIsrHasFetched() {
        partition.apply(registration(BROKER, EPOCH + 1, List.of(BROKER, 2), List.of(BROKER, 2)));
        partition.applyMirror(MIRROR.closing(), EPOCH + 1);
        assertThat(probe().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        partition.onFollowerFetch(new FollowerFetch(2, -1, EPOCH + 1, 0, 0, 0));
        assertThat(probe().error()).isEqualTo(CopyWrite.CLOSED);
    }

    @Test
    void isNotClosedByAnImageThatHasAnotherLeader() {
        partition.applyMirror(MIRROR.closing(), EPOCH + 1);
        assertThat(probe().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    private static ByteBuf built(Compression compression, Consumer<RecordBatchBuilder> content) {
        ByteBuf bytes = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(bytes, Codec.of(compression))) {
            content.accept(builder);
            builder.finish();
        }
        return bytes;
    }

    /// Changes a batch, and corrects its checksum.
    private static ByteBuf edited(ByteBuf batch, Consumer<ByteBuf> edit) {
        edit.accept(batch);
        return batch.setInt(BatchLayout.CRC_AT, new RecordBatchView().wrap(batch, 0).computeCrc());
    }

    /// Returns a batch of two records, of which the first has this offset delta.
    private static ByteBuf withFirstDelta(int delta) {
        // The zigzag-encoded delta follows the length, the attributes and the timestamp.
        return edited(
                batch("a", "b"),
                bytes -> bytes.setByte(BatchLayout.HEADER_BYTES + 3, delta << 1 ^ delta >> 31));
    }

    private static ByteBuf withAttributes(int attributes) {
        return edited(batch("a"), bytes -> bytes.setShort(BatchLayout.ATTRIBUTES_AT, attributes));
    }

    /// Repeats a write from the returned position, as a copier does.
    ///
    /// @return the end offset after each write
    private List<Long> copyAll(int count, IntFunction<ByteBuf> batchByIndex) {
        List<ByteBuf> batches = IntStream.range(0, count).mapToObj(batchByIndex).toList();
        var ends = new ArrayList<Long>();
        CopyResult result;
        do {
            long end = partition.log().logEndOffset();
            int segments = partition.log().segmentCount();
            result =
                    copy(
                            end,
                            batches.stream()
                                    .filter(each -> each.getLong(0) >= end)
                                    .toArray(ByteBuf[]::new));
            ends.add(partition.log().logEndOffset());
            assertThat(result.position()).isEqualTo(new CopyWrite(EPOCH, ends.getLast()));
            assertThat(ends.getLast()).isGreaterThan(end);
            assertThat(partition.log().segmentCount() - segments)
                    .isLessThanOrEqualTo(CopiedBatches.APPENDS_MAX);
        } while (result.error() == CopyWrite.PARTIAL);
        assertThat(result.error()).isEqualTo(ErrorCode.NONE);
        assertThat(partition.log().sizeBytes())
                .isEqualTo(batches.stream().mapToLong(ByteBuf::readableBytes).sum());
        return ends;
    }

    @Test
    void leavesHalfOfTheOffsetsToProducers() {
        for (long offset : new long[] {Long.MAX_VALUE - 2, CopyWrite.END_OFFSET_MAX - 1}) {
            assertThat(copy(0, batch("a"), at(offset, batch("b", "c"))).message())
                    .contains("the highest that a mirror accepts");
        }
        assertThat(copy(0, at(CopyWrite.END_OFFSET_MAX - 1, batch("a"))).error())
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void oneWriteCreatesFewSegments() {
        assertThat(copyAll(40, i -> at((long) i << 32, batch("a")))).hasSize(3);
    }

    @Test
    void oneHugeGapDoesNotSplitTheBatchesAfterIt() {
        assertThat(copyAll(100, i -> at((1L << 40) + i, batch("a")))).hasSize(1);
    }

    @Test
    void oneWriteAppendsALimitedNumberOfBatches() {
        int limit = CopiedBatches.BATCHES_MAX;

        assertThat(copyAll(limit + 1, i -> at(i, batch("a"))))
                .containsExactly((long) limit, limit + 1L);
    }

    @Test
    void acceptsBatchesAboveTheDecompressionLimitButFewAtATime() {
        enableCompaction();
        var value = new byte[1 << 20];
        ByteBuf large =
                built(
                        Compression.ZSTD,
                        builder -> {
                            for (int i = 0; i < 65; i++) {
                                builder.append(1, null, value);
                            }
                        });

        assertThat(copyAll(5, i -> at(65L * i, large.copy()))).containsExactly(4 * 65L, 5 * 65L);
    }

    @Test
    void rejectsRecordsThatCannotBeRead() {
        List<ByteBuf> malformed =
                List.of(
                        withFirstDelta(-1),
                        withFirstDelta(2),
                        edited(
                                batch("a", "b"),
                                bytes -> bytes.setInt(BatchLayout.HEADER_BYTES - Integer.BYTES, 1)),
                        edited(batch("a"), bytes -> bytes.setByte(BatchLayout.HEADER_BYTES, 100)));

        for (ByteBuf each : malformed) {
            assertThat(copy(0, batch("a"), at(1, each)).message()).contains("malformed records");
        }
        assertThat(partition.log().logEndOffset()).isZero();
        areRecordsChecked = false;
        assertThat(copy(0, withAttributes(7)).message()).contains("unknown compression type");
        assertThat(copy(0, withFirstDelta(2)).error()).isEqualTo(ErrorCode.NONE);
    }

    private void enableCompaction() {
        partition
                .log()
                .reconfigure(
                        LogConfig.defaults()
                                .with(new CompactionConfig(true, 0, 0, Long.MAX_VALUE, 0.5)));
    }

    @Test
    void decompressesOnlyForTheCleaner() {
        ByteBuf undecodable = withAttributes(Compression.GZIP.id());
        assertThat(copy(0, undecodable).error()).isEqualTo(ErrorCode.NONE);

        enableCompaction();

        long end = partition.log().logEndOffset();
        assertThat(copy(end, at(end, undecodable)).message()).contains("malformed records");
    }

    @Test
    void rejectsRepeatedOffsetsOnlyIfTheyWouldStopTheCleaner() {
        assertThat(copy(0, withFirstDelta(1)).error()).isEqualTo(ErrorCode.NONE);

        enableCompaction();
        assertThat(copy(2, at(2, withFirstDelta(1))).message()).contains("offset delta 1");
        assertThat(copy(2, at(2, batch("without a key"))).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void acceptsOnlyMarkersAsControlBatches() {
        long producer = MIRROR.shift(0);
        var abort = new EndTxnMarker(false, 0);
        Consumer<RecordBatchBuilder> header =
                builder ->
                        builder.producer(producer, (short) 0, -1).transactional(true).control(true);
        Consumer<RecordBatchBuilder> marker = builder -> ControlRecords.append(builder, 1, abort);
        List<Consumer<RecordBatchBuilder>> invalid =
                List.of(
                        marker,
                        header.andThen(marker).andThen(marker),
                        header.andThen(builder -> builder.append(1, new byte[1], null)),
                        header.andThen(
                                builder -> builder.append(1, new byte[4], new byte[2 << 20])),
                        header.andThen(builder ->
                                ControlRecords.append(
                                        builder,
                                        1,
                                        ControlRecordType.LEADER_CHANGE,
                                        Unpooled.EMPTY_BUFFER)));
        areRecordsChecked = false;

        for (var each : invalid) {
            assertThat(copy(0, built(Compression.GZIP, each)).message())
                    .contains("not a valid transaction marker");
        }
        ByteBuf emptied = built(Compression.NONE, header.andThen(builder -> builder.lastOffset(0)));
        assertThat(copy(0, emptied, at(1, built(Compression.NONE, header.andThen(marker)))).error())
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void oneWriteFillsItsSegmentsToTheLastByte() {
        partition.reconfigure(
                LogConfig.defaults()
                        .with(
                                SegmentConfig.DEFAULTS.withSegmentBytes(
                                        2 * batch("a").readableBytes())));

        assertThat(copyAll(2 * CopiedBatches.APPENDS_MAX, i -> at(i, batch("a")))).hasSize(1);
    }

    @Test
    void oneWriteFillsItsSegmentsToTheLastOffset() {
        long span = Integer.MAX_VALUE;

        assertThat(
                        copyAll(
                                2 * CopiedBatches.APPENDS_MAX,
                                i -> at((i / 2) * span + (i % 2) * (span - 1), batch("a"))))
                .hasSize(1);
    }

    @Test
    void gapBeforeTheFirstBatchCostsNoAppend() {
        assertThat(copyAll(CopiedBatches.APPENDS_MAX, i -> at((i + 1L) << 32, batch("a"))))
                .hasSize(1);
    }

    @Test
    void acceptsTheLowestShiftedProducerId() {
        assertThat(copy(0, batch(TopicMirror.PRODUCER_ID_MIN, 0, "a")).error())
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void rejectsABatchThatSpansNoOffset() {
        ByteBuf empty =
                edited(
                        batch("a"),
                        bytes ->
                                bytes.setInt(BatchLayout.LAST_OFFSET_DELTA_AT, -1)
                                        .setInt(BatchLayout.HEADER_BYTES - Integer.BYTES, 0));

        assertThat(copy(0, empty).message()).contains("invalid last offset");
    }
}
