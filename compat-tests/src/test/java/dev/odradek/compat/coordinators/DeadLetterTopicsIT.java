package dev.odradek.compat.coordinators;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.Shape.Role;
import dev.odradek.compat.traffic.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's share consumer gives up on records, and they appear in the group's dead-letter topic.
/// The brokers authenticate to each other.
class DeadLetterTopicsIT {
    private static final String TOPIC = "jobs";
    private static final String DEAD_LETTERS = "dlq.jobs";
    private static final String GROUP = "workers";
    private static final String REJECTED = "1 Offset rejected by client.";
    private static final String EXHAUSTED = "2 Offset delivery count exceeded the threshold.";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final SaslLogin BROKERS = new SaslLogin("PLAIN", "broker", "secret");

    /// Broker 1 leads both source partitions. The created topic has a partition on each broker.
    @Test
    void writesToLocalAndRemoteLeadersOfCreatedTopicFromShareVersion2() throws Exception {
        try (var cluster =
                        cluster("dead-letters", Role.COMBINED, Role.BROKER)
                                .format("--feature", "share.version=1")
                                .start();
                var admin = clients(cluster).admin()) {
            prepare(admin, new NewTopic(TOPIC, Map.of(0, List.of(1), 1, List.of(1))));
            try (var member = member(cluster)) {
                produce(cluster, 0, "REJECT");
                consume(member, 1);

                // The topic follows the upgrade in the metadata log, so its leader has seen both
                // once it accepts a record.
                await(
                        admin.updateFeatures(
                                        Map.of(
                                                "share.version",
                                                new FeatureUpdate(
                                                        (short) 2,
                                                        FeatureUpdate.UpgradeType.UPGRADE)))
                                .all());
                await(admin.createTopics(List.of(on(1, "barrier"))).all());
                send(cluster, List.of(new ProducerRecord<>("barrier", "")));
                produce(cluster, 0, "ACCEPT", "REJECT", "RELEASE");
                produce(cluster, 1, "REJECT", "ACCEPT");
                consume(member, 6);
            }

            assertThat(deadLetters(cluster, 0, 2))
                    .containsExactly(
                            "jobs-0@2 REJECT " + REJECTED, "jobs-0@3 RELEASE " + EXHAUSTED);
            assertThat(deadLetters(cluster, 1, 1)).containsExactly("jobs-1@0 REJECT " + REJECTED);
            assertThat(await(admin.describeTopics(List.of(DEAD_LETTERS)).allTopicNames()).values())
                    .flatExtracting(topic -> topic.partitions())
                    .extracting(partition -> partition.leader().id())
                    .containsExactlyInAnyOrder(1, 2);
        }
    }

    @Test
    void deliversAndCopiesRecordsFromRemoteStorage(@TempDir Path store) throws Exception {
        Map<String, String> tiering =
                Map.of(
                        "remote.log.storage.system.enable", "true",
                        "rsm.config.storage.root", store.toString(),
                        "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
                        "rlmm.config.remote.log.metadata.topic.replication.factor", "1",
                        "log.local.retention.ms", "1",
                        "log.initial.task.delay.ms", "100",
                        "log.retention.check.interval.ms", "100");
        try (var cluster = cluster("dead-letters-tiered", tiering, Role.COMBINED).format().start();
                var admin = clients(cluster).admin()) {
            prepare(admin, on(1, TOPIC).configs(Map.of("remote.storage.enable", "true")));
            produce(cluster, 0, "ACCEPT", "REJECT", "RELEASE");
            var topics = new Topics(cluster.bootstrap());
            var _ =
                    Await.until(
                            "the records to leave the disk",
                            () -> topics.localStart(TOPIC, 0),
                            start -> start == 3);

            try (var member = member(cluster)) {
                consume(member, 4);
            }

            assertThat(deadLetters(cluster, 0, 2))
                    .containsExactly(
                            "jobs-0@1 REJECT " + REJECTED, "jobs-0@2 RELEASE " + EXHAUSTED);
        }
    }

    /// The leader is killed while a record is ARCHIVING, and the other implementation takes over.
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nextLeaderWritesRecordThatIsArchiving(boolean kafkaLeadsFirst) throws Exception {
        Kind first = kafkaLeadsFirst ? Kind.KAFKA : Kind.underTest();
        Kind second = kafkaLeadsFirst ? Kind.underTest() : Kind.KAFKA;
        try (var cluster =
                        cluster("dead-letters-" + first, Role.COMBINED, Role.BROKER, Role.BROKER)
                                .of(Kind.underTest(), first, first)
                                .format()
                                .start();
                var admin = clients(cluster).admin()) {
            Member leader = cluster.member(2);
            Member destination = cluster.member(3);
            prepare(
                    admin,
                    on(2, TOPIC),
                    on(3, DEAD_LETTERS)
                            .configs(Map.of("errors.deadletterqueue.group.enable", "true")));
            produce(cluster, 0, "ACCEPT");
            try (var member = member(cluster)) {
                consume(member, 1);
                produce(cluster, 0, "REJECT");
                destination.pause();
                consume(member, 1);
                leader.kill();
                destination.resume();

                leader.become(second).start();
                produce(cluster, 0, "ACCEPT");
                consume(member, 1);
            }

            assertThat(deadLetters(cluster, 0, 1)).containsExactly("jobs-0@1 REJECT " + REJECTED);
        }
    }

    private static Cluster cluster(String name, Role... roles) {
        return cluster(name, Map.of(), roles);
    }

    private static Cluster cluster(String name, Map<String, String> more, Role... roles) {
        var settings = new HashMap<String, String>(more);
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,BROKERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", BROKERS.mechanism());
        settings.put("sasl.mechanism.inter.broker.protocol", BROKERS.mechanism());
        settings.put(
                BROKERS.setting("BROKERS"),
                BROKERS.jaas(
                        Map.of(
                                "username",
                                BROKERS.user(),
                                "password",
                                BROKERS.password(),
                                "user_" + BROKERS.user(),
                                BROKERS.password())));
        settings.put("errors.deadletterqueue.auto.create.topics.enable", "true");
        settings.put("auto.create.topics.enable", "false");
        settings.put("num.partitions", "2");
        settings.put("default.replication.factor", "1");
        settings.put("min.insync.replicas", "1");
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("share.coordinator.state.topic.num.partitions", "1");
        settings.put("group.share.heartbeat.interval.ms", "500");
        settings.put("group.share.min.heartbeat.interval.ms", "500");
        settings.put("group.share.delivery.count.limit", "2");
        return Cluster.create(name, new Shape(List.of(roles), Shape.Voters.DYNAMIC), settings);
    }

    /// Configures the group, and creates the given topics and those of the coordinators.
    private static void prepare(Admin admin, NewTopic... topics) throws Exception {
        var changes =
                Stream.of(
                                new ConfigEntry("share.auto.offset.reset", "earliest"),
                                new ConfigEntry("errors.deadletterqueue.topic.name", DEAD_LETTERS),
                                new ConfigEntry(
                                        "errors.deadletterqueue.copy.record.enable", "true"))
                        .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                        .toList();
        await(
                admin.incrementalAlterConfigs(
                                Map.of(
                                        new ConfigResource(ConfigResource.Type.GROUP, GROUP),
                                        changes))
                        .all());
        var all = new ArrayList<>(List.of(topics));
        all.add(on(1, "__consumer_offsets"));
        all.add(on(1, "__share_group_state"));
        await(admin.createTopics(all).all());
    }

    private static NewTopic on(int broker, String topic) {
        return new NewTopic(topic, Map.of(0, List.of(broker)));
    }

    /// Writes records whose values name the acknowledgement that they get.
    private static void produce(Cluster cluster, int partition, String... values) throws Exception {
        send(
                cluster,
                Stream.of(values)
                        .map(value -> new ProducerRecord<>(TOPIC, partition, "key", value))
                        .toList());
    }

    private static void send(Cluster cluster, List<ProducerRecord<String, String>> records)
            throws Exception {
        try (var producer = clients(cluster).with("compression.type", "gzip").textProducer()) {
            for (var record : records) {
                await(producer.send(record));
            }
        }
    }

    private static KafkaShareConsumer<String, String> member(Cluster cluster) {
        var member =
                clients(cluster)
                        .with("group.id", GROUP)
                        .with("share.acknowledgement.mode", "explicit")
                        .textShareConsumer();
        member.subscribe(List.of(TOPIC));
        return member;
    }

    private static void consume(KafkaShareConsumer<String, String> member, int deliveries) {
        var received = new AtomicInteger();
        Await.within(TIMEOUT)
                .showing(received::get)
                .repeatUntil(
                        deliveries + " deliveries",
                        () -> received.get() >= deliveries,
                        () -> {
                            for (var record : member.poll(POLL)) {
                                member.acknowledge(record, AcknowledgeType.valueOf(record.value()));
                                received.incrementAndGet();
                            }
                            assertThat(member.commitSync().values())
                                    .allSatisfy(error -> assertThat(error).isEmpty());
                        });
    }

    /// Waits for at least `count` records in a partition of the dead-letter topic.
    private static List<String> deadLetters(Cluster cluster, int partition, int count) {
        var letters = new ArrayList<String>();
        try (var consumer = clients(cluster).with("auto.offset.reset", "earliest").textConsumer()) {
            consumer.assign(List.of(new TopicPartition(DEAD_LETTERS, partition)));
            Await.within(TIMEOUT)
                    .showing(letters::toString)
                    .repeatUntil(
                            count + " dead letters",
                            () -> letters.size() >= count,
                            () ->
                                    consumer.poll(POLL)
                                            .forEach(record -> letters.add(describe(record))));
        }
        return letters;
    }

    private static String describe(ConsumerRecord<String, String> letter) {
        assertThat(letter.key()).isEqualTo("key");
        assertThat(header(letter, "group")).isEqualTo(GROUP);
        return "%s-%s@%s %s %s %s"
                .formatted(
                        header(letter, "topic"),
                        header(letter, "partition"),
                        header(letter, "offset"),
                        letter.value(),
                        header(letter, "delivery.count"),
                        header(letter, "message"));
    }

    private static String header(ConsumerRecord<String, String> letter, String name) {
        return new String(letter.headers().lastHeader("__dlq.errors." + name).value(), UTF_8);
    }

    private static Clients clients(Cluster cluster) {
        return Clients.of(cluster.member(1).node().bootstrap());
    }

    private static <T> T await(Future<T> result) throws Exception {
        return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
