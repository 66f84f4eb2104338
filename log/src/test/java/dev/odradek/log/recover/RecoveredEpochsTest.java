package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.epochs;
import static dev.odradek.log.PartitionImage.withEpochs;
import static dev.odradek.log.PartitionImage.words;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.BatchInspection;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.sim.DiskCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Recovers leader epochs from a checkpoint that is incomplete or older than the log.
final class RecoveredEpochsTest {
    private final RecoveryFixture log;

    RecoveredEpochsTest() throws IOException {
        log = new RecoveryFixture();
    }

    /// Writes consecutive segments, which `|` separates, with batches in the given epochs.
    private List<Segment> segments(long firstOffset, String epochs) throws IOException {
        var segments = new ArrayList<Segment>();
        long baseOffset = firstOffset;
        for (String each : epochs.split("\\|", -1)) {
            log.segment(baseOffset, withEpochs(baseOffset, each));
            segments.addAll(log.open(baseOffset));
            baseOffset += words(each).size();
        }
        return segments;
    }

    private static void assertEpochs(LeaderEpochs actual, String expected) {
        assertThat(actual.entries()).isEqualTo(epochs(expected).entries());
    }

    private LeaderEpochs stored() throws IOException {
        return LeaderEpochs.of(EpochCheckpoint.read(log.disk(), DIRECTORY));
    }

    @ParameterizedTest
    @CsvSource({
        // The checkpoint begins after the log.
        "CLEAN_STOP, 4, 1 1 | 2 2,   2@2, 2@2",
        "PAGE_CACHE, 4, 1 1 | 2 2,   2@2, 1@0 2@2",
        "CLEAN_STOP, 4, 1 1 | 2 2,   '',  1@0 2@2",
        // The checkpoint lacks the latest epochs.
        "CLEAN_STOP, 3, 1 1 2 |,     1@0, 1@0",
        "CLEAN_STOP, 3, 1 2 2 |,     1@0, 1@0 2@1",
        "FLUSHED,    3, 1 1 2 |,     1@0, 1@0 2@2",
        "FLUSHED,    2, 1 2 | 3 3,   1@0, 1@0 2@1 3@2",
        "FLUSHED,    2, 1 1 | 3 3,   1@0, 1@0 3@2",
        "PAGE_CACHE, 1, 1 2 3 | 3,   1@0, 1@0 2@1 3@2",
        // Only the batches after the recovery point refute the end of the checkpoint.
        "PAGE_CACHE, 1, 1 2 3 | 3,   1@0 3@2, 1@0 2@1 3@2",
        "CLEAN_STOP, 1, 1 2 3 | 3,   1@0 3@2, 1@0 3@2"
    })
    void batchesCompleteTheCheckpoint(
            Trust trust, long recoveryPoint, String batches, String checkpoint, String expected)
            throws IOException {
        segments(0, batches);
        log.checkpoint(checkpoint);
        log.trust = trust;
        log.recoveryPoint = recoveryPoint;

        assertEpochs(log.recover().epochs(), expected);
        assertEpochs(stored(), expected);
    }

    /// The first batch of a compacted copy can be after its log start offset.
    @ParameterizedTest
    @CsvSource({"1@0 2@3, 1@0", "1@1 2@3, 1@1"})
    void epochsOfTheCleanShutdownReplaceAnOutdatedCheckpoint(String atShutdown, String outdated)
            throws IOException {
        log.segment(0, withEpochs(1, "1 1 2"));
        log.checkpoint(atShutdown);
        log.recoveryPoint = 4;
        log.summarize();
        log.checkpoint(outdated);

        assertEpochs(log.recover().epochs(), atShutdown);
    }

    @Test
    void checkpointedStartOfATieredLogBringsBackEarlierEpochs() throws IOException {
        segments(0, "1 1 | 2 2");
        log.checkpoint("2@2");
        log.start = LogStart.of(true, 0L, null);

        assertEpochs(log.recover().epochs(), "1@0 2@2");
    }

    @ParameterizedTest
    @CsvSource({"10, 1@0 3@10", "11, 3@10"})
    void remoteEpochsAreUnknownIfTheCheckpointLacksTheFirstFlushedBatch(
            long recoveryPoint, String expected) throws IOException {
        segments(10, "3 3");
        log.start = LogStart.of(true, 0L, null);
        log.trust = Trust.FLUSHED;
        log.recoveryPoint = recoveryPoint;

        assertEpochs(log.recover().epochs(), expected);
    }

    /// The next recovery would take the start of the first stored epoch as the log start offset.
    @ParameterizedTest
    @CsvSource({
        "10, 0 3 3, 0@0, 0@0 3@11, 0@0 3@11",
        "10, 3 3 3, 0@0, 3@10,     0@0",
        "10, 3 3 3,    , 3@10,     ''",
        "0,  3 3 3,    , 3@0,      3@0"
    })
    void epochsWithoutThoseOfRemoteRecordsAreNotStored(
            long firstOffset,
            String batches,
            @Nullable String checkpoint,
            String recovered,
            String expectedOnDisk)
            throws IOException {
        segments(firstOffset, batches);
        log.delete(EpochCheckpoint.FILE_NAME);
        if (checkpoint != null) {
            log.checkpoint(checkpoint);
        }
        log.start = LogStart.of(true, null, null);

        assertEpochs(log.recover().epochs(), recovered);
        assertEpochs(stored(), expectedOnDisk);
    }

    @ParameterizedTest
    @CsvSource({"1 1 |, 0", "1 | 1 1 |, 1", "1 | 1, 1", "'', 9223372036854775807"})
    void logWithoutEpochsIsScannedFromItsLastSegmentWithRecords(String batches, long scannedFrom)
            throws IOException {
        segments(0, batches);
        log.checkpoint("");
        RecoveryRequest request = log.request();

        var plan =
                RecoveryPlan.prepare(
                        request,
                        new LostRecords(request, null),
                        new RecoveredEpochs(request, null));

        assertThat(plan.scanFromOffset()).isEqualTo(scannedFrom);
    }

    @ParameterizedTest
    @CsvSource({
        "0 0 1 2,       0, 3@4, 0@0 1@2 2@3 3@4",
        "1 9 1 2,       0, 3@4, 1@0 2@3 3@4",
        "1 1 2 2,       0, 3@2, 1@0 3@2",
        "1 1 2 2,       2, 2@2, 2@2",
        "1 1 | 2 2,     2, '',  2@2",
        "old 1 1 1,     0, '',  ''",
        "1 old 2 2,     0, '',  1@0 2@2",
        "1 1 old 2,     0, '',  1@0 2@3"
    })
    void readsTheEpochsBeforeTheKnownOnes(
            String batches, long startOffset, String known, String expected) throws IOException {
        assertEpochs(
                EarlierEpochs.extend(epochs(known), startOffset, 4, segments(0, batches)),
                expected);
    }

    @Test
    void readsOnlyTheSegmentsWhoseEpochsAreUnknown() throws IOException {
        List<Segment> segments = segments(0, "1 | 2 | 3");

        assertThat(log.calls(DiskCall.READ, () -> EarlierEpochs.read(1, 2, segments)))
                .containsOnly("1.log");
    }

    @ParameterizedTest
    @CsvSource({
        "1 7 1, 2, 1@0 2@5, 1@0 2@5",
        "1 7 1, 1, 1@0 2@5, 1@0",
        "1 2 2, 3, 1@0,     1@0 2@1",
        "2 2,   0, 1@0,     2@0",
        "2 3,   0, 3@1,     3@1"
    })
    void scannedBatchOutweighsTheCheckpointUnlessItIsAFlushedOutlier(
            String batches, long recoveryPoint, String checkpoint, String expected)
            throws IOException {
        Segment segment = segments(0, batches).getFirst();
        var scanned = new ScannedEpochs(epochs(checkpoint), recoveryPoint);

        new BatchInspection(SegmentExtent.of(segment, SegmentExtent.UNKNOWN_END), scanned)
                .finish(segment, BatchFileScan.LOOKUP_CHUNK_BYTES);

        assertEpochs(scanned.current(), expected);
    }

    @Test
    void rebuildKeepsCompactedEpochsInTheSegmentsThatAgree() throws IOException {
        log.segment(0, withEpochs(0, "1"), withEpochs(2, "3"));
        log.segment(3, withEpochs(3, "3 5"));
        var outdated = new OutdatedEpochs(epochs("1@0 2@1 3@2"), log.open(0, 3));

        assertEpochs(outdated.rebuild(0, 5), "1@0 2@1 3@2 5@4");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false", "old, false"})
    void lastBatchBelowAnOffsetMayBeInAnEarlierSegment(String epoch, boolean isOutdated)
            throws IOException {
        log.segment(0, withEpochs(0, epoch));
        log.segment(1, withEpochs(3, "1"));
        var outdated = new OutdatedEpochs(epochs("1@0"), log.open(0, 1));

        assertThat(outdated.isOutdatedBelow(3, true)).isEqualTo(isOutdated);
    }

    @Test
    void readErrorDoesNotConfirmTheCheckpoint() throws IOException {
        var outdated = new OutdatedEpochs(epochs("1@0"), segments(0, "1 2"));

        log.failEachRead(() -> {
            try {
                outdated.isOutdatedBelow(2, true);
            } finally {
                log.handles.close();
            }
        });
    }

    @Test
    void readEndsBeforeTheBatchAtItsLimit() throws IOException {
        assertEpochs(EarlierEpochs.read(0, 2, segments(0, "old 1 2")), "1@1");
    }
}
