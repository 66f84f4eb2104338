package dev.odradek.broker.config.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import dev.odradek.metadata.ProtectedTopics;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class StoredProtectedTopicsTest {
    @Test
    void invalidEntryLeavesTheOthersProtected() {
        var config =
                BrokerConfig.of(
                        Map.of(
                                "process.roles",
                                "controller",
                                "node.id",
                                "1",
                                "controller.quorum.voters",
                                "1@localhost:9093",
                                "listeners",
                                "CONTROLLER://localhost:9093",
                                "controller.listener.names",
                                "CONTROLLER"));
        var stored = TreePMap.singleton(ProtectedTopics.CONFIG, "no such name, orders");
        var configs = new ConfigsImage(TreePMap.singleton(ConfigResource.ALL_BROKERS, stored));

        ProtectedTopics topics =
                new ClusterConfigRules(() -> config, List.of()).protectedTopics(configs);

        assertThat(topics.contains("orders")).isTrue();
    }
}
