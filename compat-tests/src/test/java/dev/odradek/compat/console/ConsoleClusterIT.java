package dev.odradek.compat.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Browser;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the console of a three-node cluster in a browser. The steps are in `console/cluster.mjs`.
@Tag("long")
class ConsoleClusterIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int RECORDS = 20;
    private static final int HEAVY_RECORDS = 256;
    private static final int HEAVY_RECORD_BYTES = 16 * 1024;

    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());

    @Test
    void managesGroupsAndReassignments() throws Exception {
        Browser.require();
        try (Cluster cluster =
                Cluster.create(
                        "console-cluster", Shape.combined(3), this::settings, port -> port)) {
            cluster.of(Kind.ODRADEK).format().start();
            String address;
            try (Admin admin = Clients.of(cluster.bootstrap()).admin()) {
                fill(admin, cluster.bootstrap());
                // Pick a node that sees changes later than the active controller and has no replica
                // of `heavy`.
                int node =
                        admin.describeMetadataQuorum().quorumInfo().get().leaderId() == 1 ? 2 : 1;
                address = "http://127.0.0.1:" + ports.get(node - 1);
            }

            var counted = new CountDownLatch(2 * RECORDS);
            try (KafkaStreams counter = counter(cluster, counted);
                    var worker = worker(cluster.bootstrap())) {
                counter.start();
                doMostJobs(worker);
                assertThat(counted.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
                Browser.run("running", address);
                counter.close(
                        CloseOptions.groupMembershipOperation(
                                        CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                                .withTimeout(TIMEOUT));
            }
            Browser.run("stopped", address);
            Browser.run("moves", address);
        }
    }

    /// Members get their assignments quickly, and a throttled replica grows in small steps.
    private Map<String, String> settings(int node) {
        return Map.of(
                "odradek.http.port", Integer.toString(ports.get(node - 1)),
                "share.coordinator.state.topic.num.partitions", "4",
                "group.share.min.heartbeat.interval.ms", "500",
                "group.share.heartbeat.interval.ms", "500",
                "group.streams.min.heartbeat.interval.ms", "500",
                "group.streams.heartbeat.interval.ms", "500",
                "group.streams.initial.rebalance.delay.ms", "0",
                "replica.fetch.max.bytes", "40000");
    }

    private static void fill(Admin admin, String bootstrap) throws Exception {
        var earliest =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        var workers = new ConfigResource(ConfigResource.Type.GROUP, "workers");
        admin.incrementalAlterConfigs(Map.of(workers, List.of(earliest))).all().get();
        var topics =
                List.of(
                        new NewTopic("jobs", 1, (short) 3),
                        new NewTopic("words", 2, (short) 3),
                        new NewTopic("heavy", Map.of(0, List.of(3)))
                                .configs(Map.of("leader.replication.throttled.replicas", "*")));
        admin.createTopics(topics).all().get();
        // All jobs are in one batch, so that a single poll returns them.
        var clients =
                Clients.of(bootstrap)
                        .with("linger.ms", 60_000)
                        .with("max.in.flight.requests.per.connection", 1);
        try (var producer = clients.producer()) {
            for (int i = 0; i < HEAVY_RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>("heavy", new byte[HEAVY_RECORD_BYTES]));
            }
            producer.flush();
            for (int i = 0; i < RECORDS; i++) {
                byte[] number = {(byte) i};
                var _ = producer.send(new ProducerRecord<>("jobs", number));
                var _ = producer.send(new ProducerRecord<>("words", 0, number, number));
                var _ = producer.send(new ProducerRecord<>("words", 1, number, number));
            }
        }
    }

    /// Creates an application with two subtopologies.
    private static KafkaStreams counter(Cluster cluster, CountDownLatch counted) {
        var builder = new StreamsBuilder();
        builder.stream("words", Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
                .repartition(
                        Repartitioned.with(Serdes.ByteArray(), Serdes.ByteArray())
                                .withName("spread"))
                .foreach((_, _) -> counted.countDown());
        String state = cluster.member(1).node().directory().resolve("state").toString();
        var settings =
                Map.of(
                        "bootstrap.servers", cluster.bootstrap(),
                        "application.id", "counter",
                        "group.protocol", "streams",
                        "commit.interval.ms", "100",
                        "state.dir", state);
        return new KafkaStreams(builder.build(), new StreamsConfig(settings));
    }

    private static KafkaShareConsumer<byte[], byte[]> worker(String bootstrap) {
        return Clients.of(bootstrap)
                .with("group.id", "workers")
                .with("client.id", "worker")
                .with("share.acknowledgement.mode", "explicit")
                .shareConsumer();
    }

    /// Releases five jobs in the middle, so that the lag is less than the distance from the start
    /// offset to the end offset.
    private static void doMostJobs(KafkaShareConsumer<byte[], byte[]> worker) {
        worker.subscribe(List.of("jobs"));
        var jobs = worker.poll(TIMEOUT);
        assertThat(jobs.count()).isEqualTo(RECORDS);
        for (var job : jobs) {
            boolean isDone = job.offset() < 5 || job.offset() >= 10;
            worker.acknowledge(job, isDone ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
        }
        assertThat(worker.commitSync(TIMEOUT).values()).containsOnly(Optional.empty());
    }
}
