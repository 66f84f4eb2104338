package dev.odradek.benchmarks.peer;

import dev.odradek.benchmarks.result.PeerFacts;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/// A broker implementation and configuration under comparison.
///
/// @param key see [PeerFacts]
/// @param jvm the JVM flags for Apache Kafka; Odradek's start script sets its own
/// @param home the home directory of the Odradek build that runs the nodes, or only formats them
///   for Apache Kafka
/// @param overrides settings that take precedence over those of a workload
public record Peer(
        String key,
        String title,
        Node.Kind kind,
        List<String> jvm,
        Path home,
        Map<String, String> overrides) {

    private Peer(String key, String title, Node.Kind kind, List<String> jvm, Path home) {
        this(key, title, kind, jvm, home, Map.of());
    }

    /// Odradek with its default settings.
    public static Peer odradek() {
        return new Peer(
                PeerFacts.ODRADEK, "Odradek", Node.Kind.ODRADEK, List.of(), Home.checkout());
    }

    /// Odradek with one fetch response in flight for each fetcher.
    public static Peer unpipelined() {
        return new Peer(
                PeerFacts.UNPIPELINED,
                "Odradek without pipelined replication",
                Node.Kind.ODRADEK,
                List.of(),
                Home.checkout(),
                Map.of("odradek.replica.pipeline.max.bytes", "0"));
    }

    /// Another build of Odradek. Builds it first, including its AOT cache.
    ///
    /// @param home its checkout or installation directory
    public static Peer baseline(Path home) {
        Child.Ended built =
                Child.run(
                        Home.work(),
                        Map.of(),
                        List.of(home.resolve("bin/odradek-build.sh").toString()));
        if (built.status() != 0) {
            throw new IllegalStateException("Building " + home + " failed: " + built.lines());
        }
        return new Peer(
                PeerFacts.BASELINE,
                "Odradek in " + home.getFileName(),
                Node.Kind.ODRADEK,
                List.of(),
                home);
    }

    /// Apache Kafka with the JVM flags of its own scripts.
    public static Peer kafka(String version) {
        return new Peer(
                PeerFacts.KAFKA,
                "Apache Kafka " + version + ", stock",
                Node.Kind.KAFKA,
                Node.shippedKafkaJvm(),
                Home.checkout());
    }

    /// Like [#kafka], with the settings of [WanTuning].
    public static Peer wanKafka(String version) {
        return new Peer(
                PeerFacts.KAFKA_WAN,
                "Apache Kafka " + version + ", tuned for delay",
                Node.Kind.KAFKA,
                Node.shippedKafkaJvm(),
                Home.checkout(),
                WanTuning.settings());
    }

    /// Apache Kafka with a small heap, the serial collector, and classes loaded and profiled ahead
    /// of time.
    ///
    /// @param aotCache the cache created by [AotTraining]
    public static Peer tunedKafka(String version, Path aotCache) {
        List<String> jvm = new ArrayList<>(tunedJvm());
        jvm.add("-XX:AOTCache=" + aotCache);
        // Fail at startup if the cache cannot be used.
        jvm.add("-XX:AOTMode=on");
        return new Peer(
                PeerFacts.KAFKA_TUNED,
                "Apache Kafka " + version + ", tuned",
                Node.Kind.KAFKA,
                jvm,
                Home.checkout());
    }

    static List<String> tunedJvm() {
        return List.of(
                "-Xms256m",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:+UseCompactObjectHeaders",
                "-XX:MaxInlineLevel=15",
                "-Djava.awt.headless=true");
    }

    public Peer withOverrides(Map<String, String> overrides) {
        return new Peer(key, title, kind, jvm, home, overrides);
    }

    public boolean isOdradek() {
        return kind == Node.Kind.ODRADEK;
    }

    /// Returns whether this is Apache Kafka with tuned JVM flags.
    public boolean isTuned() {
        return key.equals(PeerFacts.KAFKA_TUNED);
    }

    /// Creates and formats a node of this peer in an empty directory.
    ///
    /// @param name the name of the directory in the benchmark's work directory
    public Node node(String name, Map<String, String> settings) {
        return node(name, settings, List.of());
    }

    /// Like [#node(String, Map)], with additional arguments for the storage tool.
    public Node node(String name, Map<String, String> settings, List<String> formatArguments) {
        Node node = Node.create(name, overridden(settings)).kafkaJvm(jvm).odradekHome(home);
        // The storage format is the same, and Odradek's tool is faster.
        return node.format(
                Node.Kind.ODRADEK,
                Stream.concat(Stream.of("--standalone"), formatArguments.stream()).toList());
    }

    /// Like [#node], with a Prometheus endpoint. Apache Kafka runs the JMX exporter as a Java
    /// agent.
    ///
    /// @param port the endpoint's port on the loopback address
    public Node nodeWithMetrics(String name, int port, Map<String, String> settings) {
        if (isOdradek()) {
            Map<String, String> withPort = new HashMap<>(settings);
            withPort.put("odradek.http.port", Integer.toString(port));
            return node(name, withPort);
        }
        List<String> flags = new ArrayList<>(jvm);
        flags.add(
                "-javaagent:%s=127.0.0.1:%d:%s"
                        .formatted(
                                System.getProperty("odradek.exporter"),
                                port,
                                Home.checkout().resolve("benchmarks/kafka/exporter.yaml")));
        return node(name, settings).kafkaJvm(flags);
    }

    /// Creates and formats a cluster of this peer in empty directories. Each node gets as much
    /// memory as a single node would.
    ///
    /// @param name the name of the directory in the benchmark's work directory
    /// @param advertisedPort maps a node's listener port to the port that it advertises
    public Cluster cluster(
            String name,
            Shape shape,
            Map<String, String> settings,
            IntUnaryOperator advertisedPort) {
        Cluster cluster = Cluster.create(name, shape, _ -> overridden(settings), advertisedPort);
        for (Member member : cluster.members()) {
            // An empty value selects the start script's default.
            member.node().kafkaJvm(jvm).odradekHome(home).environment("KAFKA_HEAP_OPTS", "");
        }
        return cluster.of(Node.Kind.ODRADEK).format().of(kind);
    }

    /// Sets a fixed heap size and additional JVM flags for a node, as `KAFKA_HEAP_OPTS` and
    /// `KAFKA_OPTS` do. The peer's scripts still choose the garbage collector.
    public void configureJvm(Node node, int heapMib, List<String> flags) {
        List<String> heap = List.of("-Xms" + heapMib + "m", "-Xmx" + heapMib + "m");
        // The last occurrence of a flag takes effect.
        node.kafkaJvm(Stream.of(jvm, heap, flags).flatMap(List::stream).toList())
                .odradekHome(home)
                .environment("KAFKA_HEAP_OPTS", String.join(" ", heap))
                .environment("KAFKA_OPTS", String.join(" ", flags));
    }

    private Map<String, String> overridden(Map<String, String> settings) {
        var all = new LinkedHashMap<>(settings);
        all.putAll(overrides);
        return all;
    }
}
