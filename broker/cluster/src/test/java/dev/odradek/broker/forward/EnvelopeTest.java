package dev.odradek.broker.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.util.Random;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares envelopes with those that Apache Kafka's own classes build.
class EnvelopeTest {
    @ParameterizedTest
    @CsvSource({"192.168.1.7, false", "::1, true"})
    void serializesEnvelopeLikeKafka(String address, boolean isByToken) throws Exception {
        short version = 7;
        var connection =
                new ConnectionState(
                        "c",
                        "PLAINTEXT",
                        ListenerRole.BROKER,
                        InetAddress.getByName(address),
                        new SimTasks(new SimClock(), new Random(1)).queue("loop", 1));
        connection.principal(new Principal("User", "CN=a:b,O=ü", isByToken));
        var request = new CreateTopicsRequest().timeoutMs(1234);
        request.topics().add(new CreateTopicsRequest.CreatableTopic().name("t").numPartitions(3));
        var writer = new MessageWriter(Unpooled.buffer());
        Envelope.wrap(
                        Apis.CREATE_TOPICS,
                        version,
                        new RequestContext(version, 99, "admin-1", 0, connection),
                        request)
                .write(writer, (short) 0);

        var data = new CreateTopicsRequestData().setTimeoutMs(1234);
        data.topics()
                .add(new CreateTopicsRequestData.CreatableTopic().setName("t").setNumPartitions(3));
        var header = new RequestHeader(ApiKeys.CREATE_TOPICS, version, "admin-1", 99);
        var kafkaEnvelope =
                new EnvelopeRequest.Builder(
                                RequestUtils.serialize(
                                        header.data(), header.headerVersion(), data, version),
                                new DefaultKafkaPrincipalBuilder(null, null)
                                        .serialize(
                                                new KafkaPrincipal(
                                                        "User", "CN=a:b,O=ü", isByToken)),
                                InetAddress.getByName(address).getAddress())
                        .build((short) 0);

        assertThat(ForwardedPrincipal.read(kafkaEnvelope.data().requestPrincipal()).isByToken())
                .isEqualTo(isByToken);
        assertThat(ByteBufUtil.hexDump(writer.buffer()))
                .isEqualTo(
                        ByteBufUtil.hexDump(
                                Unpooled.wrappedBuffer(
                                        MessageUtil.toByteBufferAccessor(
                                                        kafkaEnvelope.data(), (short) 0)
                                                .buffer())));
    }
}
