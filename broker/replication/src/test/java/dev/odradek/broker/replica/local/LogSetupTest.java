package dev.odradek.broker.replica.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.FlushWindow;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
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

    @Test
    void logsExpireProducersAsConfiguredAtStartup() {
        var clock = new SimClock();
        var disk = new SimDisk(new Random(1), clock, MetadataOrder.JOURNALLED);
        var environment =
                new NodeEnvironment(
                        clock,
                        new SimTasks(clock, new Random(1)),
                        new HandleCache(disk.mount(), 100),
                        new Random(1));
        var live =
                new LiveConfig(
                        config(Map.of("log.dirs", "/data", "producer.id.expiration.ms", "1000")));
        LogDirectories logs = LogSetup.open(live, environment, "cluster", Map.of());
        PartitionLog log =
                logs.create(new TopicPartition("t", 0), TestLogs.TOPIC_ID, LogConfig.defaults());
        log.appendAsLeader(TestLogs.batchAt(clock.wallMs(), 7, 0, "a"), 0, AppendOrigin.CLIENT);
        log.maintenance().expireProducers();
        assertThat(log.hasProducer(7)).isTrue();

        clock.skewWallMs(1_000);
        log.maintenance().expireProducers();

        assertThat(log.hasProducer(7)).isFalse();
    }

    private static FlushWindow window(Map<String, String> settings) {
        return LogSetup.flushWindow(config(settings));
    }

    private static BrokerConfig config(Map<String, String> settings) {
        var properties = new HashMap<>(settings);
        properties.put("node.id", "1");
        properties.put("process.roles", "broker,controller");
        properties.put("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093");
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("controller.quorum.bootstrap.servers", "localhost:9093");
        return BrokerConfig.of(properties);
    }
}
