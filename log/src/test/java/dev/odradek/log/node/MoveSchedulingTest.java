package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the limits on the number and the rate of replica moves.
final class MoveSchedulingTest {
    private static final int SEGMENTS = 10;

    private final MachineNode node = new MachineNode();

    @BeforeEach
    void createLogs() {
        node.open();
        for (int i = 0; i < 2; i++) {
            appendSegments(node.create(i, A, 0), SEGMENTS, 0);
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    /// A move copies one segment in each step.
    private static void appendSegments(PartitionLog log, int count, int epoch) {
        for (int i = 0; i < count; i++) {
            MovingNode.append(log, 1, epoch);
            log.roll();
        }
    }

    private LogMoves moves() {
        return node.directories.moves();
    }

    private double segmentBytes() {
        return (double) node.log(0).sizeBytes() / SEGMENTS;
    }

    private void moveBothInTurn(double bytesPerSecond) {
        moves().limits(1, bytesPerSecond);
        node.move(0, B);
        node.move(1, B);
    }

    @Test
    void copiesOneLogAtATimeAtTheGivenRate() {
        moveBothInTurn(segmentBytes());

        node.tasks.runForMs(5_500);

        assertThat(node.future(0).logEndOffset()).isBetween(5L, 7L);
        assertThat(node.future(1).logEndOffset()).isZero();
    }

    @Test
    void nextMoveStartsOnceTheFirstHasCaughtUp() {
        moveBothInTurn(Double.MAX_VALUE);

        node.tasks.runDue();

        assertThat(moves().count()).isEqualTo(2);
        assertThat(moves().lagMax()).isZero();
    }

    @Test
    void nextMoveStartsOnceTheFirstIsCanceled() {
        moveBothInTurn(segmentBytes());
        node.tasks.runDue();
        moves().limits(1, Double.MAX_VALUE);

        node.move(0, A);
        node.tasks.runDue();

        assertThat(node.future(1).logEndOffset()).isEqualTo(SEGMENTS);
    }

    @Test
    void nextMoveStartsAfterAnUnexpectedErrorInTheFirst() {
        moveBothInTurn(Double.MAX_VALUE);
        node.before(
                DiskCall.OPEN,
                path -> path.startsWith(B),
                () -> {
                    throw new IllegalStateException("test");
                });

        node.tasks.runDue();

        assertThat(node.future(1).logEndOffset()).isEqualTo(SEGMENTS);
    }

    @Test
    void waitingMoveStartsAfterItsStallAndLeavesNoTimer() {
        moves().limits(0, Double.MAX_VALUE);
        node.move(0, B);
        node.stall(B);
        moves().limits(1, Double.MAX_VALUE);
        node.tasks.runForMs(5_000);
        assertThat(node.future(0).logEndOffset()).isZero();

        node.resume(B);
        node.awaitMoves();

        node.tasks.runForMs(120_000);
        long steps = node.tasks.steps();
        node.tasks.runForMs(120_000);
        assertThat(node.tasks.steps()).as("tasks of an idle node").isEqualTo(steps);
    }

    private enum Setback {
        STALL,
        TRUNCATION,
        DELETION
    }

    @ParameterizedTest
    @EnumSource
    void catchingUpAfterASetbackIsPaced(Setback setback) {
        moves().pace(true, segmentBytes());
        PartitionLog source = node.log(0);
        node.move(0, B);
        assertThat(node.tasks.runUntil(() -> node.future(0).logEndOffset() == SEGMENTS - 1, 60_000))
                .isTrue();
        node.tasks.runDue();

        switch (setback) {
            case STALL -> {
                moves().limits(0, Double.MAX_VALUE);
                node.stall(B);
                moves().limits(1, Double.MAX_VALUE);
                node.tasks.runForMs(2_000);
            }
            case TRUNCATION -> source.truncateTo(SEGMENTS - 2);
            case DELETION -> source.deleteRecordsBefore(SEGMENTS);
        }
        appendSegments(source, SEGMENTS, 1);
        node.resume(B);
        node.tasks.runForMs(3_000);

        assertThat(moves().lagMax()).isGreaterThan(3);
    }

    @ParameterizedTest
    @CsvSource({"213, false", "214, true"})
    void nameOfTheFutureLogMustFitTheFileSystem(int topicLength, boolean isTooLong) {
        assertThat(LogMoves.isNameTooLong(new TopicPartition("t".repeat(topicLength), 0)))
                .isEqualTo(isTooLong);
    }
}
