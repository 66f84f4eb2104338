package dev.odradek.compat.scale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Vitals;
import dev.odradek.compat.hostile.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node with Kafka's default settings whose JVM reports 32 processors, and 64 connections that
/// produce and fetch. The test shows the preconditions of scaling, not the throughput of a large
/// machine. `-Dodradek.compat.rounds=20000` records for longer.
@Tag("long")
class ManyProcessorsIT {
    private static final int PROCESSORS = 32;
    private static final int PARTITIONS = 32;
    private static final int WARM_UP_ROUNDS = 60;
    private static final int ROUNDS = Integer.getInteger("odradek.compat.rounds", 200);
    private static final String TOPIC = "scale";

    /// The locks of a partition are shared by two loops, and a stripe of a shared structure by a
    /// few. All loops queue up behind a global lock when its holder is preempted.
    private static final int LOOPS_PER_LOCK_MAX = 6;

    private static final Pattern REQUESTS_OF_LOOP =
            Pattern.compile(
                    "socket_server_metrics_response_total"
                            + "\\{listener=\"PLAINTEXT\",networkProcessor=\"\\d+\"} (\\S+)");

    private final List<Wire> connections = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        for (Wire connection : connections) {
            connection.close();
        }
    }

    @Test
    void workIsSpreadOverAllLoopsAndNoGlobalLockIsContended() throws Exception {
        int httpPort = Ports.free();
        Map<String, String> settings = Map.of("odradek.http.port", String.valueOf(httpPort));
        try (Node node = Node.create("many-processors", settings)) {
            node.environment("KAFKA_OPTS", "-XX:ActiveProcessorCount=" + PROCESSORS);
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            createTopicAndQuota(node);
            List<PartitionLoad> loads = connect(node);
            run(loads, WARM_UP_ROUNDS);

            var recording =
                    LockWaits.record(
                            Vitals.of(node.process().pid()), node.directory().resolve("locks.jfr"));
            run(loads, ROUNDS);
            List<LockWaits.Contention> contended = recording.stop();

            DoubleSummaryStatistics requests = requestsByLoop(httpPort);
            System.out.printf(
                    "%d loops served %.0f to %.0f requests each; %d contended locks%n",
                    requests.getCount(), requests.getMin(), requests.getMax(), contended.size());
            contended.stream().limit(5).forEach(System.out::println);
            assertThat(requests.getCount()).as("loops").isEqualTo(PROCESSORS);
            // Two connections each, unless a busy machine takes seconds to accept them all.
            assertThat(requests.getMin()).isGreaterThanOrEqualTo(ROUNDS);
            assertThat(requests.getMax()).isLessThan(2.5 * requests.getAverage());
            assertThat(contended).noneMatch(lock -> lock.loops().size() > LOOPS_PER_LOCK_MAX);
        }
    }

    /// The broker recompresses two of three batches, and all clients share one quota.
    private static void createTopicAndQuota(Node node) throws Exception {
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            var everyUser =
                    new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.USER, null));
            var rates =
                    List.of(
                            new ClientQuotaAlteration.Op("producer_byte_rate", 1e12),
                            new ClientQuotaAlteration.Op("consumer_byte_rate", 1e12));
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(everyUser, rates)))
                    .all()
                    .get(1, TimeUnit.MINUTES);
            var topic =
                    new NewTopic(TOPIC, PARTITIONS, (short) 1)
                            .configs(Map.of("compression.type", "lz4"));
            admin.createTopics(List.of(topic)).all().get(1, TimeUnit.MINUTES);
            var ends = new HashMap<TopicPartition, OffsetSpec>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                ends.put(new TopicPartition(TOPIC, partition), OffsetSpec.latest());
            }
            // Retries until every partition has its leader.
            admin.listOffsets(ends).all().get(1, TimeUnit.MINUTES);
        }
    }

    private List<PartitionLoad> connect(Node node) throws IOException {
        byte[] greeting = Wire.frame(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
        for (int i = 0; i < 2 * PARTITIONS; i++) {
            connections.add(new Wire(node.port()));
            connections.getLast().send(greeting);
        }
        for (Wire connection : connections) {
            assertThat(connection.receive(Duration.ofMinutes(1)))
                    .isInstanceOf(Wire.Result.Response.class);
        }
        var loads = new ArrayList<PartitionLoad>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            // The consumer and the producer are on different event loops.
            Wire consumer = connections.get(PARTITIONS + (partition + 1) % PARTITIONS);
            loads.add(new PartitionLoad(connections.get(partition), consumer, TOPIC, partition));
        }
        return loads;
    }

    private static void run(List<PartitionLoad> loads, int rounds) throws Exception {
        var tasks = new ArrayList<Callable<PartitionLoad>>();
        for (PartitionLoad load : loads) {
            tasks.add(() -> {
                load.run(rounds);
                return load;
            });
        }
        try (var threads = Executors.newFixedThreadPool(loads.size())) {
            for (Future<PartitionLoad> each : threads.invokeAll(tasks)) {
                each.get();
            }
        }
    }

    private static DoubleSummaryStatistics requestsByLoop(int httpPort) throws IOException {
        URLConnection http =
                URI.create("http://127.0.0.1:" + httpPort + "/metrics").toURL().openConnection();
        http.setReadTimeout(60_000);
        try (InputStream body = http.getInputStream()) {
            return REQUESTS_OF_LOOP
                    .matcher(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .mapToDouble(line -> Double.parseDouble(line.group(1)))
                    .summaryStatistics();
        }
    }
}
