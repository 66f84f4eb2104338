package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.settings.SettingsFixture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import org.junit.jupiter.api.Test;

/// A broker that is preparing its shutdown also hands over the partitions that it inherits.
class ShutdownAfterFailoverTest extends SettingsFixture {
    @Test
    void keepsRecordThatOnlyTheFirstSuccessorHasFetched() {
        launch(setup(1, 4, "broker.heartbeat.interval.ms=400 broker.session.timeout.ms=2000"));
        createTopic(TOPIC, 1, 2, 3, 4);
        createTopic("own", 1, 3, 2);
        run(2_000);
        cluster.network.block(node(2).machine.host(), node(4).machine.host());
        cluster.network.block(node(3).machine.host(), node(4).machine.host());
        writeWithAcksOne(TOPIC);
        run(100);
        node(2).machine.cutPower();
        // The shutdown waits for this record until broker 2 is fenced.
        writeWithAcksOne("own");

        node(3).restart();
        await(() -> partition(TOPIC).leader() != 2);
        run(500);
        cluster.network.unblock(node(3).machine.host(), node(4).machine.host());
        await(() -> partition(TOPIC).leader() == 4);
        run(5_000);

        assertThat(read(TOPIC, (batch, _) -> batch.baseOffset())).containsExactly(0L);
    }

    private void writeWithAcksOne(String topic) {
        byte[] value = {1};
        ProduceRequest request =
                produceRequest(
                                0,
                                batch(
                                        Codec.NONE,
                                        records -> records.append(wallMs(), value, value)))
                        .acks((short) 1);
        request.topicData().getFirst().name(topic);
        var response = call(partition(topic).leader(), Apis.PRODUCE, 9, request);
        assertError(
                response.responses().getFirst().partitionResponses().getFirst().errorCode(),
                ErrorCode.NONE);
    }
}
