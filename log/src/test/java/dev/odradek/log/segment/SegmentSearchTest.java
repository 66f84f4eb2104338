package dev.odradek.log.segment;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.segment.SimulatedSegments.DENSE;
import static dev.odradek.log.segment.SimulatedSegments.UNINDEXED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.FileLease;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Searches a segment whose batches have two offsets and the same size each.
class SegmentSearchTest {
    private static final int BYTES = batch().of("a", "b").readableBytes();
    private static final long[] CONSECUTIVE = {100, 102, 104, 106, 108, 110};
    private static final long[] COMPACTED = {102, 104, 110, 112, 120, 130};

    private final SimulatedSegments files = new SimulatedSegments();

    @AfterEach
    void close() {
        files.close();
    }

    private Segment segment(int indexIntervalBytes, long... baseOffsets) throws IOException {
        return files.create(
                100,
                indexIntervalBytes,
                Arrays.stream(baseOffsets)
                        .mapToObj(offset -> batch().offset(offset).of("a", "b"))
                        .toArray(ByteBuf[]::new));
    }

    private static BatchPosition position(long[] baseOffsets, int batch) {
        return new BatchPosition(batch * BYTES, BYTES, baseOffsets[batch], baseOffsets[batch] + 1);
    }

    private static @Nullable BatchPosition expected(long[] baseOffsets, long offset, int batches) {
        for (int i = 0; i < batches; i++) {
            if (baseOffsets[i] + 1 >= offset) {
                return position(baseOffsets, i);
            }
        }
        return null;
    }

    private static @Nullable BatchPosition find(Segment segment, long offset) throws IOException {
        return find(segment, offset, segment.sizeBytes());
    }

    private static @Nullable BatchPosition find(Segment segment, long offset, int until)
            throws IOException {
        FileLease lease = segment.file().lease();
        try {
            return segment.find(lease, offset, until);
        } finally {
            lease.release();
        }
    }

    private static @Nullable BatchPosition findLast(Segment segment, int from, int until)
            throws IOException {
        FileLease lease = segment.file().lease();
        try {
            return segment.findLast(lease, from, until);
        } finally {
            lease.release();
        }
    }

    private static int verifyHeaders(Segment segment, int from, int bytes, long endOffset)
            throws IOException {
        FileLease lease = segment.file().lease();
        try {
            return segment.verifyHeaders(lease, from, bytes, endOffset);
        } finally {
            lease.release();
        }
    }

    private void overwrite(Segment segment, int batch, int at, ByteBuf bytes) throws IOException {
        files.overwrite(segment.logFile(), batch * BYTES + at, bytes);
    }

    private void breakHeader(Segment segment, int batch) throws IOException {
        overwrite(segment, batch, BatchLayout.MAGIC_AT, Unpooled.buffer().writeByte(9));
    }

    private void breakRecords(Segment segment, int batch) throws IOException {
        overwrite(segment, batch, BYTES - 2, Unpooled.buffer().writeByte('x'));
    }

    private static void assertDamagedAt(int position, ThrowingCallable search) {
        assertThatThrownBy(search)
                .isInstanceOfSatisfying(
                        DamagedSegmentException.class,
                        damage -> assertThat(damage.position()).isEqualTo(position));
    }

    @ParameterizedTest
    @ValueSource(ints = {DENSE, 100, UNINDEXED})
    void findsTheFirstBatchThatReachesAnOffsetWithOneRead(int indexInterval) throws IOException {
        Segment segment = segment(indexInterval, COMPACTED);

        for (int batches = 0; batches <= COMPACTED.length; batches++) {
            for (long offset = 99; offset < 134; offset++) {
                assertThat(find(segment, offset, batches * BYTES))
                        .as("offset %d in %d batches", offset, batches)
                        .isEqualTo(expected(COMPACTED, offset, batches));
                assertThat(files.takeReads()).isLessThanOrEqualTo(1);
            }
        }
    }

    @Test
    void wrongIndexEntryDoesNotChangeTheResult() throws IOException {
        for (int position : new int[] {1, BYTES, 3 * BYTES, 5 * BYTES, 6 * BYTES, 9 * BYTES}) {
            Segment segment = segment(UNINDEXED, COMPACTED);
            segment.offsetIndex().append(105, BYTES);
            segment.offsetIndex().append(111, position);
            segment.offsetIndex().append(121, 4 * BYTES);

            for (long offset = 99; offset < 134; offset++) {
                assertThat(find(segment, offset))
                        .as("offset %d with an entry at %d", offset, position)
                        .isEqualTo(expected(COMPACTED, offset, COMPACTED.length));
            }
            assertThat(findLast(segment, 0, segment.sizeBytes())).isEqualTo(position(COMPACTED, 5));
        }
    }

    @ParameterizedTest
    @CsvSource({"112, 3", "113, 3", "114, 4", "122, 5"})
    void searchFromAMatchingIndexEntryAvoidsEarlierDamage(long offset, int batch)
            throws IOException {
        Segment segment = segment(DENSE, COMPACTED);
        breakHeader(segment, 1);

        assertThat(find(segment, offset)).isEqualTo(position(COMPACTED, batch));
        assertThat(files.takeReads()).isOne();
    }

    /// Kafka indexes a multi-batch append under its last offset.
    @ParameterizedTest
    @CsvSource({"121, 4, 1", "122, 5, 2", "130, 5, 1"})
    void gapAfterAnEntryForSeveralBatchesIsConfirmedByThePreviousEntry(
            long offset, int batch, int reads) throws IOException {
        Segment segment = segment(UNINDEXED, COMPACTED);
        segment.offsetIndex().append(111, BYTES);
        segment.offsetIndex().append(121, 3 * BYTES);
        breakHeader(segment, 0);

        assertThat(find(segment, offset)).isEqualTo(position(COMPACTED, batch));
        assertThat(files.takeReads()).isEqualTo(reads);
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "0, 110", "100, 100", "100, 105", "2147483647, 100", "2147483647, 900"})
    void wrongBaseOffsetIsReportedInsteadOfSkipped(int indexInterval, long baseOffset)
            throws IOException {
        Segment segment = segment(indexInterval, CONSECUTIVE);
        overwrite(segment, 3, BatchLayout.BASE_OFFSET_AT, Unpooled.copyLong(baseOffset));

        assertDamagedAt(3 * BYTES, () -> find(segment, 107));
    }

    @Test
    void wrongBaseOffsetOfTheFirstBatchIsReported() throws IOException {
        Segment segment = segment(UNINDEXED, CONSECUTIVE);
        overwrite(segment, 0, BatchLayout.BASE_OFFSET_AT, Unpooled.copyLong(900));

        assertDamagedAt(0, () -> find(segment, 100));
    }

    @ParameterizedTest
    @ValueSource(ints = {DENSE, 100, UNINDEXED})
    void invalidHeaderIsReportedWhereItStarts(int indexInterval) throws IOException {
        Segment segment = segment(indexInterval, CONSECUTIVE);
        breakHeader(segment, 3);

        assertDamagedAt(3 * BYTES, () -> find(segment, 106));
        assertThat(segment.positionOf(106)).isEqualTo(3 * BYTES);
        assertThat(segment.intactEndOffset()).isEqualTo(106);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void lengthThatHidesBatchesIsNotTakenForCompaction(int coveredBatches) throws IOException {
        Segment segment = segment(UNINDEXED, CONSECUTIVE);
        int length = coveredBatches * BYTES - BatchLayout.PREFIX_BYTES;
        overwrite(segment, 3, BatchLayout.LENGTH_AT, Unpooled.copyInt(length));

        assertDamagedAt((3 + coveredBatches) * BYTES, () -> find(segment, 108));
        assertDamagedAt((3 + coveredBatches) * BYTES, () -> segment.checkEnd(112));
    }

    @Test
    void offsetsMayBeMissingAfterAValidLastBatch() throws IOException {
        Segment segment = segment(UNINDEXED, CONSECUTIVE);

        segment.checkEnd(200);
        assertThat(segment.positionOf(199)).isEqualTo(segment.sizeBytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {DENSE, UNINDEXED})
    void searchResumesAfterKnownDamage(int indexInterval) throws IOException {
        Segment segment = segment(indexInterval, CONSECUTIVE);
        breakHeader(segment, 2);
        var range = new DamagedRange(104, 106, 2 * BYTES, 3 * BYTES, "MALFORMED");
        segment.onInspected(new SegmentDamage(List.of(range), Map.of(), null));

        assertThat(find(segment, 103)).isEqualTo(position(CONSECUTIVE, 1));
        assertThat(find(segment, 106)).isEqualTo(position(CONSECUTIVE, 3));
        assertThat(find(segment, 107)).isEqualTo(position(CONSECUTIVE, 3));
        assertThat(find(segment, 106, 2 * BYTES)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {DENSE, 100, UNINDEXED})
    void findsTheLastWholeBatchOfEveryRangeWithOneRead(int indexInterval) throws IOException {
        Segment segment = segment(indexInterval, COMPACTED);

        for (int first = 0; first < COMPACTED.length; first++) {
            for (int until = first * BYTES; until <= segment.sizeBytes(); until += BYTES / 7) {
                int last = until / BYTES - 1;
                assertThat(findLast(segment, first * BYTES, until))
                        .as("from batch %d until byte %d", first, until)
                        .isEqualTo(last < first ? null : position(COMPACTED, last));
                assertThat(files.takeReads()).isLessThanOrEqualTo(1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 6})
    void searchForTheLastBatchStartsNearTheEndOfTheRange(int batches) throws IOException {
        Segment segment = segment(DENSE, CONSECUTIVE);
        breakHeader(segment, 1);

        assertThat(findLast(segment, 0, batches * BYTES))
                .isEqualTo(position(CONSECUTIVE, batches - 1));
    }

    @Test
    void verifiesTheHeadersThatStartInTheRange() throws IOException {
        Segment segment = segment(UNINDEXED, CONSECUTIVE);
        breakHeader(segment, 3);

        assertThat(verifyHeaders(segment, BYTES, 2 * BYTES - 1, 112)).isEqualTo(2 * BYTES - 1);
        assertThat(verifyHeaders(segment, BYTES, 2 * BYTES + 1, 112)).isEqualTo(2 * BYTES);
        assertThat(verifyHeaders(segment, 3 * BYTES, 0, 112)).isZero();
        assertDamagedAt(3 * BYTES, () -> verifyHeaders(segment, 3 * BYTES, 1, 112));
    }

    @ParameterizedTest
    @CsvSource({"112, 6", "111, 5"})
    void batchMustEndBeforeTheNextSegment(long endOffset, int validBatches) throws IOException {
        Segment segment = segment(UNINDEXED, CONSECUTIVE);

        assertThat(verifyHeaders(segment, 0, 6 * BYTES, endOffset)).isEqualTo(validBatches * BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void truncationRemovesDamageOnlyIfNoRetainedOffsetIsInIt(int batch) throws IOException {
        Segment segment = segment(UNINDEXED, CONSECUTIVE);
        breakHeader(segment, batch);

        assertThat(segment.truncationPosition(CONSECUTIVE[batch])).isEqualTo(batch * BYTES);
        assertDamagedAt(batch * BYTES, () -> segment.truncationPosition(CONSECUTIVE[batch] + 1));
    }

    @Test
    void truncationDoesNotTrustTheLengthOfACorruptBatch() throws IOException {
        Segment segment = segment(UNINDEXED, CONSECUTIVE);
        breakRecords(segment, 2);
        breakHeader(segment, 3);

        assertDamagedAt(3 * BYTES, () -> segment.truncationPosition(106));
        assertThat(segment.intactEndOffset()).isEqualTo(104);
    }
}
