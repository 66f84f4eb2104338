package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.config.table.SslSettings;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClientSecurityTest {
    private static final String JAAS =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=a password=%s;";

    private final BrokerConfig node =
            BrokerConfig.ofTool(
                    Map.of(
                            "process.roles", "broker",
                            "node.id", "1",
                            "controller.listener.names", "CONTROLLER",
                            "controller.quorum.bootstrap.servers", "127.0.0.1:9093",
                            "listener.security.protocol.map",
                                    "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL",
                            "ssl.keystore.location", "node.p12",
                            "listener.name.secure.ssl.truststore.location", "listener.p12",
                            "sasl.mechanism.inter.broker.protocol", "PLAIN",
                            "listener.name.secure.plain.sasl.jaas.config", JAAS.formatted("node")));

    private static @Nullable String jaas(ClientSecurity security) {
        Password value =
                security.config()
                        .getForMechanism(
                                ClientSecurity.LISTENER,
                                security.mechanism(),
                                SaslSettings.SASL_JAAS_CONFIG);
        return value == null ? null : value.secret();
    }

    @Test
    void usesTheListenersSettingsIfTheClientHasNone() {
        var client = Map.of("security.protocol", "SASL_SSL", "linger.ms", "5");
        var security = ClientSecurity.of(node, "SECURE", client);

        assertThat(ClientSecurity.overrides(node, "SECURE", client)).isEmpty();
        assertThat(security.protocol()).isEqualTo(SecurityProtocol.SASL_SSL);
        assertThat(jaas(security)).isEqualTo(JAAS.formatted("node"));
        assertThat(security.config().get(SslSettings.SSL_KEYSTORE_LOCATION)).isEqualTo("node.p12");
        assertThat(security.config().get(SslSettings.SSL_TRUSTSTORE_LOCATION))
                .isEqualTo("listener.p12");
    }

    @Test
    void neverMixesTheClientsCredentialsWithTheNodes() {
        var security =
                ClientSecurity.of(
                        node,
                        "SECURE",
                        Map.of(
                                "ssl.truststore.location",
                                "client.p12",
                                "sasl.mechanism",
                                "SCRAM-SHA-256",
                                "sasl.jaas.config",
                                JAAS.formatted("client")));

        assertThat(security.mechanism()).isEqualTo("SCRAM-SHA-256");
        assertThat(jaas(security)).isEqualTo(JAAS.formatted("client"));
        assertThat(security.config().get(SslSettings.SSL_KEYSTORE_LOCATION)).isNull();
        assertThat(security.config().get(SslSettings.SSL_TRUSTSTORE_LOCATION))
                .isEqualTo("client.p12");
    }

    @Test
    void rejectsAnUnknownProtocol() {
        assertThatThrownBy(
                        () -> ClientSecurity.of(node, "SECURE", Map.of("security.protocol", "TLS")))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("security.protocol");
    }

    @Test
    void rejectsAMechanismInLowerCase() {
        var client = Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", "plain");

        assertThatThrownBy(() -> ClientSecurity.requireComplete(client))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("use PLAIN");
    }
}
