package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.checkpoint.OffsetCheckpoint.CLEANER;
import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.log.DirectoryHealth;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the state that a replica move leaves when it starts, swaps, fails or is canceled.
@SuppressWarnings("NullAway.Init") // open() sets the field
final class MoveSwapTest {
    private static final Path SOURCE = A.resolve("orders-0");
    private static final Path TARGET = B.resolve("orders-0");

    private final MachineNode node = new MachineNode();
    private PartitionLog source;
    private Runnable beforeSwap = () -> {};
    private int declinedSwaps;
    private int swaps;

    /// Starts with a log of five records, of which three are compacted.
    @BeforeEach
    void open() throws IOException {
        node.open();
        node.create(0, A, 5);
        CLEANER.write(node.mount(), A, Map.of(ORDERS, 3L));
        node.open();
        source = node.log(0);
        source.highWatermark(5);
        node.directories
                .moves()
                .handler(
                        new ReplicaMoveHandler() {
                            @Override
                            public void assign(
                                    PartitionLog moved, Uuid directoryId, Runnable done) {
                                done.run();
                            }

                            @Override
                            public boolean exchange(
                                    TopicPartition partition,
                                    Supplier<@Nullable PartitionLog> swap) {
                                if (++swaps <= declinedSwaps) {
                                    return false;
                                }
                                beforeSwap.run();
                                return swap.get() != null;
                            }
                        });
    }

    private void move() {
        node.move(0, B);
        node.awaitMoves();
    }

    private void fail(DiskCall call, Predicate<Path> where, DiskError error) {
        node.disk.fail(call, where, 1, error);
    }

    private static boolean isFuture(Path path) {
        return path.toString().endsWith("-future");
    }

    private static boolean isTopicId(Path path) {
        return path.endsWith(PartitionMetadata.FILE_NAME);
    }

    private void assertUsableInSource() {
        assertThat(node.log(0).directory()).isEqualTo(SOURCE);
        assertThat(node.log(0).maintenance().isCleaningPaused()).isFalse();
        MovingNode.append(node.log(0), 1, 0);
    }

    @Test
    void cleanerOffsetMovesWithTheLog() throws IOException {
        node.move(0, B);
        assertThat(CLEANER.read(node.mount(), B)).isEqualTo(Map.of(ORDERS, 0L));

        node.awaitMoves();

        assertThat(CLEANER.read(node.mount(), A)).isEmpty();
        assertThat(CLEANER.read(node.mount(), B)).isEqualTo(Map.of(ORDERS, 3L));
    }

    @Test
    void cancellationRemovesTheCleanerOffsetOfTheFutureLog() throws IOException {
        node.move(0, B);

        node.move(0, A);

        assertThat(CLEANER.read(node.mount(), B)).isEmpty();
        assertUsableInSource();
    }

    @Test
    void strayLogIsNotMoved() {
        node.move(0, B);

        node.directories.markStray(ORDERS);
        node.tasks.runDue();

        assertThat(node.directories.moves().count()).isZero();
        assertThat(node.names(B)).isEmpty();
    }

    @Test
    void futureLogDoesNotInheritTheCheckpointsOfAnEarlierLog() throws IOException {
        node.directory(B).write(OffsetCheckpoint.RECOVERY_POINT, Map.of(ORDERS, 100L));

        node.move(0, B);

        assertThat(OffsetCheckpoint.RECOVERY_POINT.read(node.mount(), B)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"NO_SPACE, false", "INPUT_OUTPUT, true"})
    void failedCreationOfTheFutureLogLeavesNoTrace(DiskError error, boolean isOffline) {
        fail(DiskCall.WRITE, MoveSwapTest::isTopicId, error);

        assertThat(node.move(0, B)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);

        assertThat(node.directories.isOffline(B)).isEqualTo(isOffline);
        assertThat(node.names(B)).isEmpty();
        assertUsableInSource();
    }

    @Test
    void moveEndsIfItsDestinationFailsWhileItStarts() {
        DirectoryHealth health = node.directory(B).health();
        node.before(DiskCall.WRITE, MoveSwapTest::isTopicId, () -> health.failStalled("test"));

        node.move(0, B);

        assertThat(node.directories.moves().count()).isZero();
        assertThat(node.directories.futures()).isEmpty();
        assertUsableInSource();
    }

    @Test
    void declinedSwapIsRetried() {
        declinedSwaps = 1;

        move();

        assertThat(node.log(0).directory()).isEqualTo(TARGET);
    }

    @Test
    void oneSwapCopiesAllRemainingSegments() {
        beforeSwap =
                () -> {
                    source.roll();
                    MovingNode.append(source, 1, 0);
                    source.roll();
                    MovingNode.append(source, 1, 0);
                };

        move();

        assertThat(swaps).isOne();
        assertThat(node.log(0).logEndOffset()).isEqualTo(7);
    }

    @Test
    void sourceRejectsChangesDuringTheSwap() {
        var rejections = new ArrayList<Throwable>();
        beforeSwap =
                () ->
                        node.before(
                                DiskCall.WRITE,
                                path -> path.startsWith(B),
                                () ->
                                        rejections.add(
                                                catchThrowable(
                                                        () -> source.deleteRecordsBefore(1))));

        move();

        assertThat(rejections).singleElement().isInstanceOf(LogFailureException.class);
    }

    @Test
    void crashBetweenTheRenamesKeepsTheLogStartOffset() {
        source.appendAsLeader(batch().at(node.clock.wallMs()).of("a", "b"), 0, AppendOrigin.CLIENT);
        source.highWatermark(7);
        source.deleteRecordsBefore(5);
        beforeSwap = () -> source.deleteRecordsBefore(6);
        node.before(DiskCall.RENAME, MoveSwapTest::isFuture, () -> node.disk.crashIn(1));
        node.move(0, B);
        assertThat(node.tasks.runUntil(node.disk::isCrashed, 60_000)).isTrue();

        node.machine.cutPower();
        node.open();

        assertThat(node.create(0, B, 0).logStartOffset()).isEqualTo(6);
    }

    @Test
    void failureToInspectTheFutureLogFailsOnlyTheDestination() {
        beforeSwap = () -> fail(DiskCall.LOOK, MoveSwapTest::isFuture, DiskError.INPUT_OUTPUT);

        move();

        assertThat(node.directories.isOffline(B)).isTrue();
        assertUsableInSource();
    }

    @ParameterizedTest
    @CsvSource({"NO_SPACE, false", "INPUT_OUTPUT, true"})
    void failedRenameRollsBack(DiskError error, boolean isOffline) {
        MovingNode.append(source, 1, 0);
        fail(DiskCall.RENAME, MoveSwapTest::isFuture, error);

        move();

        assertThat(node.directories.isOffline(B)).isEqualTo(isOffline);
        assertThat(node.log(0).recoveryPoint()).isEqualTo(6);
        assertThat(node.names(B)).isEmpty();
        assertUsableInSource();
    }

    @Test
    void destinationFailsIfItCannotGiveUpThePartitionName() {
        fail(DiskCall.LIST, TARGET::equals, DiskError.NO_DESCRIPTORS);
        fail(DiskCall.RENAME, TARGET::equals, DiskError.INPUT_OUTPUT);

        move();

        assertThat(node.directories.isOffline(B)).isTrue();
    }

    @Test
    void sourceFailsIfItsLogCannotBeRestored() {
        fail(DiskCall.RENAME, MoveSwapTest::isFuture, DiskError.NO_SPACE);
        fail(DiskCall.RENAME, path -> path.toString().endsWith("-delete"), DiskError.NO_SPACE);

        move();

        assertThat(node.directories.isOffline(A)).isTrue();
    }

    /// Crashes with an unflushed future log, and removes its source.
    private void leaveOnlyAFutureLog() throws IOException {
        node.move(0, B);
        MovingNode.append(node.future(0), 2, 0);
        node.mount().deleteTree(SOURCE);
        node.open();
    }

    @Test
    void promotionFlushesTheFutureLog() throws IOException {
        leaveOnlyAFutureLog();

        node.create(0, B, 0);

        Path segment = TARGET.resolve("00000000000000000000.log");
        assertThat(node.disk.durable(segment)).isNotEmpty().isEqualTo(node.disk.peek(segment));
    }

    @Test
    void failedPromotionFailsTheDirectory() throws IOException {
        leaveOnlyAFutureLog();
        fail(DiskCall.RENAME, MoveSwapTest::isFuture, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> node.create(0, B, 0)).hasMessageContaining("failed to promote");
        assertThat(node.directories.isOffline(B)).isTrue();
    }
}
