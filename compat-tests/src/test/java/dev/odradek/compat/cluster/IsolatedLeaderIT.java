package dev.odradek.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.link.Links;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.Topics;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A leader loses its links to the other two nodes, while Java clients with default settings reach
/// all three. It is also the coordinator of the consumer's group. The other nodes run Odradek or
/// Kafka, and one of them is the active controller.
@Tag("long")
class IsolatedLeaderIT {
    private static final String TOPIC = "isolated";
    private static final int LEADER = 3;
    private static final String GAUGE = "odradek_server_replication_partitionsindoubt ";

    /// The clients' first timeout. Without the broker's help, none of them leaves before it.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final List<Integer> httpPorts = Stream.generate(Ports::free).limit(3).toList();

    // The nano times at which the producers' records were acknowledged.
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Set<String> consumed = new HashSet<>();
    private int sent;

    @ParameterizedTest
    @EnumSource(names = {"ODRADEK", "KAFKA"})
    void clientsMoveToTheSuccessor(Node.Kind others) throws Exception {
        try (var links = new Links();
                var cluster =
                        Cluster.create(
                                "isolated", Shape.combined(3), this::settings, links::proxyTo)) {
            links.join(cluster);
            cluster.of(others, others, Node.Kind.ODRADEK).format();
            // The first two nodes elect a controller before the leader starts.
            List<Member> first = List.of(cluster.member(1), cluster.member(2));
            first.forEach(Member::launch);
            first.forEach(member -> member.node().awaitStarted());
            Member leader = cluster.member(LEADER).start();
            var clients = Clients.of(cluster.bootstrap());
            String group = createTopicAndGroup(cluster);
            try (var lossy =
                            clients.with("acks", "1")
                                    .with("enable.idempotence", false)
                                    .textProducer();
                    var safe = clients.textProducer();
                    var consumer =
                            clients.with("group.id", group)
                                    .with("auto.offset.reset", "earliest")
                                    .textConsumer()) {
                consumer.subscribe(List.of(TOPIC));
                Runnable step = () -> exchange(lossy, safe, consumer);
                Await.Wait wait = Await.within(REQUEST_TIMEOUT);
                wait.repeatUntil("the first records", () -> consumed.contains("all-100"), step);

                long cutNanos = System.nanoTime();
                links.isolate(leader);
                wait.repeatUntil(
                        "the doubt", () -> get(leader, "/health/ready").statusCode() == 503, step);
                assertThat(get(leader, "/metrics").body())
                        .contains(GAUGE)
                        .doesNotContain(GAUGE + "0");
                int next = sent;
                wait.repeatUntil(
                        "records of both producers from the successor",
                        () -> consumed.contains("one-" + next) && consumed.contains("all-" + next),
                        step);
                long pauseNanos = System.nanoTime() - cutNanos;
                consumer.commitSync(REQUEST_TIMEOUT);

                assertThat(Duration.ofNanos(pauseNanos)).isLessThan(REQUEST_TIMEOUT);
                assertThat(IntStream.range(0, next).mapToObj(i -> "all-" + i))
                        .allMatch(consumed::contains);
                new Figures("an isolated leader beside " + others, "ms")
                        .row("until the consumer has new records", pauseNanos / 1e6)
                        .row(
                                "until the last lost acknowledgement",
                                (lastLossNanos(next, cutNanos) - cutNanos) / 1e6)
                        .print();
            }
            links.heal();
            Await.until("readiness", () -> get(leader, "/health/ready").statusCode() == 200);
            new Topics(cluster.bootstrap()).awaitInSync(TOPIC, REQUEST_TIMEOUT);
            // The reason varies: a fetch that the cut link has held may arrive before a controller.
            assertThat(leader.node().process().out())
                    .contains("It may have been replaced")
                    .contains("has stopped closing client connections");
        }
    }

    private Map<String, String> settings(int id) {
        return Map.of("odradek.http.port", httpPorts.get(id - 1).toString());
    }

    /// Returns a group whose coordinator is the topic's leader.
    private static String createTopicAndGroup(Cluster cluster) throws Exception {
        try (var admin = Clients.of(cluster.bootstrap()).admin();
                var topics = new ClusterAdmin(cluster.bootstrap())) {
            topics.create(TOPIC, 1, List.of(List.of(LEADER, 1, 2)));
            var offsets = Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0));
            // These names cover all four partitions of `__consumer_offsets`.
            List<String> groups = List.of("a", "b", "c", "d");
            for (String group : groups) {
                Await.until(
                        "the group " + group,
                        () -> admin.alterConsumerGroupOffsets(group, offsets).all().get() == null);
            }
            return admin.describeConsumerGroups(groups).all().get().values().stream()
                    .filter(group -> group.coordinator().id() == LEADER)
                    .findFirst()
                    .orElseThrow()
                    .groupId();
        }
    }

    private void exchange(
            KafkaProducer<String, String> lossy,
            KafkaProducer<String, String> safe,
            KafkaConsumer<String, String> consumer) {
        send(lossy, "one-" + sent);
        send(safe, "all-" + sent);
        sent++;
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(20))) {
            consumed.add(record.value());
        }
    }

    private void send(KafkaProducer<String, String> producer, String value) {
        var _ =
                producer.send(
                        new ProducerRecord<>(TOPIC, value),
                        (_, failure) -> {
                            if (failure == null) {
                                acknowledged.put(value, System.nanoTime());
                            }
                        });
    }

    private long lastLossNanos(int records, long cutNanos) {
        return IntStream.range(0, records)
                .mapToObj(i -> "one-" + i)
                .filter(value -> !consumed.contains(value))
                .mapToLong(value -> acknowledged.getOrDefault(value, cutNanos))
                .max()
                .orElse(cutNanos);
    }

    private HttpResponse<String> get(Member member, String path) throws Exception {
        var uri = URI.create("http://127.0.0.1:" + httpPorts.get(member.id() - 1) + path);
        try (var http = HttpClient.newHttpClient()) {
            return http.send(
                    HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        }
    }
}
