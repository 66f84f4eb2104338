package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.file.QuickStart;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsumerGroupConfigTest {
    private static BrokerConfig broker(Map<String, String> settings) {
        var properties = new HashMap<>(QuickStart.properties(Path.of("data"), List.of()));
        properties.putAll(settings);
        return BrokerConfig.of(properties);
    }

    @Test
    void groupOverridesAreClampedToBrokerBounds() {
        BrokerConfig broker =
                broker(
                        Map.of(
                                "group.consumer.assignment.interval.ms", "300",
                                "group.share.assignment.interval.ms", "700",
                                "group.share.max.heartbeat.interval.ms", "9000"));
        Map<String, String> own =
                Map.of(
                        "consumer.session.timeout.ms", "50000",
                        "share.session.timeout.ms", "55000",
                        "share.heartbeat.interval.ms", "12000");

        assertThat(ConsumerGroupConfig.of(broker, own))
                .isEqualTo(new ConsumerGroupConfig(50_000, 5_000, 300));
        assertThat(ConsumerGroupConfig.ofShareGroup(broker, own))
                .isEqualTo(new ConsumerGroupConfig(55_000, 9_000, 700));
    }
}
