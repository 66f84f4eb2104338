package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.load.WideClient;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A data directory with many partitions, segments and committed offsets, which all peers use in
/// turn. Odradek writes it once, and later runs reuse it as long as it was closed cleanly.
///
/// @param segments the number of segments per partition
/// @param offsets the total number of committed offsets; each group commits for one topic
record StateDirectory(int partitions, int segments, int offsets) {
    static final String TOPIC_PREFIX = "state-";

    private static final int TOPIC_PARTITIONS = 200;
    private static final int OFFSETS_PARTITIONS = 50;
    private static final int BUILD_HEAP_GIB = 2;
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(10);
    // Longer than the default of segment.ms, so that each record starts a segment.
    private static final Duration BETWEEN_SEGMENTS = Duration.ofDays(8);
    // Shorter than the default of offsets.retention.minutes.
    private static final Duration REUSE = Duration.ofDays(5);

    int groups() {
        return offsets / TOPIC_PARTITIONS;
    }

    /// Returns one group for each partition of the offsets topic that holds any groups.
    Collection<Integer> oneGroupPerCoordinator() {
        Map<Integer, Integer> byPartition = new TreeMap<>();
        for (int number = 0; number < groups(); number++) {
            int hash = group(number).hashCode();
            byPartition.putIfAbsent(Math.abs(hash % OFFSETS_PARTITIONS), number);
        }
        return byPartition.values();
    }

    static String group(int number) {
        return "group-" + number;
    }

    /// The topic whose offsets a group commits.
    static Topic topicOf(int group, List<Topic> topics) {
        return topics.get(group % topics.size());
    }

    /// Writes the directory unless it can be reused.
    void prepare() throws IOException {
        if (Files.exists(cleanMarker())
                && Files.getLastModifiedTime(data().resolve("meta.properties"))
                        .toInstant()
                        .plus(REUSE)
                        .isAfter(Instant.now())) {
            return;
        }
        Folders.deleteTree(home());
        Peer writer = Peer.odradek();
        try (Node node = node("bench-" + writer.key())) {
            writer.configureJvm(node, BUILD_HEAP_GIB * 1024, List.of());
            node.format(writer.kind(), List.of()).start(writer.kind());
            try (var broker = new MeasuredBroker(writer, 0, Pace.full(), new Findings(), node);
                    var client = new WideClient(node.port())) {
                fill(broker, client);
            }
            stop(node);
        }
    }

    private void fill(MeasuredBroker broker, WideClient client) throws IOException {
        Instant now = Instant.now();
        for (int number = 0; number < partitions / TOPIC_PARTITIONS; number++) {
            Topic topic = broker.create(TOPIC_PREFIX + number, TOPIC_PARTITIONS);
            for (int age = segments - 1; age >= 0; age--) {
                client.produce(topic, now.minus(BETWEEN_SEGMENTS.multipliedBy(age)).toEpochMilli());
            }
        }
        List<Topic> topics = client.topics(TOPIC_PREFIX);
        for (int group = 0; group < groups(); group++) {
            client.commit(group(group), topicOf(group, topics), 1);
        }
    }

    /// Creates a node on this directory without starting it. The directory is reused only if the
    /// node is stopped with [#stop].
    ///
    /// @param name the name of the directory for the node's settings and output
    Node node(String name) throws IOException {
        Files.deleteIfExists(cleanMarker());
        Map<String, String> settings =
                Map.of(
                        "log.dirs", data().toString(),
                        "log.retention.ms", "-1",
                        "offsets.topic.num.partitions", Integer.toString(OFFSETS_PARTITIONS));
        // Static voters keep the controller's port, which differs with each start, out of the log.
        Shape shape = Shape.combined(1).with(Shape.Voters.STATIC);
        return Cluster.create(name, shape, settings).member(1).node();
    }

    void stop(Node node) throws IOException {
        node.stop(STOP_TIMEOUT);
        Files.createFile(cleanMarker());
    }

    private Path home() {
        return Home.work().resolve("state-%d-%d-%d".formatted(partitions, segments, offsets));
    }

    private Path data() {
        return home().resolve("data");
    }

    private Path cleanMarker() {
        return home().resolve("clean");
    }
}
