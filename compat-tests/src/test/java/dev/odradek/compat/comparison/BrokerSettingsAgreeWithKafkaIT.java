package dev.odradek.compat.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.traffic.ClusterAdmin;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.example.SlowDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// The first request after a change of a broker setting sees its effect. Odradek changes listeners
/// on a worker, for which `ConfigBarrier` waits.
@Tag("long")
@ParameterizedClass
@MethodSource("nodes")
class BrokerSettingsAgreeWithKafkaIT {
    private static final ConfigResource BROKER =
            new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final int ROUNDS = 3;

    private final SingleNode node;

    BrokerSettingsAgreeWithKafkaIT(SingleNode node) {
        this.node = node;
    }

    static Stream<SingleNode> nodes() {
        return SingleNode.ofEachKind(
                "broker-settings",
                Map.of(
                        "num.network.threads",
                        "1",
                        "listener.name.extra.sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.extra.plain.sasl.jaas.config",
                        PlainLoginModule.class.getName() + " required;",
                        "listener.name.extra.plain.sasl.server.callback.handler.class",
                        SlowDirectory.class.getName()));
    }

    @Test
    void nextProduceSeesTheSizeLimit() throws IOException {
        node.topics().create("limited", 1, Map.of());
        Request produce = Requests.produce("limited", 2_000);
        try (var client = new RawClient(node.process())) {
            for (ConfigResource scope : List.of(ClusterAdmin.ALL_BROKERS, BROKER)) {
                for (int round = 0; round < ROUNDS; round++) {
                    node.set(scope, Map.of("message.max.bytes", "1000"));
                    assertThat(Side.errors(client.call(produce)))
                            .containsExactly(Errors.MESSAGE_TOO_LARGE);

                    node.set(scope, Map.of("message.max.bytes", "1000000"));
                    assertThat(Side.errors(client.call(produce))).containsExactly(Errors.NONE);
                }
            }
        }
    }

    /// The plug-in delays the new listener for far longer than the client needs to connect.
    @Test
    void nextConnectionSeesTheListeners() throws IOException {
        Node process = node.process();
        String original =
                "PLAINTEXT://%s,CONTROLLER://%s"
                        .formatted(process.bootstrap(), process.bootstrap("CONTROLLER"));
        String protocols = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:SASL_PLAINTEXT";
        for (int round = 0; round < ROUNDS; round++) {
            int port = Ports.free();

            node.set(
                    BROKER,
                    Map.of(
                            "listeners",
                            original + ",EXTRA://127.0.0.1:" + port,
                            "listener.security.protocol.map",
                            protocols));
            try (var client = new RawClient(port, "extra")) {
                assertThat(Side.errors(client.call(new Request("ApiVersions", 0, Map.of()))))
                        .containsExactly(Errors.NONE);
            }

            node.set(BROKER, Map.of("listeners", original));
            assertThatThrownBy(() -> new RawClient(port, "extra").close())
                    .isInstanceOf(ConnectException.class);
        }
    }
}
