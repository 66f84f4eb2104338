package dev.odradek.broker.request.produce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.request.produce.RejectedBatches.IncomingBatch;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init") // initialized in open()
class RefusedBatchesTest {
    private static final ErrorCode WHY = ErrorCode.NOT_ENOUGH_REPLICAS;

    private final RejectedBatches refused = new RejectedBatches();
    private TestLogs logs;
    private Partition partition;

    private static IncomingBatch arrival(int epoch, int sequence) {
        var header =
                Unpooled.buffer()
                        .writeZero(BatchLayout.HEADER_BYTES)
                        .setByte(BatchLayout.MAGIC_AT, BatchLayout.MAGIC)
                        .setLong(BatchLayout.PRODUCER_ID_AT, 7)
                        .setShort(BatchLayout.PRODUCER_EPOCH_AT, epoch)
                        .setInt(BatchLayout.BASE_SEQUENCE_AT, sequence);
        return Objects.requireNonNull(RejectedBatches.arrival("topic", 0, header));
    }

    private ErrorCode refusalBefore(IncomingBatch arrival) {
        return refused.earlierRejection(arrival, partition.log());
    }

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        partition = logs.led(0);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    @Test
    void onlyWhatIsBehindWaits() {
        refused.add(arrival(0, 5), WHY);

        assertThat(refusalBefore(arrival(0, 6))).isEqualTo(WHY);
        assertThat(refusalBefore(arrival(0, 4))).isEqualTo(ErrorCode.NONE);
        assertThat(refusalBefore(arrival(0, 6))).isEqualTo(WHY);
        assertThat(refusalBefore(arrival(0, 5))).isEqualTo(ErrorCode.NONE);
        assertThat(refusalBefore(arrival(0, 6))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void sequencesWrap() {
        refused.add(arrival(0, Integer.MAX_VALUE), WHY);

        assertThat(refusalBefore(arrival(0, 0))).isEqualTo(WHY);
    }

    @Test
    void aBatchThatWasGivenUpHoldsNobodyUp() {
        refused.add(arrival(0, 0), WHY);
        assertThat(refusalBefore(arrival(1, 3))).isEqualTo(ErrorCode.NONE);

        refused.add(arrival(1, 0), WHY);
        for (int i = 0; i < RejectedBatches.MAX_LATER_BATCHES; i++) {
            assertThat(refusalBefore(arrival(1, 3))).isEqualTo(WHY);
        }
        assertThat(refusalBefore(arrival(1, 3))).isEqualTo(ErrorCode.NONE);
    }

    /// The batches were sent to another leader, and this broker has since become the leader again.
    @Test
    void whoseBatchesAreInTheLogAlreadyNeedNotWait() {
        refused.add(arrival(0, 0), WHY);
        partition.append(TestLogs.batch(7, 0, "a"), AppendOrigin.CLIENT, true);

        assertThat(refusalBefore(arrival(0, 1))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void theFirstOfSeveralIsWaitedFor() {
        refused.add(arrival(0, 0), WHY);
        refused.add(arrival(0, 1), WHY);

        assertThat(refusalBefore(arrival(0, 1))).isEqualTo(WHY);
    }

    @Test
    void whoIsNotIdempotentHasNoOrderToKeep() {
        var records = Unpooled.buffer().writeZero(BatchLayout.HEADER_BYTES);
        records.setByte(BatchLayout.MAGIC_AT, BatchLayout.MAGIC);
        records.setLong(BatchLayout.PRODUCER_ID_AT, BatchLayout.NO_PRODUCER_ID);

        assertThat(RejectedBatches.arrival("topic", 0, records)).isNull();
        assertThat(RejectedBatches.arrival("topic", 0, null)).isNull();
    }
}
