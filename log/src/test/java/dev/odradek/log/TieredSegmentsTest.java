package dev.odradek.log;

import static dev.odradek.log.SimulatedLog.batchAt;
import static dev.odradek.log.SimulatedLog.timestampOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the copy of a tiered log's segments, and their local deletion afterwards.
final class TieredSegmentsTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final PartitionLog log = orders.log;
    private final LogTiering tiering = log.tiering();

    @BeforeEach
    void enableTiering() {
        log.reconfigure(log.config().with(SimulatedLog.TIERED));
    }

    private void verifyFirstSegment() throws IOException {
        try (var segment = (ClosedSegment) tiering.nextToCopy(0)) {
            segment.verify();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 6})
    void damagedSegmentIsReportedInsteadOfCopied(int wrongByte) throws IOException {
        orders.appendSegments(3, 1);
        verifyFirstSegment();

        try (var segment = (ClosedSegment) tiering.nextToCopy(0)) {
            files.corruptByte(2, wrongByte);
            assertThatThrownBy(segment::verify).isInstanceOf(DamagedSegmentException.class);
        }

        assertThat(orders.workers.damageReports).isEqualTo(1);
    }

    @Test
    void truncationDuringACopyIsNoDamage() {
        orders.appendSegments(3, 1);

        try (var segment = (ClosedSegment) tiering.nextToCopy(0)) {
            log.truncateTo(1);
            assertThatThrownBy(segment::verify).hasMessageContaining("truncated during the copy");
        }

        assertThat(log.isDamaged()).isFalse();
    }

    @Test
    void failedLeaseClosesItsFiles() {
        orders.appendSegments(3, 1);
        orders.flushAndCheckpoint();
        files.fail(DiskCall.OPEN, "0.timeindex", DiskError.NO_DESCRIPTORS);

        assertThatThrownBy(() -> tiering.nextToCopy(0)).isInstanceOf(LogFailureException.class);

        orders.handles.close();
        assertThat(orders.disk.openFiles()).isEmpty();
    }

    @Test
    void sizeLagOfZeroMakesEverySegmentDue() throws IOException {
        log.reconfigure(log.config().with(new TieringConfig(true, false, false, -1, 0, -1, 0)));
        orders.appendSegments(3, 0);

        try (var segment = (ClosedSegment) tiering.nextToCopy(0)) {
            assertThat(segment.endOffset()).isEqualTo(2);
        }
    }

    @Test
    void localDeletionWaitsForEverythingThatReplacesTheSegment() throws IOException {
        new LogScript(orders).append("t1 c1 / d / d");
        files.delete("2.snapshot");
        tiering.tieredUpTo(1);
        var unsynced = new ArrayList<List<String>>();
        files.before(DiskCall.RENAME, "0.log", () -> unsynced.add(files.unsynced()));

        log.maintenance().applyRetention();

        assertThat(unsynced)
                .singleElement()
                .satisfies(names -> assertThat(names).doesNotContain("0.log", "2.snapshot"));
        assertThat(files.names())
                .filteredOn(name -> name.startsWith("0."))
                .allMatch(name -> name.endsWith(".deleted"));
        orders.cutPowerAndRestart();
        assertThat(orders.log.hasProducer(1)).isTrue();
    }

    @Test
    void recordsAreDurablyDeletedBeforeTheirIndexesAndAfterTheirInventoryEntry() {
        orders.appendSegments(3, 3, 1);
        orders.flushAndCheckpoint();
        tiering.tieredUpTo(2);
        var seen = new ArrayList<Object>();
        files.before(
                DiskCall.RENAME,
                "0.index",
                () -> {
                    seen.add(orders.disk.durable(files.path("0.log")) == null);
                    seen.add(
                            SegmentInventory.read(orders.disk.mount(), SimulatedLog.DIRECTORY)
                                    .expects(0));
                });

        log.maintenance().applyRetention();

        assertThat(seen).containsExactly(true, false);
    }

    @Test
    void logWithRemoteRecordsRewritesNoEpochsAfterARestart() throws IOException {
        orders.appendSegments(3, 1);
        tiering.tieredUpTo(2);
        log.maintenance().applyRetention();

        orders.restart();

        assertThat(files.callsOf(orders.log.maintenance()::close))
                .noneMatch(call -> call.contains(EpochCheckpoint.FILE_NAME));
    }

    @Test
    void expiryAdvancesTheStartOffsetWithoutWriting() {
        orders.appendSegments(3, 3, 1);
        log.reconfigure(
                log.config()
                        .with(
                                new RetentionConfig(
                                        true, SimulatedLog.START_MS - timestampOf(4), -1, 0)));
        var raised = new AtomicInteger();
        log.listeners().onLogStartRaised(raised::incrementAndGet);

        assertThat(files.callsOf(log.maintenance()::expireTieredRecords)).isEmpty();
        log.deleteRecordsBefore(3);

        assertThat(log.logStartOffset()).isEqualTo(3);
        assertThat(raised).hasValue(1);
    }

    @Test
    void frozenLogExpiresNothing() {
        orders.appendSegments(3, 1);
        log.reconfigure(log.config().with(new RetentionConfig(true, 0, -1, 0)));
        LogMaintenance maintenance = log.maintenance();

        maintenance.freeze(true);
        maintenance.expireTieredRecords();
        maintenance.applyRetention();
        assertThat(log.logStartOffset()).isZero();

        maintenance.freeze(false);
        maintenance.expireTieredRecords();
        assertThat(log.logStartOffset()).isEqualTo(3);
    }

    @Test
    void onlySegmentIsRolledOnceItExceedsLocalRetention() {
        orders.append(3);
        log.reconfigure(log.config().with(new TieringConfig(true, false, false, -1, -1, 0, -1)));
        log.maintenance().applyRetention();
        assertThat(log.segmentCount()).isEqualTo(1);

        enableTiering();
        log.maintenance().applyRetention();
        assertThat(log.segmentCount()).isEqualTo(2);
    }

    @Test
    void extendsOnlyTheEpochsThatATieredLogStillHas() {
        orders.append(batchAt(5, 2));
        LeaderEpochs known = log.epochs();
        LeaderEpochs extended = LeaderEpochs.EMPTY.assign(1, 0).assign(2, 5);

        assertThat(tiering.extendEpochs(known, extended)).isTrue();
        assertThat(tiering.extendEpochs(known, LeaderEpochs.EMPTY)).isFalse();
        log.reconfigure(log.config().with(TieringConfig.DISABLED));
        assertThat(tiering.extendEpochs(log.epochs(), LeaderEpochs.EMPTY)).isFalse();

        assertThat(log.epochs().entries()).isEqualTo(extended.entries());
    }

    @Test
    void remoteEpochsAreDurableBeforeTheSegmentThatFollowsThem() {
        LeaderEpochs epochs = LeaderEpochs.EMPTY.assign(1, 2).assign(3, 12);
        var written = new ArrayList<byte[]>();
        files.before(
                DiskCall.OPEN,
                "20.log",
                () -> written.add(orders.disk.durable(files.path(EpochCheckpoint.FILE_NAME))));

        tiering.restartFrom(2, 20, epochs, new byte[0]);

        assertThat(written).containsExactly(EpochCheckpoint.encode(epochs.entries()));
    }

    @Test
    void ownConfigWithTheValuesOfTheUnknownOneIsKnown() {
        assertThat(TieringConfig.UNKNOWN.isUnknown()).isTrue();
        assertThat(new TieringConfig(true, true, false, -1, -1, 0, -1).isUnknown()).isFalse();
    }
}
