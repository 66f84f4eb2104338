package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.LogTiering.Restart;
import dev.odradek.log.ReadBound;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.NodeCrashed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the two start offsets of a tiered log across restarts, config changes and replica moves.
final class TieredStartTest {
    private final TieredNode tiered = new TieredNode();

    private Map<?, Long> checkpoint() throws IOException {
        return OffsetCheckpoint.LOG_START.read(tiered.node.mount, tiered.node.logDirectory());
    }

    @Test
    void fullDiskAfterLosingBothCheckpointsDoesNotAdvanceTheLogStart() throws IOException {
        tiered.appendSegments(3);
        tiered.tier(9);
        tiered.node.disk.kill();
        Disk disk = tiered.node.disk.mount();
        disk.delete(MovingNode.A.resolve(OffsetCheckpoint.LOG_START.fileName()));
        disk.delete(tiered.log().directory().resolve(EpochCheckpoint.FILE_NAME));
        tiered.node.config =
                tiered.node
                        .config
                        .with(TieringConfig.UNKNOWN)
                        .with(new FlushConfig(1, Long.MAX_VALUE));
        tiered.node.disk.fail(
                DiskCall.WRITE,
                path -> path.toString().contains(OffsetCheckpoint.LOG_START.fileName()),
                1,
                DiskError.NO_SPACE);

        tiered.node.open();
        tiered.node.tasks.runDue();
        assertThat(tiered.node.directories.isOffline(MovingNode.A)).isTrue();
        tiered.node.disk.kill();
        tiered.start();

        assertThat(tiered.offsets()).containsExactly(0L, 10L, 30L);
    }

    private void deleteWhileDown(Path file) throws IOException {
        tiered.node.disk.cutPower();
        tiered.node.disk.mount().delete(file);
        tiered.node.disk.kill();
    }

    /// KAFKA-15351.
    @ParameterizedTest
    @ValueSource(strings = {"clean shutdown", "process crash", "power failure", "lost checkpoint"})
    void restartKeepsLogStartEpochsAndProducers(String cause) throws IOException {
        tiered.appendSegments(3);
        assertThat(tiered.tiering().raiseLogStart(5)).isTrue();
        tiered.tier(29);
        List<EpochEntry> epochs = tiered.log().epochs().entries();
        List<ActiveProducer> producers = tiered.log().activeProducers();
        switch (cause) {
            case "clean shutdown" -> tiered.stop();
            case "process crash" -> tiered.node.disk.kill();
            case "power failure" -> tiered.node.disk.cutPower();
            default -> deleteWhileDown(MovingNode.A.resolve(OffsetCheckpoint.LOG_START.fileName()));
        }
        tiered.start();
        assertThat(tiered.offsets()).containsExactly(5L, 30L, 30L);
        assertThat(tiered.log().epochs().entries()).hasSize(3).isEqualTo(epochs);
        assertThat(tiered.log().activeProducers()).hasSize(1).isEqualTo(producers);
        assertThat(checkpoint()).isEqualTo(Map.of(MovingNode.ORDERS, 5L));
    }

    /// Without their epochs, the remote records would be in the log, but unreadable.
    @Test
    void epochsReachBackToALogStartThatACrashRestores() throws IOException {
        tiered.appendSegments(3);
        tiered.tier(19);
        tiered.log().deleteRecordsBefore(15);
        tiered.appendSegments(1);
        tiered.log().maintenance().flush();

        tiered.cutPowerAndStart();

        assertThat(tiered.log().epochs().epochForOffset(tiered.log().logStartOffset()))
                .isNotNegative();
    }

    private void loseFirstListedSegment() throws IOException {
        tiered.appendSegments(3);
        tiered.node.tasks.runDue();
        tiered.log().deleteRecordsBefore(5);
        AllCheckpoints.of(tiered.node.directories).writeLogStarts();
        for (Kind kind : Kind.values()) {
            deleteWhileDown(tiered.file(0, kind));
        }
        tiered.start();
    }

    /// A node with tiered storage loads every log as tiered. A later start would delete the records
    /// on the followers too.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostFirstSegmentDoesNotCountAsRemote(boolean isTiered) throws IOException {
        tiered.configure(isTiered ? TieredNode.TIERED : TieringConfig.DISABLED);

        loseFirstListedSegment();
        tiered.tier(-1);

        assertThat(tiered.offsets()).containsExactly(5L, 5L, 30L);
        assertThat(tiered.log().isDamaged()).isTrue();
    }

    @Test
    void lostFirstSegmentNeedsNoRepairIfItWasCopied() throws IOException {
        tiered.configure(TieredNode.localRetention(-1, -1));

        loseFirstListedSegment();
        tiered.tier(19);

        assertThat(tiered.offsets()).containsExactly(5L, 10L, 30L);
        assertThat(tiered.log().isDamaged()).isFalse();
        assertThat(tiered.log().activeProducers()).hasSize(1);
        assertThat(tiered.log().epochs().epochForOffset(5)).isZero();
    }

    @Test
    void lostEpochsDoNotAdvanceTheLogStart() throws IOException {
        tiered.appendSegments(3);
        tiered.log().maintenance().flush();
        tiered.tier(9);
        deleteWhileDown(tiered.log().directory().resolve(EpochCheckpoint.FILE_NAME));
        tiered.start();
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 30L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "", "\0\0\0", "0\n", "0\n3\n0 0\n", "0\n3\n0 0\n1 10\n2 2"})
    void losingBothCheckpointsDoesNotAdvanceTheLogStart(String epochFile) throws IOException {
        tiered.appendSegments(3);
        tiered.tier(9);
        Path file = tiered.log().directory().resolve(EpochCheckpoint.FILE_NAME);
        tiered.stop();
        tiered.node
                .disk
                .mount()
                .delete(MovingNode.A.resolve(OffsetCheckpoint.LOG_START.fileName()));
        tiered.node.disk.mount().delete(file);
        if (!epochFile.equals("missing")) {
            tiered.node
                    .disk
                    .mount()
                    .writeAtomically(file, epochFile.getBytes(StandardCharsets.UTF_8));
        }

        assertThat(TieredLog.find(tiered.node.disk.mount(), MovingNode.A, _ -> true)).isNotNull();
        tiered.start();
        assertThat(tiered.log().epochs().entries())
                .containsExactly(new EpochEntry(1, 10), new EpochEntry(2, 20));
        tiered.log().maintenance().flush();
        tiered.node.disk.kill();
        tiered.start();

        assertThat(tiered.offsets()).containsExactly(0L, 10L, 30L);
    }

    @Test
    void rebuiltEpochsDoNotShowWhereTheLogStarts() throws IOException {
        tiered.appendSegments(3);
        tiered.log().maintenance().flush();
        tiered.tier(9);
        deleteWhileDown(tiered.log().directory().resolve(EpochCheckpoint.FILE_NAME));
        tiered.start();
        tiered.stop();
        assertThat(TieredLog.find(tiered.node.disk.mount(), MovingNode.A, _ -> true)).isNotNull();
        tiered.node
                .disk
                .mount()
                .delete(MovingNode.A.resolve(OffsetCheckpoint.LOG_START.fileName()));
        tiered.start();

        assertThat(tiered.offsets()).containsExactly(0L, 10L, 30L);
    }

    @Test
    void logThatIsNotTieredStartsAtItsFirstSegment() throws IOException {
        tiered.configure(TieringConfig.DISABLED);
        tiered.appendSegments(3);
        tiered.log().maintenance().flush();
        tiered.retention(-1, 1);
        tiered.tier(-1);
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(20L, 20L, 30L);
        tiered.node.tasks.runDue();
        assertThat(checkpoint()).isEmpty();
    }

    @Test
    void logThatBecomesTieredKeepsItsStart() throws IOException {
        tiered.configure(TieringConfig.DISABLED);
        tiered.appendSegments(3);
        tiered.log().maintenance().flush();
        tiered.retention(-1, 1);
        tiered.tier(-1);
        tiered.configure(TieredNode.TIERED);
        tiered.node.tasks.runDue();
        assertThat(checkpoint()).isEqualTo(Map.of(MovingNode.ORDERS, 20L));
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(20L, 20L, 30L);
    }

    /// The deleted records were never copied, so they must not count as remote.
    @ParameterizedTest
    @CsvSource({
        "0, DeleteRecords",
        "5, DeleteRecords",
        "0, retention",
        "5, retention",
        "5, restart"
    })
    void logThatBecomesTieredWhileTheNodeIsDownKeepsItsStart(long checkpointed, String deletion) {
        tiered.configure(TieringConfig.DISABLED);
        tiered.appendSegments(3);
        tiered.log().maintenance().flush();
        tiered.log().deleteRecordsBefore(checkpointed);
        tiered.node.tasks.runDue();
        AllCheckpoints.of(tiered.node.directories).writeLogStarts();
        switch (deletion) {
            case "DeleteRecords" -> tiered.log().deleteRecordsBefore(20);
            case "retention" -> tiered.retention(-1, 1);
            default -> tiered.log().truncateFullyAndStartAt(20);
        }
        tiered.log().maintenance().applyRetention();

        tiered.configureForNextStart(TieredNode.TIERED);
        tiered.cutPowerAndStart();

        assertThat(tiered.offsets()).startsWith(20L, 20L);
    }

    @Test
    void disablingGivesUpRemoteRecordsEvenIfTieringIsEnabledAgain() {
        tiered.appendSegments(3);
        tiered.tier(19);
        tiered.configure(TieringConfig.DISABLED);
        assertThat(tiered.offsets()).containsExactly(20L, 20L, 30L);
        assertThat(tiered.tiering().lastTieredOffset()).isEqualTo(-1);
        tiered.log().maintenance().flush();
        assertThat(tiered.tiering().raiseLogStart(20)).isTrue();
        assertThat(tiered.log().epochs().entries()).containsExactly(new EpochEntry(2, 20));
        tiered.configureForNextStart(TieredNode.TIERED);
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(20L, 20L, 30L);
    }

    @Test
    void disablingDuringLocalDeletionLeavesNoRemoteRecords() {
        tiered.appendSegments(2);
        tiered.node.disk.onCall((call, _) -> {
            if (call == DiskCall.FORCE) {
                tiered.configure(TieringConfig.DISABLED);
            }
        });
        tiered.tier(9);
        assertThat(tiered.offsets()).containsExactly(10L, 10L, 20L);
    }

    /// Redpanda issue 27952.
    @Test
    void raisedLogStartIsDurableOrReportedAsFailed() {
        tiered.appendSegments(2);
        tiered.tier(19);
        assertThat(tiered.tiering().raiseLogStart(21)).isFalse();
        tiered.node.disk.fail(DiskCall.WRITE, _ -> true, 1, DiskError.NO_SPACE);
        assertThatThrownBy(() -> tiered.tiering().raiseLogStart(7))
                .isInstanceOf(LogFailureException.class);
        assertThat(tiered.tiering().raiseLogStart(7)).isTrue();
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(7L, 20L, 20L);
    }

    @Test
    void truncationBelowTheLocalStartKeepsTheLogStart() {
        tiered.appendSegments(3);
        tiered.log().deleteRecordsBefore(5);
        tiered.tier(19);
        assertThat(tiered.log().truncateTo(20)).isTrue();
        assertThat(tiered.offsets()).containsExactly(5L, 20L, 20L);
        assertThat(tiered.log().activeProducers())
                .map(ActiveProducer::lastSequence)
                .containsExactly(19);
        assertThat(tiered.log().truncateTo(15)).isTrue();
        assertThat(tiered.offsets()).containsExactly(5L, 5L, 5L);
    }

    // --- Restarting from remote storage ----------------------------------------------------------

    /// Returns the snapshot of a leader whose transaction, begun at offset 0, is open at offset 1.
    private static byte[] snapshotWithOpenTransaction() throws IOException {
        var leader = new TieredNode();
        leader.append(batch().producer(8, 0, 0).transactional().of("open"));
        leader.log().roll();
        return leader.node.mount.read(leader.file(1, Kind.PRODUCER_SNAPSHOT));
    }

    @Test
    void restartedLogWaitsForATransactionThatBeganRemotely() throws IOException {
        var epochs = LeaderEpochs.of(List.of(new EpochEntry(0, 0), new EpochEntry(3, 1)));
        assertThat(tiered.tiering().restartFrom(0, 1, epochs, snapshotWithOpenTransaction()))
                .isEqualTo(Restart.RESTARTED);
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(0L, 1L, 1L);
        assertThat(tiered.log().epochs().entries()).containsExactly(new EpochEntry(0, 0));
        assertThat(tiered.log().lastStableOffset()).isZero();
        assertThat(tiered.log().read(0, 100, ReadBound.LAST_STABLE, true))
                .isInstanceOfSatisfying(
                        LogSlice.class, slice -> assertThat(slice.isEmpty()).isTrue());
        tiered.append(batch().producer(8, 0, -1).transactional().marker(false, 0));
        assertThat(tiered.log().lastStableOffset()).isEqualTo(2);
        assertThat(tiered.tiering().abortedTransactions(0, 2).transactions())
                .containsExactly(new AbortedTransaction(8, 0, 1, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void keepsSegmentUntilItsProducersFitOnTheDisk(int segments) throws IOException {
        tiered.appendSegments(segments);
        tiered.log().maintenance().flush();
        Path snapshot = tiered.file(10, Kind.PRODUCER_SNAPSHOT);
        tiered.node.disk.mount().delete(snapshot);
        tiered.node.disk.capacityBytes(0);

        tiered.lease(0).close();
        tiered.tier(9);
        assertThat(tiered.offsets()).containsExactly(0L, 0L, 10L * segments);

        tiered.node.disk.capacityBytes(Long.MAX_VALUE);
        tiered.tier(9);
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 10L * segments);
        assertThat(tiered.log().activeProducers()).hasSize(1);
    }

    private void expireOnAFullDisk() throws IOException {
        tiered.appendSegments(3);
        tiered.log().maintenance().flush();
        tiered.tier(9);
        tiered.node.disk.capacityBytes(0);
        tiered.retention(-1, 1);
        tiered.tier(9);
        assertThat(checkpoint().values()).containsExactly(0L);
        tiered.node.disk.capacityBytes(Long.MAX_VALUE);
        tiered.retention(-1, -1);
    }

    @Test
    void expiryFreesADiskThatIsTooFullForTheMark() throws IOException {
        tiered.node.disk.fail(
                DiskCall.OPEN, path -> path.endsWith(".odradek-start-20"), 1, DiskError.NO_SPACE);

        expireOnAFullDisk();

        assertThat(tiered.node.mount.list(tiered.log().directory()))
                .doesNotContain(".odradek-start-20");
        assertThat(tiered.log().failure()).isNull();
        assertThat(tiered.offsets()).containsExactly(20L, 20L, 30L);
    }

    @Test
    void expiryOnAFullDiskSurvivesAPowerCut() throws IOException {
        expireOnAFullDisk();

        tiered.cutPowerAndStart();

        assertThat(tiered.offsets()).containsExactly(20L, 20L, 30L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkpointReplacesTheMarkOfAFullDisk(boolean restarts) throws IOException {
        expireOnAFullDisk();
        if (restarts) {
            tiered.cutPowerAndStart();
        }
        Path mark = tiered.log().directory().resolve(".odradek-start-20");
        assertThat(tiered.node.mount.exists(mark)).isTrue();

        tiered.log().maintenance().applyRetention();

        assertThat(checkpoint().values()).containsExactly(20L);
        assertThat(tiered.node.mount.exists(mark)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void truncationLowersTheMarkOfAFullDisk(boolean fully) throws IOException {
        expireOnAFullDisk();
        if (fully) {
            tiered.log().truncateFullyAndStartAt(10);
        } else {
            tiered.log().truncateTo(10);
        }

        tiered.cutPowerAndStart();

        assertThat(tiered.offsets()).containsExactly(10L, 10L, 10L);
    }

    @Test
    void restartWaitsUntilAFullDiskHasSpace() throws IOException {
        tiered.appendSegments(1);
        byte[] snapshot = snapshotWithOpenTransaction();
        LeaderEpochs epochs = tiered.log().epochs();
        tiered.node.disk.capacityBytes(tiered.node.disk.usedBytes());
        assertThatThrownBy(() -> tiered.appendSegments(1)).isInstanceOf(LogFailureException.class);
        assertThatThrownBy(() -> tiered.tiering().restartFrom(0, 50, epochs, snapshot))
                .hasMessageContaining("the disk is full");

        tiered.node.disk.capacityBytes(Long.MAX_VALUE);
        assertThat(tiered.tiering().restartFrom(0, 50, epochs, snapshot))
                .isEqualTo(Restart.RESTARTED);
    }

    @Test
    void rejectedRestartDoesNotTouchTheDisk() throws IOException {
        tiered.appendSegments(1);
        byte[] snapshot = snapshotWithOpenTransaction();
        byte[] corrupt = snapshot.clone();
        corrupt[20] ^= 1;
        LeaderEpochs epochs = tiered.log().epochs();
        long calls = tiered.node.disk.calls();
        assertThat(tiered.tiering().restartFrom(0, 50, epochs, corrupt))
                .isEqualTo(Restart.CORRUPT_SNAPSHOT);
        tiered.configure(TieringConfig.DISABLED);
        assertThat(tiered.tiering().restartFrom(0, 50, epochs, snapshot))
                .isEqualTo(Restart.NOT_TIERED);
        assertThat(tiered.node.disk.calls()).isEqualTo(calls);
        assertThat(tiered.offsets()).containsExactly(0L, 0L, 10L);
    }

    @Test
    void restartsWithoutProducersIfTheSnapshotIsEmpty() {
        tiered.appendSegments(1);
        assertThat(tiered.tiering().restartFrom(3, 50, tiered.log().epochs(), new byte[0]))
                .isEqualTo(Restart.RESTARTED);
        assertThat(tiered.offsets()).containsExactly(3L, 50L, 50L);
        assertThat(tiered.log().activeProducers()).isEmpty();
    }

    // --- Replica moves ---------------------------------------------------------------------------

    private void awaitMove() {
        assertThat(
                        tiered.node.tasks.runUntil(
                                () -> tiered.node.directories.moves().count() == 0, 60_000))
                .as("the move completes")
                .isTrue();
    }

    /// KAFKA-16711.
    @Test
    void localRetentionContinuesAfterAMove() {
        var rolls = new AtomicInteger();
        tiered.appendSegments(3);
        tiered.tier(9);
        tiered.tiering().tieredUpTo(19);
        tiered.node.tasks.runDue();
        tiered.log().listeners().onRoll(rolls::incrementAndGet);
        tiered.node.move(MovingNode.B);
        awaitMove();
        assertThat(tiered.node.logDirectory()).isEqualTo(MovingNode.B);
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 30L);
        tiered.log().maintenance().applyRetention();
        assertThat(tiered.offsets()).containsExactly(0L, 20L, 30L);
        tiered.log().roll();
        tiered.node.tasks.runDue();
        assertThat(rolls).hasValue(1);
    }

    @Test
    void moveContinuesAfterLocalRetentionOvertakesIt() {
        tiered.appendSegments(3);
        tiered.node.move(MovingNode.B);
        tiered.node.tasks.runUntil(
                () -> Objects.requireNonNull(tiered.node.future(MovingNode.B)).offsetLag() < 30,
                1_000);
        assertThat(Objects.requireNonNull(tiered.node.future(MovingNode.B)).offsetLag())
                .isEqualTo(20);
        tiered.tier(19);
        awaitMove();
        assertThat(tiered.node.logDirectory()).isEqualTo(MovingNode.B);
        assertThat(tiered.offsets()).containsExactly(0L, 20L, 30L);
    }

    /// KAFKA-16711.
    @Test
    void moveKeepsRemoteStateAcrossAPowerFailureAtEveryDiskCall() {
        for (int call = 1; ; call++) {
            var moving = new TieredNode();
            moving.append(batch().producer(8, 0, 0).transactional().of("aborted"));
            moving.log().roll();
            moving.append(batch().producer(8, 0, -1).transactional().marker(false, 0));
            moving.log().appendAsLeader(batch().of("next epoch"), 2, AppendOrigin.CLIENT);
            moving.log().roll();
            moving.log().maintenance().flush();
            moving.tier(0);
            moving.node.disk.crashIn(call);
            try {
                moving.node.move(MovingNode.B);
                moving.node.tasks.runForMs(5_000);
            } catch (NodeCrashed e) {
                // The node restarts below.
            }
            boolean crashed = moving.node.disk.isCrashed();
            moving.cutPowerAndStart();
            moving.node.move(MovingNode.B);
            moving.node.tasks.runForMs(5_000);
            moving.cutPowerAndStart();

            assertThat(moving.node.logDirectory()).as("call %d", call).isEqualTo(MovingNode.B);
            assertThat(moving.offsets()).as("call %d", call).containsExactly(0L, 1L, 3L);
            assertThat(moving.log().epochs().entries())
                    .as("call %d", call)
                    .containsExactly(new EpochEntry(0, 0), new EpochEntry(2, 2));
            assertThat(moving.tiering().abortedTransactions(0, 3).transactions())
                    .as("call %d", call)
                    .containsExactly(new AbortedTransaction(8, 0, 1, 2));
            if (!crashed) {
                return;
            }
        }
    }
}
