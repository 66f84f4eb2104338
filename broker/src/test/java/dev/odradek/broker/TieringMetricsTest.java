package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.net.NetworkServer;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.storage.NodeDirectories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TieringMetricsTest {
    @Test
    void brokerHasKafkasThrottleTimesAndCopyGauges(@TempDir Path root) throws Exception {
        String store = Files.createDirectory(root.resolve("remote")).toString();
        try (var node =
                new RunningNode(root)
                        .with("remote.log.storage.system.enable", "true")
                        .with("rsm.config.storage.root", store)
                        .format()) {
            BrokerConfig config = node.config();
            var disk = new RealDisk();
            var server =
                    Server.open(
                            config,
                            new NodeEnvironment(
                                    Clock.system(),
                                    new ThreadTasks(Clock.system(), (_, bug) -> node.bugs.add(bug)),
                                    new HandleCache(disk, 100),
                                    new Random(1)),
                            NetworkServer::open,
                            new Plugins(),
                            NodeDirectories.open(disk, config, "format"),
                            node.bugs::add);
            // The node closes without having started, as it does after a failed startup.
            try {
                var metrics = new MetricReader(server.metrics());

                for (String name :
                        List.of(
                                "copy-throttle-time-avg",
                                "copy-throttle-time-max",
                                "fetch-throttle-time-avg",
                                "fetch-throttle-time-max")) {
                    assertThat(metrics.read("kafka.server:type=RemoteLogManager", "remote-" + name))
                            .isEqualTo(0.0);
                }
                assertThat(
                                metrics.read(
                                        "kafka.server:type=BrokerTopicMetrics,name=RemoteCopyLagBytes",
                                        "Value"))
                        .isEqualTo(0L);
            } finally {
                server.close();
            }
        }
    }
}
