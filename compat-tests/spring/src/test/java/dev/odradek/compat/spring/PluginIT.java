package dev.odradek.compat.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.testing.TestCluster;
import org.example.shop.OrdersOnlyPolicy;
import org.junit.jupiter.api.Test;

/// The embedded broker loads the application's plug-ins, and Kafka's interfaces, from the test
/// class path.
class PluginIT {
    @Test
    void appliesCustomCreateTopicPolicy() {
        try (TestCluster cluster =
                TestCluster.builder()
                        .property(
                                "create.topic.policy.class.name", OrdersOnlyPolicy.class.getName())
                        .topic(Orders.TOPIC, 1)
                        .start()) {
            assertThatThrownBy(() -> cluster.createTopic("refunds", 1))
                    .hasMessageContaining("POLICY_VIOLATION, topic not allowed: refunds");
        }
    }
}
