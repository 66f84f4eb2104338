package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.BATCH_BYTES;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.path;
import static dev.odradek.log.PartitionImage.script;
import static dev.odradek.log.PartitionImage.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.Segment;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Removes or shortens files of a log with segments at 0, 2 and 4.
final class LostRecordsTest {
    private final RecoveryFixture log;

    LostRecordsTest() throws IOException {
        log = new RecoveryFixture();
        log.segment(0, atOffsets("0 1"));
        log.segment(2, atOffsets("2 3"));
        log.segment(4, atOffsets("4"));
    }

    /// Runs the first step of recovery, which creates the placeholders.
    private LostRecords prepare() throws IOException {
        var lost = new LostRecords(log.request(), log.summary);
        RecoveryPlan.prepare(log.request(), lost, new RecoveredEpochs(log.request(), log.summary));
        assertThat(log.sim.openFiles()).isEmpty();
        return lost;
    }

    private List<String> placeholders() {
        return log.names(".log").stream()
                .filter(name -> Segment.isPlaceholder(log.content(name).length))
                .toList();
    }

    private void record(String evidence) throws IOException {
        if (evidence.equals("summary")) {
            log.summarize();
        } else if (evidence.equals("inventory")) {
            log.inventory(0, 2, 4);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "none,      2.log,                     2.log",
        "none,      2.log 2.timeindex,         ''",
        "summary,   2.log 2.index 2.timeindex, 2.log",
        "inventory, 2.log 2.index 2.timeindex, 2.log",
        "none,      0.log,                     0.log",
        "summary,   0.log 0.index 0.timeindex, ''",
        "inventory, 0.log 0.index 0.timeindex, 0.log"
    })
    void missingSegmentNeedsEvidenceToCountAsLost(String evidence, String deleted, String lost)
            throws IOException {
        record(evidence);
        log.delete(deleted);

        prepare();

        assertThat(placeholders()).isEqualTo(words(lost));
    }

    @ParameterizedTest
    @CsvSource({"none, ''", "inventory, 0.log"})
    void oldestSegmentOfATieredLogIsRemoteUnlessItIsListed(String evidence, String lost)
            throws IOException {
        log.start = LogStart.of(true, 0L, null);
        record(evidence);
        log.delete("0.log");

        prepare();

        assertThat(placeholders()).isEqualTo(words(lost));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "summary"})
    void segmentThatWasEmptyIsNotLost(String evidence) throws IOException {
        log.segment(2);
        record(evidence);
        log.delete("2.log");

        prepare();

        assertThat(placeholders()).isEmpty();
    }

    @Test
    void placeholderIsAnnouncedDurableAndAsOldAsTheNextSegment() throws IOException {
        log.delete("2.log");
        log.disk().lastModifiedMs(path("4.log"), 77);

        prepare();

        assertThat(log.repairs).isOne();
        assertThat(log.unsynced()).isEmpty();
        assertThat(log.disk().lastModifiedMs(path("2.log"))).isEqualTo(77);
    }

    @ParameterizedTest
    @CsvSource({"READ, 2.timeindex", "READ, 0.log", "WRITE, 2.log"})
    void errorFailsTheRecoveryAndLeavesNoFileOpen(DiskCall call, String name) throws IOException {
        log.delete("2.log");
        log.sim.fail(call, path(name)::equals, 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(log::recover).hasMessage("Input/output error");
    }

    @Test
    void lossOfAllSegmentsIsAnnouncedAfterAProcessCrash() throws IOException {
        log.inventory(0, 2, 4);
        log.delete("0.log 2.log 4.log");
        log.trust = Trust.PAGE_CACHE;

        assertThat(log.recover().truncatedBytes()).isPositive();
        assertThat(log.repairs).isOne();
    }

    @Test
    void producersOfALostSegmentSurviveTheRebuildOfAnEarlierOne() throws IOException {
        log.snapshot(4, script(2, "idempotent7"));
        log.delete("0.index 2.log");

        assertThat(log.recover().producers().entry(7)).isNotNull();
    }

    /// Segment 2 had two batches and one entry in each index.
    @ParameterizedTest
    @CsvSource({
        "summary,   2 3,   3@1,     1000@2, 1:0-2/3, false",
        "summary,   2 3,   '',      1000@2, 1:0-2/3, false",
        "summary,   2,     '',      1000@2, 1:0-2/3, true",
        "summary,   2 3,   3@1,     '',     1:0-2/3, true",
        "summary,   2 3,   3@1,     1000@2, '',      true",
        "summary,   2 3 4, 3@1,     1000@2, 1:0-2/3, true",
        "summary,   2 3 4, 3@1 4@2, 1000@2, 1:0-2/3, false",
        "inventory, 2 3,   3@1,     1000@2, 1:0-2/3, false",
        "inventory, 2,     '',      1000@2, 1:0-2/3, true",
        "inventory, 2 3,   3@1,     1000@2, '',      true"
    })
    void recordedSizesRevealIndexesThatMustBeRebuilt(
            String evidence,
            String batches,
            String offsets,
            String times,
            String aborted,
            boolean isRebuilt)
            throws IOException {
        log.offsetIndex(2, "3@1");
        log.abortIndex(2, "1:0-2/3");
        record(evidence);
        log.write("2.log", atOffsets(batches));
        log.offsetIndex(2, offsets);
        log.timeIndex(2, times);
        log.abortIndex(2, aborted);
        LostRecords lost = prepare();
        Segment segment = log.open(2).getFirst();

        assertThat(
                        catchThrowable(() -> lost.checkIndexes(segment))
                                instanceof CorruptIndexException)
                .isEqualTo(isRebuilt);
    }

    /// A null stands for a missing transaction index.
    @ParameterizedTest
    @CsvSource({
        "none,      ,        1:0-2/3, 2.timeindex, true",
        "none,      ,        ,        '',          true",
        "none,      ,        '',      '',          false",
        "none,      ,        ,        2.timeindex, false",
        "summary,   ,        ,        2.timeindex, true",
        "summary,   1:0-2/3, 1:0-2/3, '',          true",
        "summary,   1:0-2/3, ,        '',          false",
        "inventory, 1:0-2/3, 1:0-2/3, '',          true",
        "inventory, 1:0-2/3, ,        '',          false"
    })
    void transactionIndexIsCompleteUnlessItMayHaveLostEntries(
            String evidence,
            @Nullable String before,
            @Nullable String after,
            String deleted,
            boolean isComplete)
            throws IOException {
        if (before != null) {
            log.abortIndex(2, before);
        }
        record(evidence);
        log.delete("2.txnindex " + deleted);
        if (after != null) {
            log.abortIndex(2, after);
        }

        assertThat(prepare().hasAbortIndex(log.request().newSegment(2))).isEqualTo(isComplete);
    }

    /// Segment 2 is rebuilt, because its offset index is missing.
    @ParameterizedTest
    @CsvSource({
        "inventory, 2, 1000@2, 0, true",
        "inventory, 2, '',     0, true",
        "none,      2, 1000@3, 0, true",
        "none,      2, 1000@2, 0, false",
        "inventory, 3, 1000@3, 0, false",
        "inventory, 2, 1000@3, 4, false"
    })
    void segmentThatHasLostItsLastBatchesEndsWithAnExtraByte(
            String evidence, String remaining, String times, long startOffset, boolean isMarked)
            throws IOException {
        record(evidence);
        log.write("2.log", atOffsets(remaining));
        log.timeIndex(2, times);
        log.delete("2.index");
        log.start = LogStart.of(false, startOffset, null);

        assertThat(log.recover().segments().get(1).isDamaged()).isEqualTo(isMarked);
        assertThat(log.content("2.log")).hasSize(BATCH_BYTES + (isMarked ? 1 : 0));
    }

    @Test
    void segmentThatEndsWithinABatchIsNotExtended() throws IOException {
        log.inventory(0, 2, 4);
        log.write("2.log", atOffsets("2 3").writerIndex(2 * BATCH_BYTES - 1));

        assertThat(log.recover().segments().get(1).isDamaged()).isTrue();
        assertThat(log.content("2.log")).hasSize(2 * BATCH_BYTES - 1);
    }
}
