package dev.odradek.broker;

import static dev.odradek.broker.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.controller.balance.BalancerStatus.Load;
import dev.odradek.metadata.ConfigResource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the load figures of a whole node to its controller. Each step waits for a sample and a
/// plan, which take five seconds each.
@Tag("long")
@SuppressWarnings("NullAway.Init") // JUnit sets the field
class LoadFiguresTest {
    private static final String TOPIC = "orders";
    private static final String MODE = "odradek.balancer.mode";

    @TempDir Path root;

    @Test
    void countsWritesAndReadsOnceBalancerIsOn() throws Exception {
        try (var node = new RunningNode(root).format().start()) {
            node.createTopic(TOPIC, 1, Map.of());
            produce(node);
            node.fetch(TOPIC, 0, 0);

            node.alterConfig(ConfigResource.Type.BROKER, "", MODE, "advise");
            Load first = awaitLoad(node, load -> load.sizeBytes() > 100_000);
            assertThat(first.bytesInPerSecond() + first.bytesOutPerSecond()).isZero();

            produce(node);
            assertThat(awaitLoad(node, load -> load.bytesInPerSecond() > 0).bytesOutPerSecond())
                    .isZero();
            node.fetch(TOPIC, 0, 0);
            awaitLoad(node, load -> load.bytesOutPerSecond() > 0);
            assertThat(node.bugs).isEmpty();
        }
    }

    @Test
    void countsReadsOfShareConsumers() throws Exception {
        var node =
                new RunningNode(root)
                        .with(MODE, "advise")
                        .with("share.coordinator.state.topic.replication.factor", "1")
                        .with("share.coordinator.state.topic.min.isr", "1");
        try (node) {
            node.format().start().createTopic(TOPIC, 1, Map.of());
            produce(node);
            awaitLoad(node, load -> load.sizeBytes() > 100_000);
            node.alterConfig(ConfigResource.Type.GROUP, "g", "share.auto.offset.reset", "earliest");

            Map<String, Object> config =
                    Map.of(
                            "bootstrap.servers",
                            "127.0.0.1:" + node.port("PLAINTEXT"),
                            "group.id",
                            "g");
            try (var member =
                    new KafkaShareConsumer<>(
                            config, new StringDeserializer(), new StringDeserializer())) {
                member.subscribe(List.of(TOPIC));
                await("a record", () -> !member.poll(Duration.ofMillis(200)).isEmpty());
            }

            awaitLoad(node, load -> load.bytesOutPerSecond() > 0);
        }
    }

    @Test
    void keepsReportingWhileDirectoryIsStalled() throws Exception {
        Path stalled = root.resolve("stalled");
        var disk = new StallingDisk(stalled);
        var node =
                new RunningNode(root)
                        .with(MODE, "advise")
                        .with("log.dirs", root.resolve("data") + "," + stalled)
                        .with("log.dir.failure.timeout.ms", "600000")
                        .disk(disk.disk());
        try (node;
                disk) {
            Load before = awaitLoad(node.format().start(), _ -> true);
            assertThat(before.directories().values())
                    .extracting(DirectoryLoad::volume)
                    .containsExactly(0, 0);

            disk.stall();
            await("a blocked measurement", disk::hasBlockedCall);
            long stalledAfterMs = awaitLoad(node, _ -> true).reportedMs();

            Load after = awaitLoad(node, load -> load.reportedMs() > stalledAfterMs + 12_000);
            assertThat(after.directories()).containsOnlyKeys(before.directories().keySet());
            assertThat(node.balancerStatus().brokers().getFirst().isFenced()).isFalse();
        }
    }

    @Test
    void brokerWhosePropertiesLeaveTheBalancerOffCountsAsUnpaced() throws Exception {
        try (var node = new RunningNode(root.resolve("1")).with(MODE, "heal").format().start();
                var _ = node.secondBroker(root.resolve("2")).with(MODE, "off").format().start()) {
            await(
                    "that only one of two reporting brokers paces",
                    () ->
                            node.balancerStatus().brokers().stream()
                                    .filter(each -> each.load() != null && !each.load().isPolled())
                                    .map(BalancerStatus.Broker::isPaced)
                                    .toList()
                                    .equals(List.of(true, false)));
        }
    }

    private static void produce(RunningNode node) throws Exception {
        await(
                "a leader",
                () ->
                        node.produce(TOPIC, 0, System.currentTimeMillis(), null, new byte[100_000])
                                        .errorCode()
                                == 0);
    }

    private static Load awaitLoad(RunningNode node, Predicate<Load> condition) throws Exception {
        var found = new AtomicReference<Load>();
        await(
                "load figures",
                () -> {
                    node.balancerStatus().brokers().stream()
                            .map(BalancerStatus.Broker::load)
                            .filter(Objects::nonNull)
                            .filter(condition)
                            .forEach(found::set);
                    return found.get() != null;
                });
        return Objects.requireNonNull(found.get());
    }
}
