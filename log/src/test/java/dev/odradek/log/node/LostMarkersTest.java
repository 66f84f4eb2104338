package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.node.SimulatedNode.ORDERS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.ActiveProducer;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.ControlRecords;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Gives up one damaged batch while two transactions are open. Only a transaction whose marker it
/// may have been is aborted.
final class LostMarkersTest {
    private static final long FIRST = 9;
    private static final long SECOND = 10;
    // A record with such a value makes a batch as large as a marker.
    private static final int MARKER_SIZED_VALUE_BYTES = 10;

    @ParameterizedTest
    @CsvSource({"-1, -1, 100", "-1, -1, 10", "7, 0, 10", "9, 1, 10", "9, 1, 100"})
    void lostDataEndsNoTransaction(long producerId, int sequence, int valueBytes)
            throws IOException {
        var data = batch().producer(producerId, producerId < 0 ? -1 : 0, sequence);
        ByteBuf lost = (producerId == FIRST ? data.transactional() : data).ofSize(1, valueBytes);
        assertThat(lost.readableBytes() == ControlRecords.MARKER_BATCH_BYTES)
                .isEqualTo(valueBytes == MARKER_SIZED_VALUE_BYTES);

        assertThat(openAfterLosing(lost, AppendOrigin.CLIENT, lost.readableBytes() - 2, 0))
                .containsExactlyInAnyOrder(FIRST, SECOND);
    }

    @ParameterizedTest
    @ValueSource(longs = {FIRST, SECOND})
    void lostMarkerEndsOnlyTheTransactionOfItsProducer(long producerId) throws IOException {
        ByteBuf lost = batch().producer(producerId, 0, -1).marker(true, 1);

        assertThat(openAfterLosing(lost, AppendOrigin.COORDINATOR, lost.readableBytes() - 2, 0))
                .containsExactly(producerId == FIRST ? SECOND : FIRST);
    }

    @Test
    void markerThatHasLostItsControlFlagStillEndsItsTransaction() throws IOException {
        ByteBuf lost = batch().producer(FIRST, 0, -1).marker(true, 1);
        int bit = Integer.numberOfTrailingZeros(BatchLayout.CONTROL_BIT);

        assertThat(
                        openAfterLosing(
                                lost, AppendOrigin.COORDINATOR, BatchLayout.ATTRIBUTES_AT + 1, bit))
                .containsExactly(SECOND);
    }

    /// Flips a bit in one byte of `lost` during a crash, and gives that batch up.
    ///
    /// @return the producers whose transactions are still open
    private static List<Long> openAfterLosing(ByteBuf lost, AppendOrigin origin, int at, int bit)
            throws IOException {
        LogConfig config = LogConfig.defaults();
        var node = new SimulatedNode(new SplittableRandom(1), MetadataOrder.JOURNALLED, config);
        node.boot();
        PartitionLog written = node.directories.create(ORDERS, new Uuid(1, 2), config);
        for (long producerId : List.of(FIRST, SECOND)) {
            written.appendAsLeader(
                    batch().producer(producerId, 0, 0).transactional().of("open"),
                    0,
                    AppendOrigin.CLIENT);
        }
        long position = written.sizeBytes() + at;
        written.appendAsLeader(lost, 0, origin);
        written.appendAsLeader(batch().of("later"), 0, AppendOrigin.CLIENT);
        written.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        node.disk.kill();
        node.disk.flipBit(
                SimulatedNode.PARTITION.resolve("00000000000000000000.log"), position * 8 + bit);
        PartitionLog log = requireNonNull(node.boot());
        log.highWatermark(4);

        var repair = log.repair().damaged().getFirst();
        assertThat(repair.inspect(() -> false)).isTrue();
        try (var patch = repair.newPatch(repair.ranges().getFirst())) {
            patch.giveUpTo(3);
            assertThat(repair.install(List.of(patch), () -> false)).isTrue();
        }

        return log.activeProducers().stream()
                .filter(producer -> producer.transactionFirstOffset() >= 0)
                .map(ActiveProducer::producerId)
                .toList();
    }
}
