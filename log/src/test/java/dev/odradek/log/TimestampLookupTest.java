package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.SimulatedLog.timestampOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.segment.TimestampOffset;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimestampLookupTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final PartitionLog log = orders.log;

    private long offsetFor(long timestampMs) {
        return log.offsetForTimestamp(timestampMs) instanceof TimestampOffset found
                ? found.offset()
                : -1;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5})
    void greatestTimestampIsTheFirstOfEqualOnes(long timestampMs) {
        orders.append(batch().at(timestampMs).of("a"));
        log.roll();
        orders.append(batch().offset(1).at(timestampMs).of("b"));

        assertThat(offsetFor(OffsetForTime.MAX_TIMESTAMP)).isZero();
    }

    @Test
    void findsARecordInABatchThatExceedsTheReadBuffer() {
        orders.append(batch().ofSize(3, 1 << 20));
        log.deleteRecordsBefore(2);

        assertThat(offsetFor(0)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 1", "2, 1, 2", "0, 4, -1"})
    void searchesInsideACompressedLegacyMessage(long startOffset, long wanted, long found)
            throws IOException {
        orders.append(LegacyMessages.compressed(0, 3));
        log.deleteRecordsBefore(startOffset);

        assertThat(offsetFor(timestampOf(wanted))).isEqualTo(found);
    }

    @Test
    void damageAtTheEndOfASegmentHidesOnlyTimesUpToTheNextSegment() throws IOException {
        orders.appendSegments(3, 2);
        orders.flushAndCheckpoint();
        files.corruptByte(2, BatchLayout.MAGIC_AT);
        files.delete("0.timeindex");
        orders.restart();

        assertThatThrownBy(() -> orders.log.offsetForTimestamp(timestampOf(2)))
                .isInstanceOf(LogFailureException.class);
        assertThatThrownBy(() -> orders.log.offsetForTimestamp(timestampOf(3)))
                .isInstanceOf(LogFailureException.class);
        assertThat(orders.log.offsetForTimestamp(timestampOf(3) + 1))
                .isEqualTo(new TimestampOffset(timestampOf(4), 4, 0));
    }

    @Test
    void returnsNoOffsetOutsideItsSegment() throws IOException {
        orders.appendSegments(1, 1);
        files.corruptByte(0, 7);

        assertThatThrownBy(() -> offsetFor(0)).isInstanceOf(LogFailureException.class);
    }

    @Test
    void lookupIsRepeatedIfRetentionDeletesItsSegment() {
        orders.appendSegments(2, 2);
        orders.handles.close();
        files.before(
                DiskCall.OPEN,
                "0.log",
                () -> {
                    log.deleteRecordsBefore(2);
                    log.maintenance().applyRetention();
                });

        assertThat(offsetFor(0)).isEqualTo(2);
    }

    @Test
    void uploadContinuesAfterOffsetZero() {
        log.reconfigure(log.config().with(SimulatedLog.TIERED));
        orders.appendSegments(1, 1);
        log.tiering().tieredUpTo(0);
        log.maintenance().applyRetention();

        assertThat(offsetFor(OffsetForTime.EARLIEST_PENDING_UPLOAD)).isEqualTo(1);
    }

    /// Writes the segments at offsets 0, 2 and 4, ten milliseconds apart.
    private void appendSegmentsOverTime() {
        for (int i = 0; i < 3; i++) {
            orders.appendSegments(2);
            orders.advanceMs(10);
        }
    }

    @ParameterizedTest
    @CsvSource({"-1, 9, ''", "0, 9, 1", "9, 9, 1", "10, 9, 2 1", "20, 9, 4 2 1", "20, 2, 4 2"})
    void listsTheSegmentsThatWereNotModifiedLater(long afterMs, int countMax, String starts) {
        appendSegmentsOverTime();
        log.deleteRecordsBefore(1);

        assertThat(startsBefore(afterMs, countMax)).isEqualTo(starts);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 9, 0", "0, 20, 9, 4 2 0", "0, 20, 2, 4 2", "2, 20, 9, 4 2"})
    void remoteRecordsCountAsOneOldSegment(
            long startOffset, long afterMs, int countMax, String starts) {
        log.reconfigure(log.config().with(SimulatedLog.TIERED));
        appendSegmentsOverTime();
        log.tiering().tieredUpTo(1);
        log.maintenance().applyRetention();
        log.deleteRecordsBefore(startOffset);

        assertThat(startsBefore(afterMs, countMax)).isEqualTo(starts);
    }

    private String startsBefore(long afterMs, int countMax) {
        return log.segmentStartsBefore(SimulatedLog.START_MS + afterMs, countMax).stream()
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    @Test
    void lookupGivesUpIfAFileStaysMissing() throws IOException {
        orders.append(1);
        orders.handles.close();
        files.delete("0.log");

        assertThatThrownBy(() -> offsetFor(0)).isInstanceOf(LogFailureException.class);
    }

    @Test
    void findsNothingIfTheLogStartsInTheGapAfterASegment() {
        orders.append(2);
        log.maintenance().skipTo(5);
        log.highWatermark(5);
        log.deleteRecordsBefore(3);

        assertThat(offsetFor(0)).isEqualTo(-1);
    }
}
