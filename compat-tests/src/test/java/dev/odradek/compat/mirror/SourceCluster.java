package dev.odradek.compat.mirror;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.ZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One broker of Apache Kafka, with ZooKeeper or KRaft.
final class SourceCluster implements AutoCloseable {
    static final KafkaRelease LAST_OF_2 = new KafkaRelease("2.8.2");

    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Map<String, String> EAGER_CLEANER =
            Map.of("log.cleaner.backoff.ms", "500", "log.cleaner.dedupe.buffer.size", "4000000");

    final Node node;

    private final @Nullable ZooKeeper zooKeeper;

    private SourceCluster(Node node, @Nullable ZooKeeper zooKeeper) {
        this.node = node;
        this.zooKeeper = zooKeeper;
    }

    /// Formats a node of the reference release.
    static SourceCluster withKraft(
            String name, Map<String, String> overrides, List<String> formatOptions) {
        var settings = new HashMap<>(EAGER_CLEANER);
        settings.putAll(overrides);
        var options = new ArrayList<>(formatOptions);
        // The target has the harness's usual cluster ID.
        options.addAll(List.of("--standalone", "-t", "c291cmNlLW9mLW1pcnJvcg"));
        return new SourceCluster(Node.create(name, settings).format(Kind.KAFKA, options), null);
    }

    /// Starts ZooKeeper, and configures the broker.
    static SourceCluster withZooKeeper(String name, KafkaRelease release) throws IOException {
        Node node = release.installOn(Node.create(name, Map.of()));
        var zooKeeper = new ZooKeeper(release, node.directory().resolve("zookeeper"));
        var settings =
                new StringBuilder(
                        """
                        broker.id=1
                        listeners=PLAINTEXT://%s
                        log.dirs=%s
                        zookeeper.connect=%s
                        zookeeper.connection.timeout.ms=120000
                        zookeeper.session.timeout.ms=6000
                        offsets.topic.replication.factor=1
                        offsets.topic.num.partitions=2
                        transaction.state.log.replication.factor=1
                        transaction.state.log.min.isr=1
                        transaction.state.log.num.partitions=2
                        group.initial.rebalance.delay.ms=0
                        """
                                .formatted(
                                        node.bootstrap(),
                                        node.dataDirectory(),
                                        zooKeeper.address()));
        EAGER_CLEANER.forEach((key, value) -> settings.append(key + "=" + value + "\n"));
        Files.writeString(node.propertiesFile(), settings);
        return new SourceCluster(node, zooKeeper);
    }

    /// Whether topics can have message formats and configs that Kafka 4 removed.
    boolean isOld() {
        return zooKeeper != null;
    }

    void start() {
        if (zooKeeper == null) {
            node.start(Kind.KAFKA);
        } else {
            node.launch(Kind.KAFKA)
                    .awaitOutput("the start", out -> out.contains("id=1] started"), START_TIMEOUT);
        }
    }

    void killAndRestart() {
        node.kill();
        if (zooKeeper != null) {
            Await.until("the broker's session has expired", zooKeeper::hasBroker, has -> !has);
        }
        start();
    }

    @Override
    public void close() {
        node.close();
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }
}
