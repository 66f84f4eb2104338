package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.FlushConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how a future log follows the records and the config of its source.
@SuppressWarnings("NullAway.Init") // open() sets the field
final class MoveAlignmentTest {
    private final MachineNode node = new MachineNode();
    private PartitionLog source;

    @BeforeEach
    void open() {
        node.open();
        source = node.create(0, A, 0);
    }

    /// Appends one record for each digit, which is its leader epoch.
    private void append(String epochs) {
        epochs.chars().forEach(digit -> MovingNode.append(source, 1, digit - '0'));
    }

    /// Copies everything, but leaves no time for the swap.
    private void copy() {
        node.move(0, B);
        node.tasks.runDue();
    }

    private void restart() {
        node.stop();
        node.open();
        source = node.log(0);
    }

    private void assertMoveCompletes() throws IOException {
        List<String> expected = TestNode.values(source);
        node.awaitMoves();
        assertThat(node.log(0).io().path()).isEqualTo(B);
        assertThat(node.log(0).logEndOffset()).isEqualTo(source.logEndOffset());
        assertThat(TestNode.values(node.log(0))).isEqualTo(expected);
    }

    /// Resumes the move, and returns how many records the future log has kept.
    private long resumeAndComplete() throws IOException {
        PartitionLog future = node.future(0);
        var kept = new AtomicLong(future.logEndOffset());
        node.disk.onCall((_, _) -> kept.accumulateAndGet(future.logEndOffset(), Math::min));
        node.directories.moves().resume(ORDERS);
        assertMoveCompletes();
        return kept.get();
    }

    @ParameterizedTest
    @CsvSource({"001, 00111, 3", "000, 0011, 2", "0022, 001133, 2", "024, 011335, 1", "55, 111, 0"})
    void resumedMoveKeepsExactlyTheCommonPrefix(String copied, String current, long common)
            throws IOException {
        append(copied);
        copy();
        restart();
        source.truncateFullyAndStartAt(0);
        append(current);
        restart();

        assertThat(resumeAndComplete()).isEqualTo(common);
    }

    @Test
    void resumedMoveOfACompactedLogStartsOver() throws IOException {
        append("000");
        copy();
        OffsetCheckpoint.CLEANER.write(node.mount(), A, Map.of(ORDERS, 2L));
        restart();

        assertThat(resumeAndComplete()).isZero();
    }

    @Test
    void startsOverIfTheSourceDeletesRecordsThatAreNotCopiedYet() throws IOException {
        append("00");
        copy();
        append("0000");
        source.deleteRecordsBefore(4);

        assertMoveCompletes();
    }

    @Test
    void copiesAGapAtTheEnd() throws IOException {
        append("00");
        source.maintenance().skipTo(10);
        copy();

        assertMoveCompletes();
    }

    @Test
    void copiesABatchThatExceedsTheCurrentSegmentSize() throws IOException {
        source.appendAsLeader(batch().ofSize(1, 1_000), 0, AppendOrigin.CLIENT);
        source.reconfigure(node.config.with(SegmentConfig.DEFAULTS.withSegmentBytes(500)));
        copy();

        assertMoveCompletes();
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "false, 1"})
    void keepsSmallSegmentsOnlyOfATieredLog(boolean isTiered, int segments) throws IOException {
        source.reconfigure(node.config.with(isTiered ? TieredNode.TIERED : TieringConfig.DISABLED));
        append("00");
        source.roll();
        append("00");
        copy();

        assertMoveCompletes();
        assertThat(node.log(0).segmentCount()).isEqualTo(segments);
    }

    @Test
    void futureLogFollowsTheConfigExceptForFlushes() {
        copy();
        node.config = node.config.with(new FlushConfig(1, Long.MAX_VALUE));
        restart();
        node.directories.moves().resume(ORDERS);
        assertThat(node.future(0).config().flush().messages()).isEqualTo(Long.MAX_VALUE);

        source.reconfigure(node.config.with(SegmentConfig.DEFAULTS.withSegmentBytes(500)));
        node.tasks.runDue();

        assertThat(node.future(0).config().segments().segmentBytes()).isEqualTo(500);
    }

    @Test
    void futureLogIsFlushedAheadOfTheSwap() {
        append("00");

        copy();

        assertThat(node.future(0).recoveryPoint()).isEqualTo(2);
    }

    @Test
    void reportsDamageInTheSource() throws IOException {
        append("00");
        Path segment = A.resolve("orders-0/00000000000000000000.log");
        node.disk.flipBit(segment, node.mount().sizeBytes(segment) * 8 - 1);

        copy();

        assertThat(source.isDamaged()).isTrue();
        assertThat(node.future(0).logEndOffset()).isZero();
    }

    @Test
    void doesNotUseTheCachedFileOfAnEarlierLog() throws IOException {
        Path earlier = B.resolve("orders-0");
        node.mount().createDirectories(earlier);
        node.handles.lease(earlier.resolve("00000000000000000000.log")).release();
        node.mount().deleteTree(earlier);
        append("00");
        copy();

        assertMoveCompletes();
    }
}
