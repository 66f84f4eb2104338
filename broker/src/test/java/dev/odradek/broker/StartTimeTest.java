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
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Metrics are registered when they are first read, which may be long after startup.
class StartTimeTest {
    private static final long START_MS = 1_800_000_000_000L;

    private static final class SettableClock implements Clock {
        volatile long wallMs = START_MS;

        @Override
        public long wallMs() {
            return wallMs;
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }

    @Test
    void startTimeDoesNotDependOnTheFirstRead(@TempDir Path root) throws Exception {
        try (var node = new RunningNode(root).format()) {
            BrokerConfig config = node.config();
            var clock = new SettableClock();
            var disk = new RealDisk();
            var environment =
                    new NodeEnvironment(
                            clock,
                            new ThreadTasks(clock, (_, bug) -> node.bugs.add(bug)),
                            new HandleCache(disk, 100),
                            new Random(1));
            var server =
                    Server.open(
                            config,
                            environment,
                            NetworkServer::open,
                            new Plugins(),
                            NodeDirectories.open(disk, config, "format"),
                            node.bugs::add);
            try {
                server.start().get(60, TimeUnit.SECONDS);
                clock.wallMs += 60_000;
                var metrics = new MetricReader(server.metrics());

                assertThat(metrics.read("kafka.server:type=app-info,id=1", "StartTimeMs"))
                        .isEqualTo(START_MS);
                assertThat(metrics.read("kafka.server:type=app-info", "start-time-ms"))
                        .isEqualTo(START_MS);
            } finally {
                server.controlledShutdown().join();
                server.close();
            }
        }
    }
}
