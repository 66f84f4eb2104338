package dev.odradek.log;

import static dev.odradek.log.SimulatedLog.batchAt;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentDamage;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.log.verify.SegmentInspection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a running log finds damage in its segments and in its state files.
final class LogScrubTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final LogRepair repair = orders.log.repair();

    private void appendFourSegments() {
        orders.appendSegments(3, 3, 3, 3);
        orders.flushAndCheckpoint();
    }

    private SegmentDamage scrub(long baseOffset) throws IOException {
        SegmentCheck check = requireNonNull(repair.scrub(baseOffset));
        while (check.step(1)) {
            assertThat(check.baseOffset()).isEqualTo(baseOffset);
        }
        return requireNonNull(check.result());
    }

    @Test
    void intactLogHasNoDamage() throws IOException {
        orders.appendSegments(3, 1, 3);

        assertThat(List.of(scrub(0), scrub(3), scrub(4))).containsOnly(SegmentDamage.NONE);
        assertThat(repair.scrub(5)).isNull();
        assertThat(orders.workers.damageReports).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0"})
    void abortNeedsNoIndexEntryIfItsRecordsAreDeleted(long startOffset, int problems)
            throws IOException {
        new LogScript(orders).append("t1 d a1 /");
        files.overwrite("0.txnindex", new byte[0]);
        var extent =
                new SegmentExtent(
                        SimulatedLog.DIRECTORY,
                        0,
                        3,
                        files.content("0.log").length,
                        LeaderEpochs.EMPTY);

        var inspection =
                new SegmentInspection(
                        orders.disk.mount(),
                        Disk.Access.READ,
                        extent,
                        SegmentInspection.Indexes.ALL,
                        startOffset);
        assertThat(inspection.step(Integer.MAX_VALUE)).isFalse();

        assertThat(inspection.result().indexes()).hasSize(problems);
    }

    @Test
    void reportsADamagedBatch() throws IOException {
        appendFourSegments();
        files.corrupt(5);

        scrub(3);

        assertThat(repair.unavailable()).map(DamagedRange::offsets).containsExactly("offset 5");
        assertThat(repair.committedReadsEnd()).isEqualTo(5);
        assertThat(orders.workers.damageReports).isEqualTo(1);
        orders.log.deleteRecordsBefore(6);
        assertThat(repair.unavailable()).isEmpty();
    }

    @Test
    void findsAShortenedIndex() throws IOException {
        appendFourSegments();
        files.shorten("3.index", OffsetIndex.ENTRY_BYTES);

        assertThat(scrub(3).indexes())
                .isEqualTo(Map.of(Kind.OFFSET_INDEX, "has 8 of its 16 bytes"));
    }

    @Test
    void findsAnIndexThatEndsInZeros() throws IOException {
        appendFourSegments();
        files.overwrite("3.index", new byte[2 * OffsetIndex.ENTRY_BYTES]);

        assertThat(scrub(3).indexes()).containsOnlyKeys(Kind.OFFSET_INDEX);
    }

    @Test
    void findsAWrongIndexEntry() throws IOException {
        appendFourSegments();
        orders.disk.flipBit(files.path("3.index"), 7 * 8);

        assertThat(scrub(3).indexes()).containsOnlyKeys(Kind.OFFSET_INDEX);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compactedLogMayLackTheAbortsThatItsSnapshotImplies(boolean wasCleaned) throws IOException {
        orders.checkpoints.wasCleaned = wasCleaned;
        new LogScript(orders).append("d / a1 /");
        try (var uncompacted = new SimulatedLog()) {
            new LogScript(uncompacted).append("t1 /");
            files.overwrite("1.snapshot", uncompacted.files.content("1.snapshot"));
        }

        assertThat(scrub(1).indexes().containsKey(Kind.TRANSACTION_INDEX)).isEqualTo(!wasCleaned);
    }

    @ParameterizedTest
    @CsvSource({
        "0\\..*,       0, false",
        "[03]\\..*,    3, false",
        "0\\.log,      0, true",
        "3\\..*,       3, true",
        "[36]\\..*,    6, true",
        "[06]\\..*,    6, true",
        "[0369]\\..*,  9, true"
    })
    void onlyAllFilesOfTheOldestSegmentsMayBeDeletedByHand(
            String deleted, long offset, boolean isDamage) throws IOException {
        appendFourSegments();
        files.deleteMatching(deleted);

        assertThat(scrub(offset).isEmpty()).isEqualTo(!isDamage);
    }

    @Test
    void truncationEndsTheCheckWithoutAResult() throws IOException {
        appendFourSegments();
        SegmentCheck check = requireNonNull(repair.scrub(3));
        assertThat(check.step(1)).isTrue();

        orders.log.truncateTo(5);

        assertThat(check.step(1)).isFalse();
        assertThat(check.result()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "0, 72, false",
        "0, 143, false",
        "0, 144, true",
        "2, 1000, false",
        "3, 1000, false"
    })
    void verifiesTheWholeBatchesOfARead(long offset, int sizeBytes, boolean isDamaged)
            throws IOException {
        orders.append(3);
        files.corrupt(1);

        Throwable failure = catchThrowable(() -> repair.verify(offset, sizeBytes));

        assertThat(failure instanceof LogFailureException).isEqualTo(isDamaged);
        assertThat(orders.log.isDamaged()).isEqualTo(isDamaged);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "2, 1", "5, 5"})
    void intactPrefixEndsAtTheDamageInItsSegment(long offset, long intact) throws IOException {
        appendFourSegments();
        files.corrupt(1);

        assertThat(repair.intactUpTo(offset)).isEqualTo(intact);
    }

    @Test
    void gapShowsAnEarlierCompactionUnlessItIsDamage() throws IOException {
        orders.appendSegments(3, 1);
        assertThat(repair.hasCompactionHistory()).isFalse();

        orders.append(batchAt(5));
        assertThat(repair.hasCompactionHistory()).isTrue();

        repair.suspect(5, "a wrong base offset");
        assertThat(repair.hasCompactionHistory()).isFalse();

        orders.compact();
        assertThat(repair.hasCompactionHistory()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"none, 0", "0.log, 3", "[03].log, 6", "3.log, 0", "[036].log, 9", "[0369].log, 0"})
    void findsTheOldestSegmentsWithoutFiles(String deleted, long until) throws IOException {
        appendFourSegments();
        files.deleteMatching(deleted);

        assertThat(repair.deletedUntil()).isEqualTo(until);
    }

    @Test
    void emptiedFilesCountAsDeletedUnlessTheLogIsTiered() throws IOException {
        appendFourSegments();
        files.shorten("0.log", 0);
        files.shorten("3.log", 1);
        assertThat(repair.deletedUntil()).isEqualTo(6);

        orders.log.reconfigure(orders.log.config().with(SimulatedLog.TIERED));
        assertThat(repair.deletedUntil()).isZero();
    }

    @Test
    void segmentThatWasAlwaysEmptyIsNotDeleted() throws IOException {
        orders.log.maintenance().skipTo(3);
        orders.append(1);

        assertThat(repair.deletedUntil()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "partition.metadata, 2, 1, true", "partition.metadata, 2, 1, false",
        "leader-epoch-checkpoint, 2, 1, true", "leader-epoch-checkpoint, 2, 1, false",
        "1.snapshot, 1, 0, true", "2.snapshot, 2, 0, false"
    })
    void rewritesAStateFile(String name, long segment, int counted, boolean isDeleted)
            throws IOException {
        new LogScript(orders).append("t1 / t1 / d");
        orders.flushAndCheckpoint();
        byte[] original = files.content(name);
        if (isDeleted) {
            files.delete(name);
        } else {
            orders.disk.flipBit(files.path(name), 8L * (original.length - 4));
        }

        assertThat(repair.scrubStateFiles(0)).isZero();
        assertThat(orders.disk.peek(files.path(name))).isNotEqualTo(original);
        assertThat(repair.scrubStateFiles(segment)).isEqualTo(counted);
        assertThat(files.content(name)).isEqualTo(original);
        assertThat(files.syncsOf(() -> repair.scrubStateFiles(segment))).isEmpty();
    }

    @Test
    void newLogNeedsNoEpochFile() throws IOException {
        assertThat(repair.scrubStateFiles(0)).isZero();

        files.delete(PartitionMetadata.FILE_NAME);
        assertThat(repair.scrubStateFiles(0)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"frozen", "closed", "deleted"})
    void writesNoStateFileOfALogThatIsNotInUse(String state) throws IOException {
        orders.appendSegments(1, 1);
        orders.flushAndCheckpoint();
        files.delete(PartitionMetadata.FILE_NAME, "1.snapshot");
        switch (state) {
            case "frozen" -> orders.log.maintenance().freeze(true);
            case "closed" -> orders.log.maintenance().abandon();
            default -> files.delete("1.log");
        }

        assertThat(repair.scrubStateFiles(1)).isZero();

        assertThat(files.names()).doesNotContain(PartitionMetadata.FILE_NAME, "1.snapshot");
    }
}
