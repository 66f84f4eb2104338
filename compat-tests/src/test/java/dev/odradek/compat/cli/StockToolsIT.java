package dev.odradek.compat.cli;

import static org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation.LEAVE_GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Transcript;
import dev.odradek.compat.hostile.ProduceFrames;
import dev.odradek.compat.hostile.Wire;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Apache Kafka's tools print the same output against Odradek as against Kafka. Each [Transcript]
/// in `transcripts/` runs on its own node.
class StockToolsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long AN_HOUR_AGO_MS =
            System.currentTimeMillis() - Duration.ofHours(1).toMillis();

    /// The transcripts that each build replays.
    private static final Set<String> BASIC =
            Set.of("broker-configs.txt", "cluster.txt", "configs.txt", "records.txt", "topics.txt");

    @TestFactory
    Stream<DynamicTest> basicToolOutputMatchesKafka() {
        return replayEach(BASIC.stream().map(Transcript.folder("transcripts")::resolve));
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> otherToolOutputMatchesKafka() throws IOException {
        try (Stream<Path> files = Files.list(Transcript.folder("transcripts"))) {
            return replayEach(files.filter(file -> !BASIC.contains(file.getFileName().toString())));
        }
    }

    private static Stream<DynamicTest> replayEach(Stream<Path> files) {
        List<Path> sorted = files.sorted().toList();
        return sorted.stream()
                .map(file ->
                        DynamicTest.dynamicTest(
                                file.getFileName().toString(), () -> onNewNode(file)));
    }

    private static void onNewNode(Path file) throws IOException {
        String name = "stock-tools-" + file.getFileName().toString().replace(".txt", "");
        try (Node node = Node.create(name, Map.of("num.partitions", "2"))) {
            node.format(KIND).start(KIND);
            replay(node, file);
        }
    }

    private static void replay(Node node, Path file) throws IOException {
        new Transcript(node, node.bootstrap(), "", (tool, line) -> normalize(node, tool, line))
                .replay(file);
    }

    /// One transaction is committed, one is open, and one is hanging: it was written without the
    /// coordinator, which Apache Kafka used to allow by mistake.
    @Tag("long")
    @Test
    void transactionsToolFindsAndAbortsTransactions()
            throws IOException, ExecutionException, InterruptedException {
        Map<String, String> unverified =
                Map.of("transaction.partition.verification.enable", "false");
        try (Node node = Node.create("stock-tools-transactions", unverified)) {
            node.format(KIND).start(KIND);
            var topics = new Topics(node.bootstrap());
            topics.create("orders", 1, Map.of());
            topics.create("lost", 1, Map.of());
            try (var ended = beginTransaction(node, "ended");
                    var open = beginTransaction(node, "open")) {
                ended.commitTransaction();
                try (var wire = new Wire(node.port())) {
                    wire.send(ProduceFrames.hanging("lost", AN_HOUR_AGO_MS));
                    assertThat(wire.receive(TIMEOUT)).isInstanceOf(Wire.Result.Response.class);
                }
                replay(node, Transcript.folder("transaction-transcripts").resolve("three.txt"));
                assertThatThrownBy(open::commitTransaction).isInstanceOf(KafkaException.class);
            }
        }
    }

    private static KafkaProducer<String, String> beginTransaction(Node node, String id)
            throws ExecutionException, InterruptedException {
        var producer = Clients.of(node.bootstrap()).with("transactional.id", id).textProducer();
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", id)).get();
        return producer;
    }

    /// Static membership and the range assignor make the assignment deterministic.
    @Tag("long")
    @Test
    void groupToolsShowMembersOfConsumerProtocol() throws IOException {
        try (Node node = Node.create("stock-tools-groups", Map.of())) {
            node.format(KIND).start(KIND);
            new Topics(node.bootstrap()).create("lines", 4, Map.of());
            Path transcripts = Transcript.folder("group-transcripts");
            try (var first = reader(node, "first")) {
                awaitPartitions(first, 4, first);
                try (var second = reader(node, "second")) {
                    awaitPartitions(second, 2, first, second);
                    first.commitSync(offsets(first));
                    second.commitSync(offsets(second));
                    replay(node, transcripts.resolve("members.txt"));
                    second.close(CloseOptions.groupMembershipOperation(LEAVE_GROUP));
                }
                first.close(CloseOptions.groupMembershipOperation(LEAVE_GROUP));
            }
            replay(node, transcripts.resolve("gone.txt"));
        }
    }

    private static KafkaConsumer<String, String> reader(Node node, String name) {
        var consumer =
                Clients.of(node.bootstrap())
                        .with("group.id", "readers")
                        .with("group.protocol", "consumer")
                        .with("group.remote.assignor", "range")
                        .with("group.instance.id", name)
                        .with("client.id", name)
                        .with("enable.auto.commit", "false")
                        .textConsumer();
        consumer.subscribe(List.of("lines"));
        return consumer;
    }

    @SafeVarargs
    private static void awaitPartitions(
            KafkaConsumer<String, String> waiting,
            int count,
            KafkaConsumer<String, String>... all) {
        Await.within(TIMEOUT)
                .repeatUntil(
                        count + " assigned partitions",
                        () -> waiting.assignment().size() == count,
                        () -> {
                            for (var consumer : all) {
                                consumer.poll(Duration.ofMillis(50));
                            }
                        });
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(KafkaConsumer<?, ?> consumer) {
        return consumer.assignment().stream()
                .collect(Collectors.toMap(p -> p, _ -> new OffsetAndMetadata(0)));
    }

    @Tag("long")
    @Test
    void shareGroupsToolShowsActiveMember()
            throws IOException, ExecutionException, InterruptedException {
        try (Node node = Node.create("stock-tools-shares", Map.of())) {
            node.format(KIND).start(KIND);
            var topics = new Topics(node.bootstrap());
            topics.create("jobs", 2, Map.of());
            topics.readFromStart("workers");
            try (var writer = writer(node)) {
                for (int partition : List.of(0, 1)) {
                    writer.send(new ProducerRecord<>("jobs", partition, "", "job")).get();
                }
            }
            var clients =
                    Clients.of(node.bootstrap())
                            .with("group.id", "workers")
                            .with("client.id", "worker");
            try (var worker = clients.textShareConsumer()) {
                worker.subscribe(List.of("jobs"));
                var worked = new AtomicInteger();
                Await.within(TIMEOUT)
                        .repeatUntil(
                                "two records",
                                () -> worked.get() >= 2,
                                () -> {
                                    worked.addAndGet(worker.poll(Duration.ofMillis(200)).count());
                                    worker.commitSync();
                                });
                replay(node, Transcript.folder("share-transcripts").resolve("members.txt"));
            }
        }
    }

    /// A single thread runs all tasks of a word count application.
    @Tag("long")
    @Test
    void streamsGroupsToolDescribesAndResetsApplication()
            throws IOException, ExecutionException, InterruptedException {
        Map<String, String> quick =
                Map.of(
                        "group.streams.initial.rebalance.delay.ms", "0",
                        "group.streams.min.heartbeat.interval.ms", "100",
                        "group.streams.heartbeat.interval.ms", "100");
        try (Node node = Node.create("stock-tools-streams", quick)) {
            node.format(KIND).start(KIND);
            new Topics(node.bootstrap()).create("words", 2, Map.of());
            try (var producer = writer(node)) {
                for (int partition : List.of(0, 0, 1)) {
                    producer.send(new ProducerRecord<>("words", partition, "a", "word")).get();
                }
            }
            Path transcripts = Transcript.folder("streams-transcripts");
            try (var application = counter(node)) {
                application.start();
                Await.within(TIMEOUT)
                        .until(
                                "the application runs",
                                application::state,
                                KafkaStreams.State.RUNNING::equals);
                replay(node, transcripts.resolve("running.txt"));
                replay(node, transcripts.resolve("all-kinds.txt"));
                application.close(TIMEOUT);
            }
            replay(node, transcripts.resolve("stopped.txt"));
        }
    }

    private static KafkaProducer<String, String> writer(Node node) {
        return Clients.of(node.bootstrap()).textProducer();
    }

    private static KafkaStreams counter(Node node) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("words").groupByKey().count(Materialized.as("counts"));
        var settings = new Properties();
        settings.putAll(
                Map.of(
                        "bootstrap.servers",
                        node.bootstrap(),
                        "application.id",
                        "counter",
                        "client.id",
                        "client",
                        "group.protocol",
                        "streams",
                        "state.dir",
                        node.directory().resolve("state").toString(),
                        "default.key.serde",
                        Serdes.String().getClass(),
                        "default.value.serde",
                        Serdes.String().getClass(),
                        "commit.interval.ms",
                        "100"));
        return new KafkaStreams(builder.build(), settings);
    }

    private static String normalize(Node node, String tool, String line) {
        String normalized =
                line.replace(node.bootstrap(), "<address>")
                        .replace(node.dataDirectory().toString(), "<data>")
                        .replaceAll("127\\.0\\.0\\.1:\\d+", "<controller>")
                        .replaceAll("(TopicId: )[A-Za-z0-9_-]{22}", "$1<id>")
                        .replaceAll("(?i)(\"?directoryId\"?: ?\"?)[A-Za-z0-9_-]{22}", "$1<id>")
                        .replaceAll("\"timestamp\":\\d+", "\"timestamp\":<ms>")
                        .replaceAll("\"size\":\\d+", "\"size\":<bytes>")
                        .replaceAll(
                                "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
                                "<uuid>")
                        .replaceAll("(HighWatermark: +|MaxFollowerLagTimeMs: +)\\d+", "$1<n>");
        // Odradek's reason lists the allowed values.
        normalized =
                normalized.replaceAll(
                        "(Invalid value .+ for configuration [^:]+: ).*", "$1<reason>");
        // Odradek words these errors differently.
        normalized =
                normalized
                        .replace("The group still has members.", "The group is not empty.")
                        .replace(
                                "No such topic or partition on this server.",
                                "This server does not host this topic-partition.");
        // Kafka prints these in any order.
        normalized =
                normalized.replaceAll(
                        "(SCRAM-SHA-512=iterations=\\d+), (SCRAM-SHA-256=iterations=\\d+)",
                        "$2, $1");
        if ((tool.equals("consumer-groups") && line.startsWith("readers "))
                || (tool.equals("streams-groups") && line.startsWith("counter "))
                || (tool.equals("share-groups") && line.startsWith("workers "))) {
            normalized =
                    normalized.replaceAll("(?<![\\w-])[A-Za-z0-9_-]{22}(?![\\w-])", "<member>");
        }
        if (tool.equals("features")) {
            normalized = normalized.replaceAll("(Epoch: )\\d+", "$1<n>");
        }
        if (tool.equals("cluster")) {
            normalized = normalized.replaceAll("(127\\.0\\.0\\.1 )\\d+ +", "$1<port> ");
        }
        if (tool.endsWith("perf-test")) {
            normalized = normalized.replaceAll("\\d{4}-\\d{2}-\\d{2} [0-9:]+", "<time>");
            normalized = normalized.replaceAll("(?<![A-Za-z-])[0-9]+(\\.[0-9]+)?", "<n>");
        }
        if (tool.equals("verifiable-producer")) {
            normalized = normalized.replaceAll("(_throughput\":)-?[0-9.]+", "$1<n>");
        }
        if (tool.equals("transactions")) {
            normalized = normalized.replaceAll("\\b\\d{13}\\b", "<ms>").replaceAll("\\s+", " ");
            // The duration of a transaction, in ms or minutes.
            normalized = normalized.replaceAll("([A-Za-z]+ \\d+ <ms>) \\d+", "$1 <ms>");
            normalized = normalized.replaceAll("^([a-z]+ .+ <ms>) \\d+$", "$1 <minutes>");
        }
        if (tool.equals("metadata-quorum")) {
            normalized =
                    normalized
                            .replaceAll("\\s+", " ")
                            .replaceAll(
                                    "^1 [A-Za-z0-9_-]{22} \\d+ (\\d+) \\d+ \\d+",
                                    "1 <id> <n> $1 <ms> <ms>");
        }
        return normalized;
    }
}
