package dev.odradek.log.segment;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.segment.SimulatedSegments.DENSE;
import static dev.odradek.log.segment.SimulatedSegments.UNINDEXED;
import static dev.odradek.log.segment.SimulatedSegments.append;
import static dev.odradek.log.segment.SimulatedSegments.emptied;
import static dev.odradek.log.segment.SimulatedSegments.legacy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.index.TimeIndex;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The timestamps of a segment, and the limits at which it rolls.
class SegmentTimestampsTest {
    private static final long MODIFIED_MS = 9_000;

    private final SimulatedSegments files = new SimulatedSegments();

    @AfterEach
    void close() {
        files.close();
    }

    private static ByteBuf[] batchesAt(long... timestampsMs) {
        return IntStream.range(0, timestampsMs.length)
                .mapToObj(i -> batch().offset(i).at(timestampsMs[i]).of("a"))
                .toArray(ByteBuf[]::new);
    }

    @Test
    void firstTimestampIsReadOnceAfterARestart() throws IOException {
        Segment segment = files.reopen(files.create(0, UNINDEXED, batchesAt(500, 400)));
        append(segment, UNINDEXED, batch().offset(2).at(700).of("a"));

        assertThat(segment.firstTimestampMs()).isEqualTo(500);
        files.takeReads();
        assertThat(segment.firstTimestampMs()).isEqualTo(500);
        assertThat(files.takeReads()).isZero();
    }

    @Test
    void firstTimestampFollowsAppendsAndTruncationsWithoutARead() throws IOException {
        Segment segment = files.create(0, UNINDEXED, batchesAt(500));
        assertThat(segment.firstTimestampMs()).isEqualTo(500);
        assertThat(files.takeReads()).isZero();

        segment.truncateTo(0, 0, 0);
        assertThat(segment.firstTimestampMs()).isLessThan(-1);

        append(segment, UNINDEXED, batchesAt(700));
        assertThat(segment.firstTimestampMs()).isEqualTo(700);
    }

    @Test
    void confirmsTheLargestTimestampOnceAfterARestart() throws IOException {
        Segment segment = files.reopen(files.create(0, UNINDEXED, batchesAt(500, 700, 700, 600)));

        segment.confirmLargestTimestamp();

        assertThat(segment.maxTimestamp()).isEqualTo(new TimeIndex.Entry(700, 1));
        files.takeReads();
        segment.confirmLargestTimestamp();
        assertThat(files.takeReads()).isZero();
    }

    @Test
    void emptySegmentIsNotOpenedToConfirmItsTimestamp() throws IOException {
        Segment segment = files.reopen(files.create(0, UNINDEXED));
        segment.file().forgetHandles();

        segment.confirmLargestTimestamp();

        assertThat(files.disk.openFiles()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"499, 500", "500, 9000", "8999, 9000", "9000, 500"})
    void searchesForAnUntimedBatchOnlyIfItCouldBeNewerThanTheCutoff(long cutoffMs, long largestMs)
            throws IOException {
        Segment segment = files.reopen(files.create(0, DENSE, batchesAt(-1, 500)));
        segment.file().setLastModifiedMs(MODIFIED_MS);

        segment.findUntimedBatch(cutoffMs);

        assertThat(segment.largestTimestampMs()).isEqualTo(largestMs);
    }

    @Test
    void onlyRecordsWithoutTimestampsAreAsOldAsTheFile() throws IOException {
        ByteBuf timed = batch().offset(1).at(500).of("a");

        assertThat(largestTimestampMs(batch().at(-1).of("a"), timed)).isEqualTo(MODIFIED_MS);
        assertThat(largestTimestampMs(legacy(0, "k", "v"), timed)).isEqualTo(MODIFIED_MS);
        assertThat(largestTimestampMs(emptied(batch().at(-1).of("a")), timed)).isEqualTo(500);
        assertThat(largestTimestampMs(batch().at(0).of("a"), timed)).isEqualTo(500);
    }

    private long largestTimestampMs(ByteBuf... batches) throws IOException {
        Segment segment = files.create(0, DENSE, batches);
        segment.file().setLastModifiedMs(MODIFIED_MS);
        return segment.largestTimestampMs();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void timestampSearchMarksAShortenedSegmentAsDamaged(boolean confirms) throws IOException {
        Segment segment = files.reopen(files.create(0, DENSE, batchesAt(400, 500)));
        files.shorten(segment.logFile(), 10);

        if (confirms) {
            segment.confirmLargestTimestamp();
        } else {
            segment.findUntimedBatch(1_000);
        }

        assertThat(segment.isDamaged()).isTrue();
    }

    /// `segment.ms` is 1000. The segment was created at time 200, and has a jitter of 100.
    @ParameterizedTest
    @CsvSource({
        "500, 1400, 9999, false",
        "500, 1401, 0, true",
        "0, 900, 9999, false",
        "500, 0, 9999, false",
        // The clock replaces a missing timestamp.
        "500, -1, 1400, false",
        "500, -1, 1401, true",
        "-1, 9999, 1100, false",
        "-1, 0, 1101, true"
    })
    void rollsWhenAnAppendIsTooLongAfterTheFirstBatch(
            long firstMs, long addedMs, long nowMs, boolean mustRoll) throws IOException {
        var segment = new Segment(files.handles, SimulatedSegments.DIRECTORY, 0, 100, 200);
        segment.file().create();
        append(segment, UNINDEXED, batchesAt(firstMs));
        SegmentConfig config = SegmentConfig.DEFAULTS.withSegmentMs(1_000);

        assertThat(segment.mustRoll(config, 1, addedMs, 1, nowMs)).isEqualTo(mustRoll);
    }

    @ParameterizedTest
    @CsvSource({"100, false", "101, true"})
    void rollsWhenAnAppendExceedsTheSegmentSize(int addedBytes, boolean mustRoll)
            throws IOException {
        Segment segment = files.create(0, UNINDEXED, batchesAt(500));
        SegmentConfig config = SegmentConfig.DEFAULTS.withSegmentBytes(segment.sizeBytes() + 100);

        assertThat(segment.mustRoll(config, addedBytes, 500, 1, 500)).isEqualTo(mustRoll);
    }

    /// 48 bytes hold six offsets or four timestamps, one of which is reserved for the roll.
    @ParameterizedTest
    @CsvSource({"5, 0, false", "6, 0, true", "2, 1, false", "3, 1, true"})
    void rollsWhenAnIndexIsFull(int entries, long timestampStepMs, boolean mustRoll)
            throws IOException {
        long[] timestampsMs =
                IntStream.rangeClosed(0, entries).mapToLong(i -> i * timestampStepMs).toArray();
        Segment segment = files.create(0, DENSE, batchesAt(timestampsMs));
        var config = new SegmentConfig(1 << 20, 1_000, 0, 48, DENSE, false);

        assertThat(segment.mustRoll(config, 1, 0, 99, 0)).isEqualTo(mustRoll);
    }

    @Test
    void emptySegmentNeverRollsByAge() throws IOException {
        Segment segment = files.create(0, UNINDEXED);

        assertThat(segment.mustRoll(SegmentConfig.DEFAULTS.withSegmentMs(1), 1, 9_999, 0, 9_999))
                .isFalse();
    }
}
