package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.net.loop.LoopRole;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the connection and event loop metrics under their Kafka names.
class NetworkMetersTest {
    private final TestNode node = new TestNode();
    private final TestMetrics metrics = new TestMetrics();

    @BeforeEach
    void addMetrics() {
        NetworkGauges.add(
                metrics.metrics(),
                node.server,
                BrokerConfig.of(
                        Map.of(
                                "node.id", "1",
                                "process.roles", "broker,controller",
                                "listeners", "CLIENTS://:9092,CONTROLLER://:9093",
                                "listener.security.protocol.map",
                                        "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT",
                                "inter.broker.listener.name", "CLIENTS",
                                "controller.listener.names", "CONTROLLER",
                                "controller.quorum.bootstrap.servers", "localhost:9093",
                                "log.dirs", "/tmp/unused")));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void countsConnectionsAndBytes() throws IOException {
        RawClient client = node.client();
        client.send(
                Apis.API_VERSIONS,
                3,
                1,
                new ApiVersionsRequest().clientSoftwareName("toy").clientSoftwareVersion("1.0"));
        client.receive(Apis.API_VERSIONS, 3, 1);
        RawClient other = node.client();
        other.close();
        TestNode.await("one connection is closed", () -> sum("connection-close-total") == 1);

        assertThat(sum("connection-creation-total")).isEqualTo(2);
        assertThat(sum("connection-count")).isEqualTo(1);
        assertThat(sum("incoming-byte-total")).isBetween(20.0, 60.0);
        assertThat(sum("outgoing-byte-total")).isGreaterThan(20);
        assertThat(sum("response-total")).isEqualTo(1);
        assertThat(sum("request-total")).isEqualTo(1);
        assertThat(
                        IntStream.range(0, node.server.meters().loops())
                                .map(loop ->
                                        node.server
                                                .clients("CLIENTS", loop)
                                                .getOrDefault(new ClientSoftware("toy", "1.0"), 0))
                                .sum())
                .isEqualTo(1);
        assertThat(
                        metrics.read(
                                "kafka.server:type=socket-server-metrics,listener=CLIENTS",
                                "connection-accept-rate"))
                .isEqualTo(2 / 30.0);
    }

    @Test
    void reportsUnusedEventLoopAsIdle() {
        node.clock.advance(Duration.ofMinutes(1));
        node.server.sweep();

        for (String bean :
                new String[] {
                    "kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent",
                    "kafka.network:type=Processor,name=IdlePercent,networkProcessor=0"
                }) {
            assertThat((double) metrics.read(bean, "Value")).as(bean).isBetween(0.5, 1.0);
        }
        assertThat(
                        (double)
                                metrics.read(
                                        "kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent",
                                        "MeanRate"))
                .isBetween(0.5, 1.0);
    }

    private double sum(String attribute) {
        return node.server.meters().activeLoops(LoopRole.CLIENTS).stream()
                .mapToDouble(loop ->
                        (double)
                                metrics.read(
                                        "kafka.server:type=socket-server-metrics,listener=CLIENTS,networkProcessor="
                                                + loop,
                                        attribute))
                .sum();
    }
}
