package dev.odradek.compat.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the same checks on Kafka and on Odradek, where a shortcut could change what a client sees.
/// Broker 1 leads every partition, and broker 2 follows.
@Tag("long")
class ShortcutsAgreeWithKafkaIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "broker.session.timeout.ms", "120000",
                    "min.insync.replicas", "2",
                    "offsets.commit.timeout.ms", "2000",
                    "offsets.topic.num.partitions", "1",
                    "transaction.state.log.min.isr", "2",
                    "transaction.state.log.num.partitions", "1",
                    "transaction.state.log.replication.factor", "2");

    @ParameterizedTest
    @EnumSource
    void clientsSeeTheSame(Node.Kind kind) throws Exception {
        try (var cluster = Cluster.create("shortcuts/" + kind, Side.SHAPE, SETTINGS).of(kind)) {
            cluster.format().start();
            Clients clients = Clients.of(cluster.bootstrap());
            createTopics(clients);
            try (var client = new RawClient(cluster.member(Side.LEADER).node())) {
                requestsSeeEarlierOnes(client, clients);
                appendTimesRise(clients);
                forwardedChangesKeepTheirOrder(cluster);
                commitEndsTheWaitForAMinimum(client, clients);
                client.awaitSuccess(commit("idle", 1));
                client.awaitSuccess(commit("busy", 2));
                cluster.member(Side.FOLLOWER).pause();
                try {
                    readsShowTheCommittedState(client);
                } finally {
                    cluster.member(Side.FOLLOWER).resume();
                }
            }
        }
    }

    private static void createTopics(Clients clients) throws Exception {
        Map<Integer, List<Integer>> replicas = Map.of(0, List.of(Side.LEADER, Side.FOLLOWER));
        var timed = Map.of("message.timestamp.type", "LogAppendTime", "flush.messages", "1");
        try (var admin = clients.admin()) {
            Await.within(TIMEOUT)
                    .until("two brokers", () -> admin.describeCluster().nodes().get().size() == 2);
            admin.createTopics(
                            List.of(
                                    new NewTopic("ordered", replicas),
                                    new NewTopic("timed", replicas).configs(timed),
                                    new NewTopic("transactions", replicas),
                                    new NewTopic("__consumer_offsets", replicas)
                                            .configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
        }
    }

    private static void requestsSeeEarlierOnes(RawClient client, Clients clients) throws Exception {
        Request produce = Requests.produce("ordered", 1);
        Request endOffset = Requests.endOffset("ordered");
        client.awaitSuccess(endOffset);
        var requests = new ArrayList<>(Collections.nCopies(20, produce));
        requests.add(endOffset);
        client.send(requests);
        for (long offset : LongStream.range(0, 20).toArray()) {
            assertThat(client.receive(produce).findPath("baseOffset").asLong()).isEqualTo(offset);
        }
        assertThat(client.receive(endOffset).findPath("offset").asLong()).isEqualTo(20);

        Request fetch = Requests.fetch("ordered", 20, 1);
        client.send(List.of(fetch, endOffset));
        try (var producer = clients.producer()) {
            var _ = producer.send(new ProducerRecord<>("ordered", new byte[1])).get();
        }
        assertThat(client.receive(fetch).findPath("highWatermark").asLong()).isEqualTo(21);
        assertThat(client.receive(endOffset).findPath("offset").asLong()).isEqualTo(21);
    }

    /// The last response is large enough for Odradek to build it on a worker.
    private static void forwardedChangesKeepTheirOrder(Cluster cluster) throws IOException {
        Map<String, ?> topic = Map.of("name", "again", "numPartitions", 1, "replicationFactor", 1);
        var create = new Request("CreateTopics", 7, Map.of("topics", List.of(topic)));
        var delete =
                new Request(
                        "DeleteTopics",
                        5,
                        Map.of("topicNames", List.of("again"), "timeoutMs", TIMEOUT.toMillis()));
        var requests = new ArrayList<>(List.of(create, delete, create, delete, create));
        IntStream.rangeClosed(1, 10).forEach(days -> requests.add(retention(days * 86_400_000L)));
        Map<String, ?> resource = Map.of("resourceType", Configs.TOPIC, "resourceName", "ordered");
        var describe =
                new Request(
                        "DescribeConfigs",
                        4,
                        Map.of("resources", Collections.nCopies(100, resource)));
        try (var client = new RawClient(cluster.member(Side.FOLLOWER).node())) {
            client.send(requests);
            for (Request request : requests) {
                assertThat(Side.errors(client.receive(request)))
                        .as("%s", request)
                        .containsOnly(Errors.NONE);
            }
            // Kafka responds before the broker has applied a change.
            Await.within(TIMEOUT)
                    .until(
                            "the last retention in every result",
                            () -> client.call(describe).findValuesAsText("value"),
                            values -> Collections.frequency(values, "864000000") == 100);
        }
    }

    private static Request retention(long ms) {
        var change = Map.of("name", "retention.ms", "value", Long.toString(ms));
        Map<String, ?> resource =
                Map.of(
                        "resourceType",
                        Configs.TOPIC,
                        "resourceName",
                        "ordered",
                        "configs",
                        List.of(change));
        return new Request("IncrementalAlterConfigs", 1, Map.of("resources", List.of(resource)));
    }

    /// Large compressed batches take long to validate, so small ones overtake them. The consumer
    /// verifies the checksums.
    private static void appendTimesRise(Clients clients) {
        int producers = 4;
        int records = 100;
        CompletableFuture.allOf(
                        IntStream.range(0, producers)
                                .mapToObj(seed ->
                                        CompletableFuture.runAsync(
                                                () -> writeOneByOne(clients, seed, records),
                                                Thread::startVirtualThread))
                                .toArray(CompletableFuture<?>[]::new))
                .join();
        var times = new ArrayList<Long>();
        try (var consumer = clients.with("auto.offset.reset", "earliest").consumer()) {
            consumer.assign(List.of(new TopicPartition("timed", 0)));
            Await.within(TIMEOUT)
                    .repeatUntil(
                            "all records",
                            () -> times.size() == producers * records,
                            () ->
                                    consumer.poll(Duration.ofSeconds(1))
                                            .forEach(record -> times.add(record.timestamp())));
        }
        assertThat(times).isSorted();
    }

    private static void writeOneByOne(Clients clients, int seed, int records) {
        var random = new Random(seed);
        try (var producer = clients.with("compression.type", "gzip").producer()) {
            for (int i = 0; i < records; i++) {
                byte[] value = new byte[random.nextBoolean() ? 10 : 900_000];
                var _ = producer.send(new ProducerRecord<>("timed", value));
                producer.flush();
            }
        }
    }

    private static void commitEndsTheWaitForAMinimum(RawClient client, Clients clients)
            throws Exception {
        try (var producer = clients.with("transactional.id", "id").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("transactions", new byte[100_000])).get();
            Request fetch = Requests.fetch("transactions", 0, 50_000).with("isolationLevel", 1);
            client.send(fetch);
            client.assertNoResponse();

            producer.commitTransaction();

            assertThat(client.receive(fetch).findPath("lastStableOffset").asLong()).isEqualTo(2);
        }
    }

    private static void readsShowTheCommittedState(RawClient client) throws IOException {
        // The errors prove that these records were not replicated.
        assertThat(Side.succeeded(client.call(commit("busy", 3)))).isFalse();
        assertThat(Side.succeeded(client.call(commit("new", 4)))).isFalse();

        assertThat(committedOffset(client, "idle")).isEqualTo(1);
        assertThat(committedOffset(client, "busy")).isEqualTo(2);
        assertThat(client.call(new Request("ListGroups", 4, Map.of())).findValuesAsText("groupId"))
                .containsExactlyInAnyOrder("idle", "busy");
    }

    private static long committedOffset(RawClient client, String group) throws IOException {
        return client.call(Requests.offsetFetch(group, "ordered"))
                .findPath("committedOffset")
                .asLong();
    }

    private static Request commit(String group, long offset) {
        return Requests.commit(group, "ordered", offset);
    }
}
