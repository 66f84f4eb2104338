package dev.odradek.compat.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the lag that an Odradek coordinator reports for partitions that it leads itself, and for
/// those of another Odradek or Kafka broker.
@Tag("long")
class ConsumerLagIT {
    private static final String TOPIC = "orders";
    private static final int LOCAL = 0;
    private static final int REMOTE = 1;
    private static final int HOUR_SECONDS = 3_600;

    private final int port = Ports.free();
    private final long nowMs = System.currentTimeMillis();

    /// Broker 1 is the only controller, so that broker 2 can be frozen.
    private Cluster cluster(Map<String, String> more) {
        return Cluster.create(
                "consumer-lag",
                new Shape(List.of(Shape.Role.COMBINED, Shape.Role.BROKER), Shape.Voters.STATIC),
                node -> {
                    var settings = new HashMap<>(more);
                    settings.put("offsets.topic.replication.factor", "1");
                    settings.put("transaction.state.log.replication.factor", "1");
                    settings.put("transaction.state.log.min.isr", "1");
                    // The frozen broker stays the leader of its partition.
                    settings.put("broker.session.timeout.ms", "120000");
                    if (node == 1) {
                        settings.put("odradek.http.port", Integer.toString(port));
                    }
                    return settings;
                },
                each -> each);
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void reportsTheAgeOfTheFirstUnreadRecord(Kind leader) throws Exception {
        try (Cluster cluster = cluster(Map.of()).of(Kind.ODRADEK, leader).format().start();
                Admin admin = admin(cluster);
                var producer = producer(cluster)) {
            createTopics(admin, Map.of());
            producer.initTransactions();
            // Offsets 0 and 1 are committed, 3 is aborted, and 2 and 4 are markers.
            send(producer, 9, 8);
            producer.commitTransaction();
            send(producer, 7);
            producer.abortTransaction();
            for (int offset = 0; offset < 3; offset++) {
                commit(admin, "at-" + offset, offset);
            }
            awaitHours("at-0", 9);
            awaitHours("at-1", 8);
            awaitHours("at-2", 0);

            send(producer, 6);
            awaitHours("at-2", 6);
            producer.abortTransaction();
            awaitHours("at-2", 0);

            var before = RecordsToDelete.beforeOffset(1);
            admin.deleteRecords(Map.of(partition(LOCAL), before, partition(REMOTE), before))
                    .all()
                    .get();
            awaitHours("at-0", 8);
            assertThat(get("/console/api/group?id=at-2"))
                    .contains("\"lagMs\":0")
                    .doesNotContain("\"lagMs\":null");

            cluster.member(2).pause();
            assertThat(hours("at-0")).isEqualTo(Map.of(LOCAL, 8L));
            assertThat(get("/metrics"))
                    .contains("lag{consumergroup=\"at-0\",topic=\"orders\",partition=\"0\"} 7\n")
                    .doesNotContain("lag{consumergroup=\"at-0\",topic=\"orders\",partition=\"1\"}");
            assertThat(get("/console/api/topic/groups?name=orders&search=at-0"))
                    .contains("\"lagRecords\":null", "\"lagRecordsMin\":7", "\"missing\":[2]");
            cluster.member(2).resume();
            awaitHours("at-0", 8);
        }
    }

    @Test
    void readsRecordsThatAreOnlyInRemoteStorage(@TempDir Path store) throws Exception {
        var tiering =
                Map.of(
                        "remote.log.storage.system.enable", "true",
                        "rsm.config.storage.root", store.toString(),
                        "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
                        "rlmm.config.remote.log.metadata.topic.replication.factor", "1",
                        "log.local.retention.ms", "1",
                        "log.initial.task.delay.ms", "100",
                        "log.retention.check.interval.ms", "100");
        try (Cluster cluster = cluster(tiering).of(Kind.ODRADEK).format().start();
                Admin admin = admin(cluster);
                var producer = producer(cluster)) {
            createTopics(admin, Map.of("remote.storage.enable", "true"));
            producer.initTransactions();
            send(producer, 9, 8);
            producer.commitTransaction();
            var topics = new Topics(cluster.bootstrap());
            for (int partition : List.of(LOCAL, REMOTE)) {
                var _ =
                        Await.until(
                                "the marker to leave the disk",
                                () -> topics.localStart(TOPIC, partition),
                                start -> start == 3);
            }

            commit(admin, "at-1", 1);
            commit(admin, "at-2", 2);
            awaitHours("at-1", 8);
            awaitHours("at-2", 0);
        }
    }

    @Test
    void omitsOnlyTheTimeIfTheBrokerMayNotReadTheTopic() throws Exception {
        var authorizer =
                Map.of(
                        "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found", "true");
        try (Cluster cluster = cluster(authorizer).of(Kind.ODRADEK).format().start();
                Admin admin = admin(cluster);
                var producer = producer(cluster)) {
            createTopics(admin, Map.of());
            producer.initTransactions();
            send(producer, 9);
            producer.commitTransaction();
            commit(admin, "at-0", 0);
            var acl =
                    new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:ANONYMOUS",
                                    "*",
                                    AclOperation.WRITE,
                                    AclPermissionType.ALLOW));
            admin.createAcls(List.of(acl)).all().get();
            // A broker applies metadata in order, so one that leads the new topic has the ACL.
            admin.createTopics(List.of(new NewTopic("later", Map.of(0, List.of(2))))).all().get();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("later", new byte[1])).get();

            var _ =
                    Await.until(
                            "the warning",
                            () -> hours("at-0") + cluster.member(1).node().process().printed(),
                            text ->
                                    text.contains(
                                            "Grant the brokers' principal Read on the topic"));
            awaitHours("at-0", Map.of(LOCAL, 9L));
            assertThat(get("/metrics"))
                    .contains("lag_sum{consumergroup=\"at-0\",topic=\"orders\"} 4\n");
        }
    }

    private static Admin admin(Cluster cluster) {
        return Clients.of(cluster.bootstrap()).admin();
    }

    private static KafkaProducer<byte[], byte[]> producer(Cluster cluster) {
        return Clients.of(cluster.bootstrap())
                .with("transactional.id", "writer")
                .with("compression.type", "zstd")
                .with("linger.ms", 60_000)
                .producer();
    }

    /// Makes broker 1 the coordinator of all groups, and gives each broker one partition.
    private static void createTopics(Admin admin, Map<String, String> configs) throws Exception {
        var offsets =
                new NewTopic(
                        "__consumer_offsets",
                        Map.of(0, List.of(1), 1, List.of(1), 2, List.of(1), 3, List.of(1)));
        var topic = new NewTopic(TOPIC, Map.of(LOCAL, List.of(1), REMOTE, List.of(2)));
        admin.createTopics(List.of(offsets, topic.configs(configs))).all().get();
    }

    /// Begins a transaction with one batch per partition, whose records have the given ages.
    private void send(KafkaProducer<byte[], byte[]> producer, int... agesHours) {
        producer.beginTransaction();
        for (int partition : List.of(LOCAL, REMOTE)) {
            for (int hours : agesHours) {
                long timestampMs = nowMs - TimeUnit.HOURS.toMillis(hours);
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        TOPIC, partition, timestampMs, null, new byte[100]));
            }
        }
        producer.flush();
    }

    private static TopicPartition partition(int index) {
        return new TopicPartition(TOPIC, index);
    }

    private static void commit(Admin admin, String group, long offset) throws Exception {
        var position = new OffsetAndMetadata(offset);
        admin.alterConsumerGroupOffsets(
                        group, Map.of(partition(LOCAL), position, partition(REMOTE), position))
                .all()
                .get();
    }

    private void awaitHours(String group, long hours) {
        awaitHours(group, Map.of(LOCAL, hours, REMOTE, hours));
    }

    private void awaitHours(String group, Map<Integer, Long> expected) {
        var _ =
                Await.until(
                        "a lag of " + expected + " hours of " + group,
                        () -> hours(group),
                        expected::equals);
    }

    /// Returns the lag of a group in whole hours by partition, or -1 for a marker's small age.
    private Map<Integer, Long> hours(String group) {
        var series =
                Pattern.compile(
                                "lag_seconds\\{consumergroup=\""
                                        + group
                                        + "\".*partition=\"(\\d+)\"} (\\S+)")
                        .matcher(get("/metrics"));
        var hours = new HashMap<Integer, Long>();
        while (series.find()) {
            double seconds = Double.parseDouble(series.group(2));
            hours.put(
                    Integer.valueOf(series.group(1)),
                    seconds > 0 && seconds < HOUR_SECONDS ? -1 : (long) seconds / HOUR_SECONDS);
        }
        return hours;
    }

    private String get(String path) {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(Duration.ofSeconds(10))
                        .build();
        try (var client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("GET " + path + " failed", e);
        }
    }
}
