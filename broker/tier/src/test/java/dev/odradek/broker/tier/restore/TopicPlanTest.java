package dev.odradek.broker.tier.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class TopicPlanTest {
    private static final Uuid ID = new Uuid(1, 2);
    private static final int CRC_END = 6;
    private static final int ENTRY_BYTES = 46;

    /// Decodes a snapshot whose entries are zero except for their IDs.
    private static List<ProducerEntry> producers(long... ids) {
        var snapshot = ByteBuffer.allocate(CRC_END + Integer.BYTES + ids.length * ENTRY_BYTES);
        snapshot.putShort((short) 1).putInt(0).putInt(ids.length);
        for (long id : ids) {
            snapshot.putLong(id).put(new byte[ENTRY_BYTES - Long.BYTES]);
        }
        var crc = new CRC32C();
        crc.update(snapshot.array(), CRC_END, snapshot.capacity() - CRC_END);
        return Objects.requireNonNull(
                ProducerSnapshot.decode(
                        snapshot.putInt(Short.BYTES, (int) crc.getValue()).array()));
    }

    @Test
    void ignoresProducerIdsOfCopiedBatches() {
        var partition =
                new PartitionPlan(
                        new RemotePartitionId(ID, new TopicPartition("t", 0)),
                        null,
                        List.of(),
                        List.of(),
                        producers(42, TopicMirror.PRODUCER_ID_MIN),
                        0,
                        0,
                        List.of(),
                        -1,
                        0,
                        0);
        assertThat(
                        new TopicPlan("t", ID, new TreeMap<>(Map.of(0, partition)))
                                .restore()
                                .nextProducerId())
                .isEqualTo(1_000_042);
    }
}
