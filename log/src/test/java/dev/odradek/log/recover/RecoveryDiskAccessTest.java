package dev.odradek.log.recover;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.PartitionImage.BATCH_BYTES;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.path;
import static dev.odradek.log.PartitionImage.script;
import static dev.odradek.log.PartitionImage.words;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks which files recovery reads, writes and syncs after each kind of shutdown or crash.
final class RecoveryDiskAccessTest {
    private static final int VERIFIED_TAIL_BYTES = 4 << 20;

    private final RecoveryFixture log;

    RecoveryDiskAccessTest() throws IOException {
        log = new RecoveryFixture();
    }

    private void writeThreeSegments() throws IOException {
        log.segment(0, atOffsets("0 1"));
        log.segment(2, atOffsets("2 3"));
        log.segment(4, atOffsets("4 5"));
        log.snapshot(2);
        log.snapshot(4);
    }

    private List<String> logFiles(DiskCall call) throws IOException {
        return log.calls(call, log::recover).stream()
                .filter(name -> name.endsWith(".log"))
                .distinct()
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "CLEAN_STOP, 0, 4.log",
        "PAGE_CACHE, 4, 4.log",
        "PAGE_CACHE, 3, 2.log 4.log",
        "FLUSHED,    4, 4.log",
        "FLUSHED,    3, 2.log 4.log"
    })
    void flushedSegmentsAreNotRead(Trust trust, long recoveryPoint, String names)
            throws IOException {
        writeThreeSegments();
        log.trust = trust;
        log.recoveryPoint = recoveryPoint;

        assertThat(logFiles(DiskCall.READ)).isEqualTo(words(names));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0 1"})
    void cleanlyClosedLogIsNeitherScannedNorSynced(String offsets) throws IOException {
        log.segment(0, atOffsets(offsets));
        log.summarize();
        log.checkpoint("1@0");

        assertThat(logFiles(DiskCall.FORCE)).isEmpty();
        assertThat(log.repairs).isZero();
    }

    @Test
    void lookupAtTheEndOfTheLogNeedsNoDisk() throws IOException {
        log.segment(0, atOffsets("0 1"));
        log.offsetIndex(0, "1@1");
        OffsetIndex index = log.recover().segments().getLast().offsetIndex();

        assertThat(log.calls(DiskCall.READ, () -> index.floor(1))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "PAGE_CACHE, 2, ''",
        "PAGE_CACHE, 6, 4.log",
        "FLUSHED,    6, 4.log",
        "FLUSHED,    5, 4.log 6.snapshot",
        "FLUSHED,    2, 2.log 4.log 4.snapshot 6.snapshot"
    })
    void syncsOnlyWhatAPowerFailureOrATruncationHasLeftInDoubt(
            Trust trust, long recoveryPoint, String names) throws IOException {
        writeThreeSegments();
        log.trust = trust;
        log.recoveryPoint = recoveryPoint;

        assertThat(log.calls(DiskCall.FORCE, log::recover))
                .filteredOn(name -> !name.contains("index"))
                .containsExactlyInAnyOrderElementsOf(words(names));
    }

    @Test
    void everythingIsDurableAfterAPowerFailure() throws IOException {
        writeThreeSegments();
        log.trust = Trust.FLUSHED;

        RecoveredLog recovered = log.recover();

        assertThat(recovered.recoveryPoint()).isEqualTo(6);
        assertThat(recovered.directoryDurable()).isTrue();
        assertThat(log.unsynced()).isEmpty();
    }

    @Test
    void cutAtTheRecoveryPointIsDurable() throws IOException {
        log.segment(0, atOffsets("0 1!"));
        log.snapshot(2);
        log.trust = Trust.FLUSHED;
        log.recoveryPoint = 1;

        assertThat(log.recover().logEndOffset()).isOne();
        assertThat(log.unsynced()).doesNotContain("0.log", "2.snapshot");
    }

    @Test
    void interruptedTruncationIsSyncedAndThenForgotten() throws IOException {
        log.segment(0, atOffsets("0 1"));
        log.mark(Mark.TRUNCATING, Mark.NONE);
        log.trust = Trust.PAGE_CACHE;

        assertThat(logFiles(DiskCall.FORCE)).containsExactly("0.log");
        assertThat(logFiles(DiskCall.FORCE)).isEmpty();
    }

    /// The verified tail begins exactly with the second batch.
    @ParameterizedTest
    @CsvSource({
        "PAGE_CACHE, plain! plain,       false",
        "PAGE_CACHE, plain plain!,       true",
        "PAGE_CACHE, idempotent1! plain, true",
        "FLUSHED,    plain! plain,       true"
    })
    void processCrashNeedsChecksumsOnlyAtTheTailAndForNewProducers(
            Trust trust, String batches, boolean isVerified) throws IOException {
        int lastBytes = VERIFIED_TAIL_BYTES - BATCH_BYTES;
        int overhead = batch().ofSize(1, lastBytes).readableBytes() - lastBytes;
        log.segment(
                0, script(0, batches), batch().offset(2).epoch(1).ofSize(1, lastBytes - overhead));
        log.trust = trust;
        log.recoveryPoint = 3;

        assertThat(log.recover().segments().getFirst().isDamaged()).isEqualTo(isVerified);
    }

    @Test
    void preallocatedSpaceAfterTheLastOffsetOfAClosedSegmentIsNoDamage() throws IOException {
        log.write("0.log", atOffsets("0 1").writeZero(1_000));
        log.segment(2);

        RecoveredLog recovered = log.recover();

        assertThat(recovered.segments().getFirst().isDamaged()).isFalse();
        assertThat(recovered.truncatedBytes()).isZero();
    }

    /// Writes 200 batches, of which all but the first get an index entry.
    private void writeDenselyIndexedSegment(Trust trust) throws IOException {
        log.segment(0, script(0, "plain ".repeat(200)));
        log.config = log.config.withIndexIntervalBytes(0);
        log.trust = trust;
    }

    @Test
    void scanAfterAPowerFailureReadsASmallSegmentAtOnce() throws IOException {
        writeDenselyIndexedSegment(Trust.FLUSHED);

        assertThat(log.calls(DiskCall.READ, log::recover))
                .filteredOn("0.log"::equals)
                .as("one read for the scan, and one for the end offset")
                .hasSize(2);
    }

    @Test
    void scanDoesNotKeepAllIndexEntriesOnTheHeap() throws IOException {
        writeDenselyIndexedSegment(Trust.PAGE_CACHE);

        log.recover();

        assertThat(log.content("0.index")).hasSize(192 * OffsetIndex.ENTRY_BYTES);
    }

    @Test
    void fullDiskKeepsTheIndexOnTheHeap() throws IOException {
        writeDenselyIndexedSegment(Trust.PAGE_CACHE);
        log.sim.fail(DiskCall.WRITE, path("0.index")::equals, 1, DiskError.NO_SPACE);

        OffsetIndex index = log.recover().segments().getFirst().offsetIndex();

        assertThat(index.floor(10)).isEqualTo(new OffsetIndex.Entry(10, 10 * BATCH_BYTES));
        assertThat(index.count()).isEqualTo(199);
    }
}
