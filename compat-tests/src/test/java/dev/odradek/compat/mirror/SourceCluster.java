package dev.odradek.compat.mirror;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.ZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Apache Kafka, with ZooKeeper or KRaft. Each broker has a replica of every partition.
final class SourceCluster implements AutoCloseable {
    static final KafkaRelease LAST_OF_2 = new KafkaRelease("2.8.2");

    /// The ID of a KRaft source. The target has the harness's usual cluster ID.
    static final String ID = "c291cmNlLW9mLW1pcnJvcg";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Map<String, String> EAGER_CLEANER =
            Map.of("log.cleaner.backoff.ms", "500", "log.cleaner.dedupe.buffer.size", "4000000");

    private static final List<String> SMALL_JVM =
            List.of("-Xms128m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final List<Node> brokers;
    private final @Nullable ZooKeeper zooKeeper;

    private SourceCluster(List<Node> brokers, @Nullable ZooKeeper zooKeeper) {
        this.brokers = brokers;
        this.zooKeeper = zooKeeper;
    }

    /// Formats combined nodes of the reference release.
    static SourceCluster withKraft(
            String name, int size, Map<String, String> overrides, List<String> formatOptions) {
        var settings = new HashMap<>(EAGER_CLEANER);
        settings.putAll(overrides);
        var options = new ArrayList<>(formatOptions);
        options.addAll(List.of("-t", ID));
        Cluster cluster =
                Cluster.create(name, Shape.combined(size), settings)
                        .of(Kind.KAFKA)
                        .format(options.toArray(String[]::new));
        return new SourceCluster(cluster.members().stream().map(Member::node).toList(), null);
    }

    /// Starts ZooKeeper, and configures the brokers.
    static SourceCluster withZooKeeper(String name, KafkaRelease release, int size)
            throws IOException {
        List<Node> brokers =
                IntStream.rangeClosed(1, size)
                        .mapToObj(id -> Node.create(name + "-" + id, Map.of()))
                        .map(node -> release.installOn(node).kafkaJvm(SMALL_JVM))
                        .toList();
        var zooKeeper = new ZooKeeper(release, brokers.getFirst().directory().resolve("zookeeper"));
        var cluster = new SourceCluster(brokers, zooKeeper);
        for (int id = 1; id <= size; id++) {
            cluster.configure(id, zooKeeper.address());
        }
        return cluster;
    }

    private void configure(int id, String zooKeeperAddress) throws IOException {
        Node node = broker(id);
        var settings =
                new StringBuilder(
                        """
                        broker.id=%d
                        listeners=PLAINTEXT://%s
                        log.dirs=%s
                        zookeeper.connect=%s
                        zookeeper.connection.timeout.ms=120000
                        zookeeper.session.timeout.ms=4000
                        replica.fetch.backoff.ms=100
                        offsets.topic.replication.factor=%d
                        offsets.topic.num.partitions=2
                        transaction.state.log.replication.factor=%d
                        transaction.state.log.min.isr=1
                        transaction.state.log.num.partitions=2
                        group.initial.rebalance.delay.ms=0
                        """
                                .formatted(
                                        id,
                                        node.bootstrap(),
                                        node.dataDirectory(),
                                        zooKeeperAddress,
                                        size(),
                                        size()));
        EAGER_CLEANER.forEach((key, value) -> settings.append(key + "=" + value + "\n"));
        Files.writeString(node.propertiesFile(), settings);
    }

    int size() {
        return brokers.size();
    }

    List<Node> brokers() {
        return brokers;
    }

    Node broker(int id) {
        return brokers.get(id - 1);
    }

    String bootstrap() {
        return brokers.stream().map(Node::bootstrap).collect(Collectors.joining(","));
    }

    Path directory() {
        return broker(1).directory();
    }

    /// Whether topics can have message formats and configs that Kafka 4 removed.
    boolean isOld() {
        return zooKeeper != null;
    }

    void start() {
        brokers.forEach(broker -> broker.launch(Kind.KAFKA));
        IntStream.rangeClosed(1, size()).forEach(this::awaitStarted);
    }

    /// Starts a broker that was killed.
    void restart(int id) {
        if (zooKeeper instanceof ZooKeeper registry) {
            Await.until("the broker's session has expired", () -> !registry.hasBroker(id));
        }
        broker(id).launch(Kind.KAFKA);
        awaitStarted(id);
    }

    private void awaitStarted(int id) {
        String line = isOld() ? "id=" + id + "] started" : "Kafka Server started";
        broker(id).process().awaitOutput(line, out -> out.contains(line), START_TIMEOUT);
    }

    void kill() {
        brokers.forEach(Node::kill);
    }

    @Override
    public void close() {
        brokers.forEach(Node::close);
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }
}
