package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerUpdateTest {
    private static final String CLIENTS = "PLAINTEXT://localhost:9092";
    private static final String MOVED = "PLAINTEXT://localhost:9095";
    private static final String CONTROLLER = "CONTROLLER://localhost:9093";
    private static final String EXTRA = "EXTRA://localhost:9094";
    private static final String PROTOCOLS = "listener.security.protocol.map";

    private final Map<String, String> file = StartTest.minimal();

    ListenerUpdateTest() {
        file.put(PROTOCOLS, "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:PLAINTEXT");
    }

    @Test
    void advertisedListenerMovesOnlyDuringStartup() {
        assertThat(update(true, MOVED, CONTROLLER).added()).singleElement().hasToString(MOVED);

        ListenerUpdate later = update(false, MOVED, CONTROLLER);
        assertThat(later.isEmpty()).isTrue();
        assertThat(later.warnings()).singleElement().asString().contains("next restart");
    }

    @Test
    void listenerDoesNotLeaveItsAdvertisedPort() {
        file.put("advertised.listeners", CLIENTS);

        ListenerUpdate update = update(true, MOVED, CONTROLLER);

        assertThat(update.isEmpty()).isTrue();
        assertThat(update.warnings()).singleElement().asString().contains("advertised.listeners");
    }

    @Test
    void controllerListenerNeverMoves() {
        ListenerUpdate update = update(true, CLIENTS, "CONTROLLER://localhost:9096");

        assertThat(update.isEmpty()).isTrue();
        assertThat(update.warnings()).singleElement().asString().contains("properties file");
    }

    @Test
    void listenerOfTheFileIsRemovedOnlyIfItIsNotAdvertised() {
        file.put("listeners", String.join(",", CLIENTS, CONTROLLER, EXTRA));
        assertThat(update(true, CLIENTS, CONTROLLER).isEmpty()).isTrue();
        assertThatThrownBy(() ->
                        DynamicUpdateChecks.check(
                                BrokerConfig.of(file), stored(CLIENTS, CONTROLLER)))
                .hasMessageContaining("must be a subset of listeners");

        file.put("advertised.listeners", CLIENTS);
        assertThat(update(false, CLIENTS, CONTROLLER).removed()).containsExactly("EXTRA");
    }

    @Test
    void storedProtocolDoesNotOverrideThatOfAListenerInTheFile() {
        BrokerConfig config =
                BrokerConfig.of(file)
                        .withDynamic(
                                Map.of(), Map.of(PROTOCOLS, "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT"));

        assertThat(config.listeners().protocol("PLAINTEXT")).isEqualTo(SecurityProtocol.PLAINTEXT);
        assertThat(config.problems()).singleElement().asString().contains("cannot be updated");
    }

    @Test
    void saslSettingsAreReportedOnlyForListenersOfTheFile() {
        file.put(PROTOCOLS, "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        Map<String, String> stored =
                Map.of(
                        "listener.name.plaintext.sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.extra.sasl.enabled.mechanisms",
                        "PLAIN");

        assertThat(BrokerConfig.of(file).withDynamic(Map.of(), stored).dynamicWarnings())
                .singleElement()
                .asString()
                .contains("to change PLAINTEXT, set it in the properties file");
    }

    @Test
    void networkThreadsOfAListenerMayAtMostDouble() {
        BrokerConfig before = BrokerConfig.of(file);
        BrokerConfig after =
                before.withDynamic(
                        Map.of(), Map.of("listener.name.plaintext.num.network.threads", "30"));

        assertThatThrownBy(() -> DynamicUpdateChecks.check(before, after))
                .hasMessageContaining("double the current value 3");
    }

    @ParameterizedTest
    @CsvSource({
        "PLAINTEXT, required, true",
        "SSL, requested, true",
        "SSL, required, false",
        "SASL_PLAINTEXT, none, false"
    })
    void warnsAtStartupOfAStoredListenerWithoutAuthentication(
            String protocol, String clientAuth, boolean isOpen) {
        file.put(PROTOCOLS, "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:" + protocol);
        file.put("listener.name.extra.ssl.client.auth", clientAuth);

        BrokerConfig config = stored(CLIENTS, CONTROLLER, EXTRA);
        var warnings =
                update(true, CLIENTS, CONTROLLER, EXTRA)
                        .startupWarnings(config, config.listeners().boundForBroker());

        assertThat(warnings).first().asString().contains(EXTRA, "--delete-config listeners");
        assertThat(warnings.getLast().contains("without authentication")).isEqualTo(isOpen);
    }

    private BrokerConfig stored(String... listeners) {
        return BrokerConfig.of(file)
                .withDynamic(Map.of(), Map.of("listeners", String.join(",", listeners)));
    }

    private ListenerUpdate update(boolean isStarting, String... listeners) {
        ListenerPlan inFile = BrokerConfig.of(file).listeners();
        return ListenerUpdate.of(
                inFile, inFile.boundForBroker(), stored(listeners).listeners(), isStarting);
    }
}
