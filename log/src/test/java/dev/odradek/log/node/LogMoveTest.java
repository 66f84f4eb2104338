package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.C;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static dev.odradek.log.node.MovingNode.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.ActiveProducer;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.Batches;
import dev.odradek.log.CleanedLog;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.log.node.LogDirectoryView.FutureLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests moving a log from directory A to directory B while it is in use.
final class LogMoveTest {
    private final MovingNode node = new MovingNode(1);

    private void awaitMove() {
        assertThat(node.tasks.runUntil(() -> node.directories.moves().count() == 0, 60_000))
                .as("the move completes")
                .isTrue();
    }

    private void startWith(int count) {
        node.start();
        node.append(count);
    }

    @Test
    void movesLogDuringAppends() throws IOException {
        startWith(30);
        assertThat(node.move(B)).isEqualTo(ErrorCode.NONE);
        node.append(3);
        assertThat(node.logDirectory()).isEqualTo(A);
        assertThat(node.future(B)).extracting(FutureLog::offsetLag).isEqualTo(33L);
        node.controllerResponds = false;
        node.tasks.runForMs(1_000);
        assertThat(node.future(B)).extracting(FutureLog::offsetLag).isEqualTo(0L);
        assertThat(node.reportedAssignments).containsExactly(id(B));
        // The move keeps copying until the controller acknowledges the new assignment.
        node.append(5);
        node.directories.moves().resume(ORDERS);
        node.tasks.runForMs(1_000);
        assertThat(node.logDirectory()).isEqualTo(A);
        List<String> expected = TestNode.values(node.log());
        PartitionLog before = node.log();
        List<ActiveProducer> producers = before.activeProducers();

        node.directories.moves().move(ORDERS, A.toString());
        assertThat(node.future(B)).isNull();
        assertThat(node.names(A)).containsExactly("orders-0");
        node.tasks.runDue();
        // The reported assignment is reverted.
        assertThat(node.reportedAssignments).containsExactly(id(B), id(A));
        node.controllerResponds = true;
        node.move(B);
        node.beforeSwap = () -> node.append(2);
        awaitMove();

        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(node.future(B)).isNull();
        assertThat(node.log().logEndOffset()).isEqualTo(40);
        assertThat(node.log().highWatermark()).isEqualTo(40);
        assertThat(node.log().recoveryPoint()).isEqualTo(40);
        assertThat(TestNode.values(node.log()))
                .hasSize(40)
                .startsWith(expected.toArray(new String[0]));
        assertThat(producers).hasSize(1);
        assertThat(node.log().epochs().entries()).isEqualTo(before.epochs().entries());
        assertThat(node.names(A)).singleElement().asString().endsWith("-delete");
        node.append(4);
        node.tasks.runForMs(120_000);
        assertThat(node.names(A)).isEmpty();
        assertThat(node.names(B)).containsExactly("orders-0");

        node.directories.close(1);
        PartitionLog again = node.start();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(again.logEndOffset()).isEqualTo(44);
    }

    @Test
    void pacedMoveGainsOnFasterWritesAtItsRate() {
        startWith(200);
        long backlogBytes = node.log().sizeBytes();
        node.directories.moves().pace(true, backlogBytes / 20.0);
        node.move(B);

        int seconds = 0;
        for (; seconds < 60 && node.directories.moves().count() > 0; seconds++) {
            node.append(30);
            node.tasks.runForMs(1_000);
        }

        assertThat(seconds).isBetween(18, 26);
        assertThat(node.logDirectory()).isEqualTo(B);
    }

    @Test
    void runningMoveStaysPacedAndLaterOneIsNot() {
        startWith(200);
        double rate = node.log().sizeBytes() / 20.0;
        node.directories.moves().pace(true, rate);
        node.move(B);
        node.tasks.runForMs(1_000);

        node.directories.moves().pace(false, rate);
        node.tasks.runForMs(10_000);
        assertThat(node.logDirectory()).isEqualTo(A);
        awaitMove();
        node.move(A);
        node.tasks.runForMs(1_000);

        assertThat(node.logDirectory()).isEqualTo(A);
    }

    /// Retries of batches that were acknowledged before the move are recognized as duplicates after
    /// it.
    @Test
    void movePreservesRecentProducerBatches() {
        startWith(10);
        node.move(B);
        awaitMove();
        for (int offset = 5; offset < 10; offset++) {
            var outcome =
                    node.log()
                            .appendAsLeader(
                                    batch().producer(7, 0, offset).of("again"),
                                    0,
                                    AppendOrigin.CLIENT);
            assertThat(outcome).isInstanceOf(AppendOutcome.Duplicate.class);
            assertThat(((AppendOutcome.Duplicate) outcome).baseOffset()).isEqualTo(offset);
        }
    }

    @Test
    void movePreservesOpenTransaction() {
        startWith(10);
        node.log()
                .appendAsLeader(
                        batch().producer(9, 0, 0).transactional().of("open"),
                        0,
                        AppendOrigin.REPLICATION);
        node.log().highWatermark(11);
        node.move(B);
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(node.log().lastStableOffset()).isEqualTo(10);

        node.log()
                .appendAsLeader(
                        batch().producer(9, 0, -1).marker(true, 5), 0, AppendOrigin.COORDINATOR);
        node.log().highWatermark(12);
        assertThat(node.log().lastStableOffset()).isEqualTo(12);
    }

    @Test
    void moveRemovesLogFromSourceCheckpoints() throws IOException {
        startWith(10);
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        AllCheckpoints.of(node.directories).writeHighWatermarks();
        node.beforeSwap = () -> node.log().deleteRecordsBefore(3);
        node.move(B);
        awaitMove();
        for (OffsetCheckpoint kind : OffsetCheckpoint.values()) {
            assertThat(kind.read(node.mount, A)).as("%s", kind).doesNotContainKey(ORDERS);
        }
        assertThat(OffsetCheckpoint.LOG_START.read(node.mount, B)).containsEntry(ORDERS, 3L);
        assertThat(OffsetCheckpoint.RECOVERY_POINT.read(node.mount, B)).containsEntry(ORDERS, 10L);
        assertThat(OffsetCheckpoint.HIGH_WATERMARK.read(node.mount, B)).containsEntry(ORDERS, 10L);
    }

    @Test
    void readsStartedBeforeSwapComplete() throws IOException {
        startWith(10);
        var slice = (LogSlice) node.log().read(0, 1_000, ReadBound.HIGH_WATERMARK, true);
        PartitionLog before = node.log();
        node.move(B);
        awaitMove();

        var bytes = io.netty.buffer.Unpooled.buffer();
        slice.readInto(bytes);
        slice.release();
        assertThat(Batches.values(bytes)).startsWith("value 0 of epoch 0");
        assertThatThrownBy(() -> before.read(0, 1_000, ReadBound.LOG_END, true))
                .isInstanceOf(LogFailureException.class);
        node.tasks.runForMs(120_000);
        assertThat(node.directories.offlineCount()).isZero();
    }

    @Test
    void futureLogFollowsTruncation() throws IOException {
        startWith(20);
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        node.log().truncateTo(12);
        MovingNode.append(node.log(), 3, 1);
        node.tasks.runForMs(1_000);
        assertThat(Objects.requireNonNull(node.future(B)).log().logEndOffset()).isEqualTo(15);
        node.log().truncateFullyAndStartAt(100);
        MovingNode.append(node.log(), 3, 2);
        node.tasks.runForMs(1_000);
        List<String> expected = TestNode.values(node.log());
        accept();
        awaitMove();

        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(node.log().logStartOffset()).isEqualTo(100);
        assertThat(TestNode.values(node.log())).isEqualTo(expected).hasSize(3);
        assertThat(node.log().latestEpoch()).isEqualTo(2);
    }

    /// Requests the move again, now with a controller that responds.
    private void accept() {
        node.controllerResponds = true;
        node.move(A);
        node.move(B);
    }

    @Test
    void movePreservesLogStartOffset() throws IOException {
        node.start();
        PartitionLog log = node.log();
        for (int i = 0; i < 4; i++) {
            log.appendAsLeader(batch().of("a" + i, "b" + i, "c" + i), 0, AppendOrigin.CLIENT);
        }
        log.highWatermark(12);
        // The new log start offset is inside a batch.
        log.deleteRecordsBefore(4);
        node.beforeSwap = () -> log.deleteRecordsBefore(7);
        node.move(B);
        awaitMove();

        assertThat(node.log().logStartOffset()).isEqualTo(7);
        assertThat(node.log().logEndOffset()).isEqualTo(12);
        node.directories.abandon();
        node.disk.kill();
        assertThat(node.start().logStartOffset()).isEqualTo(7);
    }

    @Test
    void movesEmptyLog() throws IOException {
        node.start();
        node.move(B);
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        node.append(1);
        node.log().deleteRecordsBefore(1);
        node.log().maintenance().applyRetention();
        node.move(C);
        awaitMove();
        assertThat(node.log().logStartOffset()).isEqualTo(1);
        assertThat(TestNode.values(node.log())).isEmpty();
        node.append(1);
        assertThat(node.log().logEndOffset()).isEqualTo(2);
    }

    @Test
    void pausesCleaningDuringMoveAndKeepsLogCompacted() throws IOException {
        node.config = CleanedLog.COMPACT.with(CleanedLog.COMPACT.segments().withSegmentBytes(300));
        PartitionLog log = node.start();
        for (int i = 0; i < 6; i++) {
            CleanedLog.append(
                    log, batch().at(SimClock.WALL_START_MS).pairs("a=" + "x".repeat(200) + i));
        }
        var cleaner = node.directories.cleaner();
        cleaner.start(new CleanerLimits(true, 0, 1 << 20, 0.9, 1 << 16, Double.MAX_VALUE, 15_000));
        assertThat(cleaner.cleanOne()).isTrue();
        for (int i = 0; i < 6; i++) {
            CleanedLog.append(
                    log, batch().at(SimClock.WALL_START_MS).pairs("a=" + "y".repeat(200) + i));
        }
        Map<String, String> table = CleanedLog.table(log);
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        assertThat(cleaner.cleanOne()).isFalse();
        List<String> pairs = CleanedLog.pairs(log);
        // Recovery must not treat the offset gaps of compaction as data loss, in the future log
        // either.
        node.directories.abandon();
        node.disk.cutPower();
        node.controllerResponds = true;
        log = node.start();
        assertThat(CleanedLog.pairs(log)).isEqualTo(pairs);
        cleaner = node.directories.cleaner();
        cleaner.start(new CleanerLimits(true, 0, 1 << 20, 0.9, 1 << 16, Double.MAX_VALUE, 15_000));
        assertThat(cleaner.cleanOne()).isFalse();
        awaitMove();

        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(CleanedLog.pairs(node.log())).isEqualTo(pairs);
        node.directories.abandon();
        node.disk.cutPower();
        log = node.start();
        assertThat(CleanedLog.pairs(log)).isEqualTo(pairs);
        cleaner = node.directories.cleaner();
        cleaner.start(new CleanerLimits(true, 0, 1 << 20, 0.9, 1 << 16, Double.MAX_VALUE, 15_000));
        assertThat(cleaner.cleanOne()).isTrue();
        assertThat(CleanedLog.table(node.log())).isEqualTo(table);
        assertThat(CleanedLog.pairs(node.log())).hasSizeLessThan(pairs.size());
    }

    @Test
    void newDestinationCancelsEarlierMove() {
        startWith(10);
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        assertThat(node.move(B)).isEqualTo(ErrorCode.NONE);
        assertThat(node.names(B)).hasSize(1);
        node.controllerResponds = true;
        assertThat(node.move(C)).isEqualTo(ErrorCode.NONE);
        awaitMove();
        node.tasks.runForMs(120_000);
        assertThat(node.logDirectory()).isEqualTo(C);
        assertThat(node.names(A)).isEmpty();
        assertThat(node.names(B)).isEmpty();
        assertThat(node.assigned).isEqualTo(id(C));
    }

    /// A broker reassigns the replica like this when the source directory has free space again.
    @Test
    void reportsDestinationEvenIfReassignedBeforeSwap() {
        startWith(10);
        node.beforeSwap = () -> node.assigned = id(A);
        node.move(B);
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(node.assigned).isEqualTo(id(B));
    }

    @Test
    void rejectsInvalidDestinationsLikeKafka() {
        startWith(1);
        var moves = node.directories.moves();
        node.directories.cordon(List.of(C));
        assertThat(moves.validateDestination("/nowhere")).isEqualTo(ErrorCode.LOG_DIR_NOT_FOUND);
        assertThat(moves.validateDestination("a")).isEqualTo(ErrorCode.LOG_DIR_NOT_FOUND);
        assertThat(moves.validateDestination("/c")).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        assertThat(moves.validateDestination("/b")).isEqualTo(ErrorCode.NONE);
        var failing =
                node.directories.create(
                        new dev.odradek.wire.TopicPartition("orders", 1),
                        MovingNode.TOPIC,
                        node.config,
                        id(C));
        node.disk.fail(DiskCall.WRITE, in(C), 1, DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> MovingNode.append(failing, 1, 0))
                .isInstanceOf(LogFailureException.class);
        node.tasks.runForMs(100);
        assertThat(moves.validateDestination("/c")).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        // No future log is created while a directory is offline, because that directory may already
        // hold one.
        assertThat(node.move(B)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(node.move(A)).isEqualTo(ErrorCode.NONE);
        assertThat(node.names(B)).isEmpty();
    }

    private static java.util.function.Predicate<Path> in(Path directory) {
        return path -> path.startsWith(directory);
    }

    @Test
    void createsNewLogInPreferredDirectory() {
        node.open();
        node.directories.moves().prefer(ORDERS, C.toString());
        assertThat(node.createLog().directory().getParent()).isEqualTo(C);
    }

    @Test
    void topicDeletionDeletesFutureLog() {
        startWith(10);
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        assertThat(node.directories.delete(ORDERS)).isTrue();
        node.tasks.runForMs(120_000);
        assertThat(node.names(A)).isEmpty();
        assertThat(node.names(B)).isEmpty();
        assertThat(node.directories.moves().count()).isZero();
        assertThat(node.reportedAssignments).containsExactly(id(B));
    }

    @Test
    void destinationFailureLeavesLogInSource() throws IOException {
        startWith(10);
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        node.disk.fail(DiskCall.WRITE, in(B), 1, DiskError.INPUT_OUTPUT);
        node.append(10);
        node.tasks.runForMs(5_000);
        assertThat(node.directories.offlineCount()).isEqualTo(1);
        assertThat(node.directories.moves().count()).isZero();
        assertThat(node.reportedAssignments).containsExactly(id(B), id(A));
        node.append(1);
        assertThat(TestNode.values(node.log())).hasSize(21);

        // After a restart, the directory is online again and the move resumes.
        node.directories.close(1);
        node.controllerResponds = true;
        node.start();
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(TestNode.values(node.log())).hasSize(21);
    }

    @Test
    void sourceFailureKeepsFutureLogUntilRestart() throws IOException {
        startWith(10);
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        node.assigned = id(B);
        node.disk.fail(DiskCall.WRITE, in(A), 1, DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> node.append(1)).isInstanceOf(LogFailureException.class);
        node.tasks.runForMs(5_000);
        assertThat(node.directories.get(ORDERS)).isNull();
        // B had been reported to the controller. The replica is now reported in A, which is
        // offline.
        assertThat(node.reportedAssignments).containsExactly(id(B), id(A));
        assertThat(node.future(B)).extracting(FutureLog::offsetLag).isEqualTo(-1L);
        assertThatThrownBy(
                        () -> node.directories.create(ORDERS, MovingNode.TOPIC, node.config, id(B)))
                .hasMessageContaining("offline");
        assertThat(node.names(B)).hasSize(1);

        node.directories.close(1);
        node.controllerResponds = true;
        node.start();
        assertThat(node.logDirectory()).isEqualTo(A);
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(TestNode.values(node.log())).hasSize(10);
    }

    @Test
    void moveWaitsForFullDestinationWithoutFailing() throws IOException {
        startWith(10);
        node.disk.fail(DiskCall.WRITE, in(B), 2, DiskError.NO_SPACE);
        node.move(B);
        node.tasks.runForMs(500);
        node.append(5);
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(TestNode.values(node.log())).hasSize(15);
        assertThat(node.directories.offlineCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resumesMoveAfterRestart(boolean clean) throws IOException {
        startWith(30);
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        String copy = node.names(B).getFirst();
        if (clean) {
            node.directories.close(1);
        } else {
            node.disk.kill();
        }
        node.controllerResponds = true;
        node.start();
        assertThat(node.logDirectory()).isEqualTo(A);
        assertThat(node.names(B)).containsExactly(copy);
        assertThat(node.future(B)).extracting(FutureLog::offsetLag).isEqualTo(0L);
        node.append(3);
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(TestNode.values(node.log())).hasSize(33);
    }

    /// Records that the source log lost in a power loss, and has overwritten since, must not remain
    /// in the future log.
    @Test
    void truncatesDivergedFutureLog() throws IOException {
        startWith(10);
        node.log().maintenance().flush();
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(100);
        node.append(5);
        node.tasks.runForMs(100);
        Objects.requireNonNull(node.future(B)).log().maintenance().flush();
        node.directories.abandon();
        node.disk.cutPower();
        node.open();
        PartitionLog log = node.directories.create(ORDERS, MovingNode.TOPIC, node.config, id(A));
        log.truncateTo(11);
        MovingNode.append(log, 2, 3);
        node.controllerResponds = true;
        node.directories.moves().resume(ORDERS);
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        long end = node.log().logEndOffset();
        assertThat(TestNode.values(node.log()).getLast())
                .isEqualTo("value " + (end - 1) + " of epoch 3");
        assertThat(TestNode.values(node.log()))
                .containsOnlyOnce("value " + (end - 2) + " of epoch 3")
                .doesNotContain("value " + (end - 2) + " of epoch 0");
    }

    /// Stops the node with a complete future log of ten records in B, and deletes the source log.
    private void leaveOrphanedFutureLog() throws IOException {
        startWith(10);
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        node.directories.close(1);
        node.mount.deleteTree(A.resolve("orders-0"));
        node.mount.syncDirectory(A);
    }

    @Test
    void orphanedFutureLogBecomesStrayIfAssignedElsewhere() throws IOException {
        leaveOrphanedFutureLog();
        node.start();
        assertThat(node.logDirectory()).isEqualTo(A);
        assertThat(node.names(B)).singleElement().asString().endsWith("-stray");
    }

    @Test
    void orphanedFutureLogIsPromotedIfAssignmentIsUnknown() throws IOException {
        leaveOrphanedFutureLog();
        node.assigned = Uuid.ZERO;
        node.start();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(TestNode.values(node.log())).hasSize(10);
    }

    @Test
    void failedFutureLogCreationLeavesNoFiles() throws IOException {
        startWith(10);
        node.disk.fail(
                DiskCall.WRITE,
                path -> path.startsWith(B) && path.toString().contains("partition.metadata"),
                1,
                DiskError.NO_SPACE);
        assertThat(node.move(B)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(node.names(B)).isEmpty();
        assertThat(node.move(B)).isEqualTo(ErrorCode.NONE);
        awaitMove();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(TestNode.values(node.log())).hasSize(10);
    }

    /// Crashes at each disk call in turn.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void crashAtAnyPointLosesNoDataAndMoveCompletes(boolean powerCut) throws IOException {
        int crashes = 0;
        for (int nth = 1; ; nth++) {
            var each = new MovingNode(100 + nth);
            each.start();
            each.append(12);
            each.log().maintenance().flush();
            AllCheckpoints.of(each.directories).writeRecoveryPoints();
            List<String> expected = TestNode.values(each.log());
            boolean done = false;
            each.disk.crashIn(nth);
            try {
                each.move(B);
                each.tasks.runUntil(() -> each.directories.moves().count() == 0, 60_000);
                each.tasks.runForMs(70_000);
                done = true;
            } catch (NodeCrashed e) {
                crashes++;
            }
            if (done && !each.disk.isCrashed()) {
                break;
            }
            if (powerCut) {
                each.disk.cutPower();
            } else {
                each.disk.kill();
            }
            each.disk.cancelCrash();
            each.start();
            assertThat(TestNode.values(each.log())).as("crash %d", nth).isEqualTo(expected);
            assertThat(each.log().activeProducers()).as("crash %d", nth).hasSize(1);
            each.append(1);
            each.move(B);
            each.directories.startMaintenance();
            assertThat(each.tasks.runUntil(() -> each.directories.moves().count() == 0, 60_000))
                    .as("crash %d", nth)
                    .isTrue();
            each.tasks.runForMs(120_000);
            assertThat(each.logDirectory()).as("crash %d", nth).isEqualTo(B);
            assertThat(TestNode.values(each.log())).as("crash %d", nth).hasSize(13);
            assertThat(each.names(A)).as("crash %d", nth).isEmpty();
            assertThat(each.names(B)).as("crash %d", nth).containsExactly("orders-0");
        }
        assertThat(crashes).isGreaterThan(50);
    }

    /// Fails each disk call in turn, once or several times. A log that reports no failure must
    /// accept appends.
    @ParameterizedTest
    @ValueSource(strings = {"/a", "/b"})
    void diskFailureAtAnyPointLosesNoData(String directory) throws IOException {
        for (DiskCall call :
                List.of(
                        DiskCall.RENAME,
                        DiskCall.SYNC_DIRECTORY,
                        DiskCall.FORCE,
                        DiskCall.WRITE,
                        DiskCall.OPEN)) {
            for (DiskError error : List.of(DiskError.INPUT_OUTPUT, DiskError.NO_DESCRIPTORS)) {
                for (int nth = 1;
                        nth <= 40 && failCall(Path.of(directory), call, error, nth, 1);
                        nth++) {
                    failCall(Path.of(directory), call, error, nth, 3);
                }
            }
        }
    }

    /// @return whether the move made `nth` such calls, so that one of them failed
    private static boolean failCall(
            Path directory, DiskCall call, DiskError error, int nth, int times) throws IOException {
        String scenario = times + " " + call + " " + error + " " + nth + " in " + directory;
        var each = new MovingNode(100 + nth);
        each.start();
        each.append(12);
        each.log().maintenance().flush();
        List<String> expected = TestNode.values(each.log());
        var calls = new AtomicInteger();
        each.disk.onCall((actualCall, path) -> {
            if (actualCall == call && in(directory).test(path)) {
                calls.incrementAndGet();
            }
        });
        for (int i = 0; i < times; i++) {
            each.disk.fail(call, in(directory), nth, error);
        }
        each.move(B);
        each.tasks.runUntil(() -> each.directories.moves().count() == 0, 5_000);
        each.disk.cancelFailures();
        boolean failed = calls.get() >= nth;
        PartitionLog now = each.directories.get(ORDERS);
        if (now != null && now.failure() == null) {
            assertThat(TestNode.values(now)).as(scenario).isEqualTo(expected);
            MovingNode.append(now, 1, 0);
            expected = TestNode.values(now);
        }
        each.directories.close(1);
        each.start();
        assertThat(TestNode.values(each.log())).as(scenario).isEqualTo(expected);
        each.move(B);
        each.tasks.runUntil(() -> each.directories.moves().count() == 0, 60_000);
        assertThat(TestNode.values(each.log())).as(scenario).isEqualTo(expected);
        return failed;
    }

    @Test
    void randomOperationsPreserveRecords() {
        Seeds.forEach(30, seed -> new MoveSchedule(seed).run());
    }

    @Test
    void cleaningResumesAfterRepeatedAndRedirectedMove() throws IOException {
        node.config = CleanedLog.COMPACT;
        CleanedLog.append(node.start(), batch().pairs("a=1"), batch().pairs("a=2"));
        node.controllerResponds = false;
        node.move(B);
        node.tasks.runForMs(1_000);
        node.log().assignEpoch(1, 2);
        node.move(B);
        node.controllerResponds = true;
        node.move(C);
        awaitMove();
        node.log().roll();

        var cleaner = node.directories.cleaner();
        cleaner.start(new CleanerLimits(true, 0, 1 << 20, 0.9, 1 << 16, Double.MAX_VALUE, 15_000));

        assertThat(cleaner.cleanOne()).isTrue();
        assertThat(CleanedLog.pairs(node.log())).containsExactly("a=2");
    }

    @Test
    void cleanerIgnoresTheOffsetOfAFailedMove() throws IOException {
        node.config = CleanedLog.COMPACT;
        CleanedLog.append(node.start(), batch().pairs("a=1"), batch().pairs("a=2"));
        node.move(B);
        awaitMove();
        node.log().roll();
        node.disk.fail(
                DiskCall.CREATE_DIRECTORY, path -> path.startsWith(A), 1, DiskError.INPUT_OUTPUT);
        node.move(A);
        node.tasks.runForMs(10_000);
        var cleaner = node.directories.cleaner();
        cleaner.start(new CleanerLimits(true, 0, 1 << 20, 0.9, 1 << 16, Double.MAX_VALUE, 15_000));

        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(cleaner.cleanOne()).isTrue();
        assertThat(cleaner.cleanOne()).isFalse();
    }

    @Test
    void flushOfSourceThatIsPendingAtTheSwapFailsNoDirectory() throws IOException {
        startWith(10);
        node.beforeSwap = () -> node.log().roll();

        node.move(B);
        awaitMove();
        node.tasks.runForMs(120_000);

        assertThat(node.directories.offlineCount()).isZero();
        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(TestNode.values(node.log())).hasSize(10);
    }
}
