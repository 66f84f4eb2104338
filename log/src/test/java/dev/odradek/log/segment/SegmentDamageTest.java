package dev.odradek.log.segment;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.segment.SimulatedSegments.DIRECTORY;
import static dev.odradek.log.segment.SimulatedSegments.UNINDEXED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.index.TimeIndex;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SegmentDamageTest {
    private static final DamagedRange FIRST = new DamagedRange(10, 20, 100, 200, "first");
    private static final DamagedRange SECOND = new DamagedRange(30, 40, 300, 400, "second");
    private static final SegmentDamage BOTH =
            new SegmentDamage(List.of(FIRST, SECOND), Map.of(), null);

    private final SimulatedSegments files = new SimulatedSegments();

    @AfterEach
    void close() {
        files.close();
    }

    private Segment segment(long baseOffset) throws IOException {
        return files.create(baseOffset, UNINDEXED, batch().offset(baseOffset).of("a"));
    }

    private Segment damaged(SegmentDamage damage) throws IOException {
        Segment segment = segment(0);
        segment.onInspected(damage);
        return segment;
    }

    private List<String> marks() {
        return files.disk.peekNames(DIRECTORY).stream()
                .filter(name -> name.startsWith(".odradek-replay-"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "10, no offsets",
        "11, offset 10",
        "12, offsets 10 to 11",
        "9223372036854775807, offsets from 10 on"
    })
    void describesTheAffectedOffsets(long untilOffset, String text) {
        assertThat(new DamagedRange(10, untilOffset, 0, 1, "").offsets()).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"9, 100", "20, 300", "29, 300", "40, 2147483647"})
    void readEndsAtTheNextDamage(long offset, int position) throws IOException {
        assertThat(damaged(BOTH).intactUntil(offset)).isEqualTo(position);
        assertThat(BOTH.at(offset)).isNull();
        assertThat(FIRST.contains(offset)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"10, first", "19, first", "30, second", "39, second"})
    void readThatStartsInDamageFails(long offset, String problem) throws IOException {
        Segment segment = damaged(BOTH);

        assertThatThrownBy(() -> segment.intactUntil(offset))
                .hasMessageContaining(problem)
                .isInstanceOfSatisfying(
                        DamagedSegmentException.class,
                        failure -> assertThat(failure.range()).isEqualTo(BOTH.at(offset)));
    }

    @ParameterizedTest
    @CsvSource({"99, true", "100, false", "200, false", "201, true"})
    void onlyDamageOutsideTheKnownRangesNeedsAnotherInspection(int position, boolean isNew)
            throws IOException {
        Segment segment = damaged(BOTH);

        new DamagedSegmentException(segment, position, "MALFORMED").report();

        assertThat(segment.damage().suspicion() != null).isEqualTo(isNew);
    }

    @Test
    void truncationKeepsOnlyTheRangesThatABatchStillFollows() {
        SegmentDamage suspected = BOTH.suspected("more");

        assertThat(suspected.before(200)).isEqualTo(SegmentDamage.NONE);
        assertThat(suspected.before(201))
                .isEqualTo(new SegmentDamage(List.of(FIRST), Map.of(), "more"));
    }

    @Test
    void truncationThatRemovesNothingKeepsTheDamage() throws IOException {
        Segment segment = damaged(SegmentDamage.NONE.suspected("CRC_MISMATCH"));

        segment.truncateTo(1, segment.sizeBytes(), 0);

        assertThat(segment.isDamaged()).isTrue();
    }

    @Test
    void failureOfAWholeSegmentNamesItsDamage() {
        var index = new SegmentDamage(List.of(), Map.of(Kind.TIME_INDEX, "unsorted"), null);

        assertThatThrownBy(() -> damaged(BOTH).checkEnd(1))
                .hasMessageEndingWith("is corrupt at byte 100 (first; offsets 10 to 19)");
        assertThatThrownBy(() -> damaged(index).checkEnd(1))
                .hasMessageEndingWith("has a damaged index");
        assertThatThrownBy(() -> damaged(SegmentDamage.NONE.suspected("")).checkEnd(1))
                .hasMessageEndingWith("is corrupt");
    }

    @Test
    void hiddenMarkerFailsCommittedReadsOnlyAfterTheDecidedOffset() throws IOException {
        Segment segment = segment(0);
        ReplayMark.TRANSACTIONS.set(segment);
        segment.decidedOffset(10);

        assertThat(segment.intactTransactionIndex(10)).isSameAs(segment.transactionIndex());
        assertThatThrownBy(() -> segment.intactTransactionIndex(11))
                .isInstanceOf(DamagedSegmentException.class);
    }

    /// The segment starts at offset 100.
    @ParameterizedTest
    @CsvSource({
        "110, , 110, 111, true",
        "110, , 100, 110, false",
        "110, , 111, 120, false",
        ", 500, 110, 111, true",
        ", 500, 100, 110, false",
        ", 500, 111, 120, false",
        // The zeros of a preallocated index.
        "100, , 100, 120, false",
        ", 0, 100, 120, false",
        ", , 100, 120, false"
    })
    void lastIndexEntryProvesThatABatchExisted(
            @Nullable Long indexedOffset,
            @Nullable Long timestampAt110,
            long fromOffset,
            long untilOffset,
            boolean expected)
            throws IOException {
        Segment segment = segment(100);
        if (indexedOffset != null) {
            segment.offsetIndex().append(indexedOffset, 0);
        }
        if (timestampAt110 != null) {
            segment.timeIndex().append(new TimeIndex.Entry(timestampAt110, 110));
        }

        assertThat(segment.hasIndexed(fromOffset, untilOffset)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCERS, PRODUCERS, PRODUCERS",
        "PRODUCERS, TRANSACTIONS, TRANSACTIONS",
        "TRANSACTIONS, PRODUCERS, TRANSACTIONS"
    })
    void strongerReplayMarkSurvivesARestart(ReplayMark first, ReplayMark second, ReplayMark kept)
            throws IOException {
        Segment marked = segment(10);
        first.set(marked);
        second.set(marked);
        List<Segment> restarted = List.of(segment(0), files.reopen(marked));

        ReplayMark.load(marks(), restarted);

        assertThat(marked.replayMark()).isEqualTo(kept);
        assertThat(restarted).extracting(Segment::replayMark).containsExactly(null, kept);
    }

    @Test
    void repeatedReplayMarkDoesNotTouchTheDisk() throws IOException {
        Segment segment = segment(0);
        ReplayMark.PRODUCERS.set(segment);
        long calls = files.disk.calls();

        ReplayMark.PRODUCERS.set(segment);

        assertThat(files.disk.calls()).isEqualTo(calls);
    }

    @Test
    void clearingRemovesEveryReplayMark() throws IOException {
        Segment segment = segment(0);
        ReplayMark.PRODUCERS.set(segment);
        ReplayMark.TRANSACTIONS.set(segment);

        ReplayMark.clear(segment);

        assertThat(segment.isDamaged()).isFalse();
        assertThat(marks()).isEmpty();
    }

    @Test
    void startupDeletesTheReplayMarksOfDeletedAndEmptySegments() throws IOException {
        ReplayMark.PRODUCERS.set(segment(0));
        ReplayMark.TRANSACTIONS.set(segment(10));
        Segment empty = files.create(10, UNINDEXED);

        ReplayMark.load(marks(), List.of(empty));

        assertThat(empty.isDamaged()).isFalse();
        assertThat(marks()).isEmpty();
    }
}
