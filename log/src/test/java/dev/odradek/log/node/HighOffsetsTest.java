package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests logs with huge gaps and with offsets up to the highest, as a mirror can have them.
final class HighOffsetsTest {
    private static final long EPOCH = 42;

    enum Stop {
        CLEAN,
        KILL,
        POWER_LOSS
    }

    private MovingNode node = started(1);

    private static MovingNode started(long seed) {
        var node = new MovingNode(seed);
        node.start();
        node.directories.recordBrokerEpoch(EPOCH);
        node.tasks.runDue();
        return node;
    }

    private void copy(ByteBuf batch) {
        assertThat(node.log().appendAsFollower(batch)).isInstanceOf(AppendOutcome.Appended.class);
        node.log().highWatermark(node.log().logEndOffset());
    }

    private void restart(Stop stop) {
        node.log().maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        AllCheckpoints.of(node.directories).writeHighWatermarks();
        if (stop == Stop.CLEAN) {
            node.directories.close(EPOCH);
        }
        if (stop == Stop.POWER_LOSS) {
            node.disk.cutPower();
        } else {
            node.disk.kill();
        }
        node.start();
    }

    private void assertWhole(List<String> values, long endOffset) throws IOException {
        assertThat(node.log().logEndOffset()).isEqualTo(endOffset);
        assertThat(TestNode.values(node.log())).isEqualTo(values);
        assertThat(node.log().isDamaged()).isFalse();
        assertThat(node.mount.list(node.log().directory()))
                .noneMatch(name -> name.endsWith(".damaged"));
    }

    @ParameterizedTest
    @EnumSource
    void recoversEveryRecord(Stop stop) throws IOException {
        for (int seed = 0; seed < 30; seed++) {
            node = started(seed);
            var random = new SplittableRandom(seed);
            var values = new ArrayList<String>();
            long offset = Long.MAX_VALUE - (1L << random.nextInt(63));
            while (offset < Long.MAX_VALUE && values.size() < 20) {
                values.add("value " + offset);
                copy(batch().offset(offset).epoch(0).of(values.getLast()));
                offset +=
                        1
                                + random.nextLong(
                                        Math.min(
                                                Long.MAX_VALUE - offset, 1L << random.nextInt(34)));
            }
            long endOffset = node.log().logEndOffset();

            restart(stop);

            assertWhole(values, endOffset);
            assertThat(node.directories.hasLostRecords(MovingNode.ORDERS)).isFalse();
        }
    }

    /// A follower could never reach a log end that lies behind the gap.
    @ParameterizedTest
    @EnumSource
    void endsBeforeAnOversizedGapWhoseBatchWasNotWritten(Stop stop) throws IOException {
        for (long nextOffset : List.of(1L, 1L << 32, 1L << 33, 1L << 34)) {
            node = started(nextOffset);
            copy(batch().offset(0).epoch(0).of("a"));
            failAppendAt(1L << 33);

            restart(stop);
            assertWhole(List.of("a"), 1);
            copy(batch().offset(nextOffset).epoch(0).of("b"));
            restart(stop);

            assertWhole(List.of("a", "b"), nextOffset + 1);
            assertThat(node.directories.hasLostRecords(MovingNode.ORDERS)).isFalse();
        }
    }

    @Test
    void endsBeforeAnOversizedGapWhoseBatchIsLostAfterTheRollWasFlushed() throws IOException {
        Set<Long> ends = new TreeSet<>();
        for (int seed = 0; seed < 20; seed++) {
            node = started(seed);
            copy(batch().offset(0).epoch(0).of("a"));
            copy(batch().offset(1L << 33).epoch(0).of("b"));
            node.tasks.runDue();
            AllCheckpoints.of(node.directories).writeRecoveryPoints();

            node.disk.cutPower();
            ends.add(node.start().logEndOffset());
        }

        assertThat(ends).contains(1L).isSubsetOf(1L, (1L << 33) + 1);
    }

    @ParameterizedTest
    @EnumSource
    void appendsBeforeAnOversizedGapWhoseBatchWasNotWritten(Stop stop) throws IOException {
        copy(batch().offset(0).epoch(0).of("a"));
        failAppendAt(1L << 33);

        assertAppended(batch().producer(7, 0, 0).of("b"), AppendOrigin.CLIENT);
        assertWhole(List.of("a", "b"), 2);
        restart(stop);

        assertWhole(List.of("a", "b"), 2);
    }

    @Test
    void endsATruncationBeforeAnUncommittedGap() {
        copy(batch().offset(0).epoch(0).of("a"));
        copy(batch().offset(10).epoch(0).of("b", "c"));
        for (long offset : List.of(20L, 1L << 33)) {
            var _ = node.log().appendAsFollower(batch().offset(offset).epoch(0).of("d"));
        }

        assertThat(LongStream.of(5, 11, 12, 20, 1L << 33).map(node.log()::endOfBatchesBefore))
                .containsExactly(5L, 10L, 12L, 12L, 21L);
    }

    private void failAppendAt(long offset) {
        Path segment = SegmentFiles.path(node.log().directory(), offset, SegmentFiles.Kind.LOG);
        node.disk.fail(DiskCall.WRITE, segment::equals, 1, DiskError.NO_SPACE);
        assertThatThrownBy(
                        () -> node.log().appendAsFollower(batch().offset(offset).epoch(0).of("x")))
                .isInstanceOf(LogFailureException.class);
        node.tasks.runForMs(10_000);
    }

    /// Release 1.1.0 wrote the batch that exhausted the offsets, and then failed the append.
    @ParameterizedTest
    @EnumSource
    void removesFailedAppendAfterTheLastOffset(Stop stop) throws IOException {
        for (boolean hasRolled : List.of(false, true)) {
            node = started(1);
            copy(batch().offset(Long.MAX_VALUE - 2).epoch(0).of("a", "b"));
            if (hasRolled) {
                node.log().roll();
            }
            Path segment =
                    SegmentFiles.path(
                            node.log().directory(),
                            node.log().activeSegmentBaseOffset(),
                            SegmentFiles.Kind.LOG);
            try (var file = node.mount.open(segment, Disk.Access.UPDATE)) {
                for (int attempt = 0; attempt < 2; attempt++) {
                    file.write(
                            batch().offset(Long.MAX_VALUE).epoch(0).of("c").nioBuffer(),
                            file.sizeBytes());
                }
                file.force(true);
            }

            restart(stop);
            assertWhole(List.of("a", "b"), Long.MAX_VALUE);
            restart(stop);
            assertWhole(List.of("a", "b"), Long.MAX_VALUE);
        }
    }

    @Test
    void rejectsProducersBeforeMarkersOnceOffsetsRunOut() {
        long producersEnd = Long.MAX_VALUE - (1L << 32);
        copy(batch().offset(producersEnd - 2).epoch(0).of("a"));

        assertRejected(batch().of("b", "c"), AppendOrigin.CLIENT);
        assertAppended(batch().of("b"), AppendOrigin.CLIENT);
        assertRejected(batch().of("c"), AppendOrigin.CLIENT);

        copy(batch().offset(Long.MAX_VALUE - 2).epoch(0).of("d"));
        assertRejected(batch().of("e", "f", "g"), AppendOrigin.CLIENT);
        assertAppended(batch().producer(7, 0, -1).marker(false, 0), AppendOrigin.COORDINATOR);
        assertRejected(batch().producer(8, 0, -1).marker(false, 0), AppendOrigin.COORDINATOR);
    }

    private void assertAppended(ByteBuf batch, AppendOrigin origin) {
        assertThat(node.log().appendAsLeader(batch, 0, origin))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    private void assertRejected(ByteBuf batch, AppendOrigin origin) {
        long sizeBytes = node.log().sizeBytes();
        assertThat(node.log().appendAsLeader(batch, 0, origin))
                .isInstanceOfSatisfying(
                        AppendOutcome.Rejected.class,
                        rejected ->
                                assertThat(rejected.error()).isEqualTo(ErrorCode.POLICY_VIOLATION));
        assertThat(node.log().sizeBytes()).isEqualTo(sizeBytes);
    }

    @Test
    void marksHaveAnyOffset() {
        String name = Mark.LOG_START.fileName();

        assertThat(Mark.LOG_START.offsetsIn(List.of(name + Long.MAX_VALUE, name + "9".repeat(19))))
                .containsExactly(Long.MAX_VALUE);
    }
}
