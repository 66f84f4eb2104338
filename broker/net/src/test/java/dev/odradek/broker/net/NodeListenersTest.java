package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.net.listener.ListenerBinding;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeListenersTest {
    @Test
    void listenerSharedWithClientsIsNotPrivileged() {
        assertThat(privileged("PLAINTEXT://:9092,CONTROLLER://:9093", "PLAINTEXT")).isEmpty();
    }

    @Test
    void dedicatedInterBrokerListenerIsPrivileged() {
        assertThat(privileged("CLIENTS://:9092,BROKERS://:9094,CONTROLLER://:9093", "BROKERS"))
                .containsExactly("BROKERS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fe80::1", "FE80::01", "fe80::1%absent0"})
    void lastOverrideOfAnAddressAppliesInAnySpelling(String last) {
        String setting = "max.connections.per.ip.overrides=fe80::1:1,FE80::01:2," + last + ":3";
        var config = BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of(setting)));

        assertThat(NodeListeners.limits(config).perIpMaxOverrides())
                .isEqualTo(Map.of(InetAddress.ofLiteral("fe80::1"), 3));
    }

    private static List<String> privileged(String listeners, String interBroker) {
        var overrides =
                List.of(
                        "listeners=" + listeners,
                        "inter.broker.listener.name=" + interBroker,
                        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CLIENTS:PLAINTEXT,"
                                + "BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT");
        var config = BrokerConfig.of(QuickStart.properties(Path.of("data"), overrides));
        return NodeListeners.bindings(config).stream()
                .filter(ListenerBinding::privileged)
                .map(ListenerBinding::name)
                .toList();
    }
}
