package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CopyWriteTest {
    private static final int EPOCH = 1_000;
    private static final TopicMirror MIRROR = TopicMirror.copying("old", Uuid.ZERO, -1, 7, EPOCH);

    private final TestLogs logs = TestLogs.inMemory();
    private final Partition partition = logs.partition(0);

    @BeforeEach
    void leadMirror() {
        partition.applyMirror(MIRROR, EPOCH);
        partition.apply(registration(BROKER, EPOCH, List.of(BROKER), List.of(BROKER)));
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private static ByteBuf at(long offset, ByteBuf batch) {
        return batch.setLong(BatchLayout.BASE_OFFSET_AT, offset);
    }

    private CopyResult copy(long expectedEnd, ByteBuf... batches) {
        return partition.copy(Unpooled.copiedBuffer(batches), new CopyWrite(EPOCH, expectedEnd));
    }

    private CopyResult probe() {
        return partition.copy(Unpooled.EMPTY_BUFFER, null);
    }

    @Test
    void keepsOffsetsAndStampsItsOwnEpoch() {
        ByteBuf foreign = at(9, batch("c"));
        new RecordBatchView().wrap(foreign, 0).partitionLeaderEpoch(3);
        assertThat(copy(0, at(3, batch("a", "b")), foreign).position())
                .isEqualTo(new CopyWrite(EPOCH, 10));
        assertThat(partition.log().highWatermark()).isEqualTo(10);
        assertThat(partition.log().epochs().epochForOffset(9)).isEqualTo(EPOCH);
    }

    @Test
    void returnsItsPositionIfAnotherIsExpected() {
        copy(0, batch("a"));
        var wrong = new CopyResult(CopyWrite.WRONG_POSITION, null, new CopyWrite(EPOCH, 1));

        assertThat(copy(0, at(5, batch("b")))).isEqualTo(wrong);
        assertThat(copy(5, at(5, batch("b")))).isEqualTo(wrong);
        assertThat(partition.copy(at(1, batch("b")), new CopyWrite(EPOCH - 1, 1))).isEqualTo(wrong);
        assertThat(probe()).isEqualTo(new CopyResult(ErrorCode.NONE, null, wrong.position()));
    }

    @Test
    void rejectsInvalidBatches() {
        ByteBuf damaged = at(1, batch("a"));
        damaged.setByte(damaged.writerIndex() - 2, 'b');

        assertThat(copy(0, batch("a"), damaged).error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(copy(0, batch("a"), batch("b").slice(0, 30)).error())
                .isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(copy(0, batch("a", "b"), at(1, batch("c"))).message())
                .contains("begins below offset 2");
        assertThat(copy(0, at(Long.MAX_VALUE, batch("a"))).message())
                .contains("invalid last offset");
        assertThat(copy(0, batch(5, 0, "a")).message()).contains("producer ID 5");
        assertThat(partition.log().logEndOffset()).isZero();
    }

    @Test
    void copiesNothingOnceHaltedClosingOrStopped() {
        partition.applyMirror(MIRROR.halted("a gap"), EPOCH);
        assertThat(copy(0, batch("a")).message()).contains("a gap");
        partition.applyMirror(MIRROR.closing(), EPOCH);
        assertThat(copy(0, batch("a")).error()).isEqualTo(CopyWrite.CLOSED);
        partition.applyMirror(null, EPOCH);
        assertThat(copy(0, batch("a")).error()).isEqualTo(CopyWrite.NOT_COPYING);
        assertThat(partition.log().logEndOffset()).isZero();
    }

    @Test
    void isNotClosedUntilTheIsrHasFetched() {
        partition.apply(registration(BROKER, EPOCH + 1, List.of(BROKER, 2), List.of(BROKER, 2)));
        partition.applyMirror(MIRROR.closing(), EPOCH + 1);
        assertThat(probe().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        partition.onFollowerFetch(new FollowerFetch(2, -1, EPOCH + 1, 0, 0, 0));
        assertThat(probe().error()).isEqualTo(CopyWrite.CLOSED);
    }

    @Test
    void isNotClosedByAnImageThatHasAnotherLeader() {
        partition.applyMirror(MIRROR.closing(), EPOCH + 1);
        assertThat(probe().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
}
