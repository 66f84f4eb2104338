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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("NullAway.Init") // initialized in open()
class RejectedBatchesTest {
    private static final ErrorCode ERROR = ErrorCode.NOT_ENOUGH_REPLICAS;

    private final RejectedBatches rejected = new RejectedBatches();
    private TestLogs logs;
    private Partition partition;

    private static IncomingBatch incoming(int epoch, int sequence) {
        var header =
                Unpooled.buffer()
                        .writeZero(BatchLayout.HEADER_BYTES)
                        .setByte(BatchLayout.MAGIC_AT, BatchLayout.MAGIC)
                        .setLong(BatchLayout.PRODUCER_ID_AT, 7)
                        .setShort(BatchLayout.PRODUCER_EPOCH_AT, epoch)
                        .setInt(BatchLayout.BASE_SEQUENCE_AT, sequence);
        return Objects.requireNonNull(RejectedBatches.arrival("topic", 0, header));
    }

    private ErrorCode earlierRejection(IncomingBatch batch) {
        return rejected.earlierRejection(batch, partition.log());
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
    void rejectsOnlyLaterSequences() {
        rejected.add(incoming(0, 5), ERROR);

        assertThat(earlierRejection(incoming(0, 6))).isEqualTo(ERROR);
        assertThat(earlierRejection(incoming(0, 4))).isEqualTo(ErrorCode.NONE);
        assertThat(earlierRejection(incoming(0, 6))).isEqualTo(ERROR);
        assertThat(earlierRejection(incoming(0, 5))).isEqualTo(ErrorCode.NONE);
        assertThat(earlierRejection(incoming(0, 6))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void handlesSequenceWraparound() {
        rejected.add(incoming(0, Integer.MAX_VALUE), ERROR);

        assertThat(earlierRejection(incoming(0, 0))).isEqualTo(ERROR);
    }

    @Test
    void abandonedBatchStopsBlockingLaterOnes() {
        rejected.add(incoming(0, 0), ERROR);
        assertThat(earlierRejection(incoming(1, 3))).isEqualTo(ErrorCode.NONE);

        rejected.add(incoming(1, 0), ERROR);
        for (int i = 0; i < RejectedBatches.MAX_LATER_BATCHES; i++) {
            assertThat(earlierRejection(incoming(1, 3))).isEqualTo(ERROR);
        }
        assertThat(earlierRejection(incoming(1, 3))).isEqualTo(ErrorCode.NONE);
    }

    /// The batches were sent to another leader, and this broker has since become the leader again.
    @Test
    void doesNotBlockIfRejectedBatchIsAlreadyInLog() {
        rejected.add(incoming(0, 0), ERROR);
        partition.append(TestLogs.batch(7, 0, "a"), AppendOrigin.CLIENT, true);

        assertThat(earlierRejection(incoming(0, 1))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void waitsForFirstOfSeveralRejectedBatches() {
        rejected.add(incoming(0, 0), ERROR);
        rejected.add(incoming(0, 1), ERROR);

        assertThat(earlierRejection(incoming(0, 1))).isEqualTo(ERROR);
    }

    @ParameterizedTest
    @ValueSource(longs = {BatchLayout.NO_PRODUCER_ID, -2})
    void ignoresNonIdempotentProducers(long producerId) {
        var records = Unpooled.buffer().writeZero(BatchLayout.HEADER_BYTES);
        records.setByte(BatchLayout.MAGIC_AT, BatchLayout.MAGIC);
        records.setLong(BatchLayout.PRODUCER_ID_AT, producerId);

        assertThat(RejectedBatches.arrival("topic", 0, records)).isNull();
        assertThat(RejectedBatches.arrival("topic", 0, null)).isNull();
    }
}
