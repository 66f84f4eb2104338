package dev.odradek.broker.replica.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.log.node.FlushWindow;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LogSetupTest {
    @Test
    void flushWindowAdaptsByDefault() {
        assertThat(window(Map.of())).isEqualTo(new FlushWindow(1_000, 30_000, false));
    }

    @Test
    void configuredFlushWindowIsFixedEvenAtTheDefaultValue() {
        assertThat(window(Map.of("odradek.flush.window.ms", "1000")))
                .isEqualTo(new FlushWindow(1_000, 1_000, false));
    }

    @Test
    void flushWindowIsFixedIfAppendsWaitForIt() {
        assertThat(window(Map.of("odradek.flush.window.slows.appends", "true")))
                .isEqualTo(new FlushWindow(1_000, 1_000, true));
    }

    private static FlushWindow window(Map<String, String> settings) {
        var properties = new HashMap<>(settings);
        properties.put("node.id", "1");
        properties.put("process.roles", "broker,controller");
        properties.put("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093");
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("controller.quorum.bootstrap.servers", "localhost:9093");
        return LogSetup.flushWindow(BrokerConfig.of(properties));
    }
}
