package dev.odradek.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnonymousSettingTest {
    @ParameterizedTest
    @CsvSource({
        "'', '', true",
        "kafka-1, 0.0.0.0, true",
        "localhost, 127.0.0.1, true",
        "'[::1]', ::1, true",
        "localhost, '', false",
        "127.0.0.1, kafka-1, false"
    })
    void consoleIsNotOpenedFurtherThanTheListeners(String listener, String http, boolean isOpen) {
        var config =
                BrokerConfig.of(
                        Map.of(
                                "process.roles", "broker",
                                "node.id", "1",
                                "controller.quorum.voters", "2@localhost:9093",
                                "controller.listener.names", "CONTROLLER",
                                "listeners", "PLAINTEXT://" + listener + ":9092",
                                "odradek.http.host", http));

        assertThat(AnonymousSetting.obstacleForEveryone(config) == null).isEqualTo(isOpen);
    }
}
