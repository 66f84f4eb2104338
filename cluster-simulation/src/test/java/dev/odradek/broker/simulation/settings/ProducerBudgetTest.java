package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import io.netty.buffer.ByteBuf;
import org.junit.jupiter.api.Test;

/// Shows what `odradek.producer.state.max.bytes` does. An entry with one batch takes 160 bytes.
class ProducerBudgetTest extends SettingsFixture {
    private static final String LIMIT = "odradek.producer.state.max.bytes";

    private long nextProducerId = 1;

    @Test
    void delaysOnlyNewProducersUntilEntriesExpire() {
        start(LIMIT + "=160000");
        assertThat(msOf(() -> leak(875))).isLessThan(10_000);

        leak(1);
        assertAbout(msOf(() -> leak(1)), 2_420);
        assertThat(msOf(() -> writeAs(1, 1))).isLessThan(100);
        assertThat(log().producerCount()).isEqualTo(877);

        run(380_000);
        assertThat(log().producerCount()).isBetween(600, 625);
        assertThat(msOf(() -> leak(1))).isLessThan(100);
    }

    @Test
    void delaysTheNextRequestsOfAConnectionToo() {
        start(LIMIT + "=160000");
        leak(876);
        RawConnection connection = connect(1);
        for (int i = 0; i < 10; i++) {
            connection.send(
                    Apis.PRODUCE,
                    (short) 12,
                    produceRequest(0, batchOf(nextProducerId++, 0)),
                    _ -> {});
        }

        run(1_000);

        assertThat(log().producerCount()).isEqualTo(877);
        await(() -> !connection.awaitsResponse());
    }

    @Test
    void followsDynamicUpdates() {
        start(LIMIT + "=-1");
        assertThat(msOf(() -> leak(200))).isLessThan(3_000);
        run(400_000);
        assertThat(log().producerCount()).isEqualTo(200);

        alter(ConfigResource.ALL_BROKERS, LIMIT, 16_000);

        assertThat(log().producerCount()).isEqualTo(62);
    }

    private void leak(int producers) {
        for (int i = 0; i < producers; i++) {
            writeAs(nextProducerId++, 0);
        }
    }

    private void writeAs(long producerId, int sequence) {
        assertError(produce(batchOf(producerId, sequence)).errorCode(), ErrorCode.NONE);
    }

    private ByteBuf batchOf(long producerId, int sequence) {
        return batch(
                Codec.NONE,
                records ->
                        records.producer(producerId, (short) 0, sequence)
                                .append(wallMs(), new byte[1], new byte[1]));
    }
}
