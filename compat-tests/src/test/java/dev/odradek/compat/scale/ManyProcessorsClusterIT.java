package dev.odradek.compat.scale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.Vitals;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Like [ManyProcessorsIT], for three replicating brokers whose JVMs report 64 processors. For each
/// load, one broker gives an upper bound on the processors that it could use, and another counts
/// the acquisitions of each lock, which would distort the CPU times.
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ManyProcessorsClusterIT {
    private static final int PROCESSORS = 64;
    private static final int PARTITIONS = 3 * PROCESSORS;
    private static final int WARM_UP_ROUNDS = 10;
    private static final int ROUNDS = Integer.getInteger("odradek.compat.rounds", 20);
    private static final int BACKLOG_RECORDS = 100;
    private static final int TIMED_BROKER = 2;
    private static final int COUNTED_BROKER = 3;
    private static final int OTHER_BROKER = 4;
    private static final int LOCKS_SHOWN = 8;

    /// Far enough below the figures in the manual to tolerate a busy machine.
    private static final int PARALLELISM_MIN = 16;

    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void allLoadsScale() {
        softly.assertAll();
    }

    @Test
    void recordsSpreadOverThreadsAndLocks() throws Exception {
        try (Cluster cluster = create(Map.of())) {
            Clients clients = start(cluster);
            run(cluster, "plain", clients, ClientFleet::produceAndConsume);
            run(
                    cluster,
                    "compressed",
                    clients.with("compression.type", "zstd"),
                    ClientFleet::produceAndConsume);
        }
    }

    @Test
    void coordinatorsAndCatchUpSpreadOverThreadsAndLocks() throws Exception {
        try (Cluster cluster = create(Map.of())) {
            Clients clients = start(cluster);
            run(cluster, "offsets", clients, ClientFleet::commitOffset);
            run(cluster, "transactions", clients, ClientFleet::commitTransaction);
            catchUp(cluster, clients);
        }
    }

    @Test
    void tlsSpreadsOverThreadsAndLocks() throws Exception {
        var certificates = Certificates.make(Home.work().resolve("many-processors-keys"), "node");
        var settings = new HashMap<>(certificates.settings("node"));
        settings.put(
                "listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SSL,BROKERS:SSL");
        try (Cluster cluster = create(settings)) {
            Clients clients =
                    start(cluster).with(certificates.trust()).with("security.protocol", "SSL");
            run(cluster, "tls", clients, ClientFleet::produceAndConsume);
        }
    }

    private static Cluster create(Map<String, String> overrides) {
        var settings = new HashMap<>(overrides);
        // Kafka's defaults, which the harness lowers.
        settings.put("offsets.topic.num.partitions", "50");
        settings.put("transaction.state.log.num.partitions", "50");
        // A paused broker keeps its roles.
        settings.put("broker.session.timeout.ms", "600000");
        settings.put("replica.lag.time.max.ms", "600000");
        return Cluster.create("many-processors-cluster", Shape.apart(1, 3), settings);
    }

    private static Clients start(Cluster cluster) throws IOException {
        cluster.of(Node.Kind.ODRADEK).format();
        for (Member broker : cluster.brokers()) {
            // Dozens of compiler and collector threads would swamp the real processors.
            String options =
                    "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ActiveProcessorCount="
                            + PROCESSORS;
            if (broker.id() == COUNTED_BROKER) {
                options += " " + new LockCounts(broker.node()).install();
            }
            broker.node()
                    .environment("KAFKA_OPTS", options)
                    // The default direct memory of such a machine, which limits the fetchers.
                    .environment("KAFKA_HEAP_OPTS", "-Xms512m -Xmx1g -XX:MaxDirectMemorySize=2g");
        }
        return Clients.of(cluster.start().bootstrap())
                .with("metric.reporters", "")
                .with("enable.metrics.push", false);
    }

    private void run(
            Cluster cluster, String load, Clients clients, ClientFleet.Application application)
            throws Exception {
        try (var fleet = new ClientFleet()) {
            for (TopicPartition partition :
                    createTopic(clients, new NewTopic(load, PARTITIONS, (short) 3))) {
                fleet.add(application, clients, partition);
            }
            fleet.run(WARM_UP_ROUNDS);
            measure(cluster, load, () -> fleet.run(ROUNDS));
        }
    }

    /// The follower is paused instead of restarted, so that its startup does not count.
    private void catchUp(Cluster cluster, Clients clients) throws Exception {
        var replicas = new HashMap<Integer, List<Integer>>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            replicas.put(
                    partition,
                    List.of(partition % 2 == 0 ? COUNTED_BROKER : OTHER_BROKER, TIMED_BROKER));
        }
        List<TopicPartition> partitions = createTopic(clients, new NewTopic("catch-up", replicas));
        Clients leaders =
                clients.with("bootstrap.servers", cluster.member(OTHER_BROKER).node().bootstrap());
        produce(leaders, partitions, 1);
        Member follower = cluster.member(TIMED_BROKER);
        measure(
                cluster,
                "catch-up",
                () -> {
                    follower.pause();
                    produce(leaders.with("acks", "1"), partitions, BACKLOG_RECORDS);
                    follower.resume();
                    // With acks=all, this waits for the follower.
                    produce(leaders, partitions, 1);
                });
    }

    private static void produce(Clients clients, List<TopicPartition> partitions, int records)
            throws Exception {
        // The request for a producer ID could go to the paused broker.
        try (var producer = clients.with("enable.idempotence", false).producer()) {
            var sent =
                    IntStream.range(0, records * partitions.size())
                            .mapToObj(i ->
                                    producer.send(
                                            ClientFleet.record(
                                                    partitions.get(i % partitions.size()))))
                            .toList();
            for (var each : sent) {
                each.get();
            }
        }
    }

    private void measure(Cluster cluster, String load, ClientFleet.Round work) throws Exception {
        var counts = new LockCounts(cluster.member(COUNTED_BROKER).node());
        Vitals timed = Vitals.of(cluster.member(TIMED_BROKER).pid());
        var _ = counts.take();
        ThreadTimes before = ThreadTimes.of(timed);
        work.run();
        ThreadTimes used = ThreadTimes.of(timed).since(before);
        List<LockCounts.Lock> locks = counts.take();

        assertThat(locks).as("counted locks").isNotEmpty();
        long acquisitions = locks.stream().mapToLong(LockCounts.Lock::acquisitions).sum();
        double busiestPercent = 100.0 * locks.getFirst().acquisitions() / acquisitions;
        System.out.printf(
                "%s: %s%n  the busiest of %d shared locks has %.1f%% of %d acquisitions%n",
                load, used, locks.size(), busiestPercent, acquisitions);
        locks.stream().limit(LOCKS_SHOWN).forEach(lock -> System.out.println("  " + lock));
        softly.assertThat(used.parallelism())
                .as("%s: %s", load, used)
                .isGreaterThan(PARALLELISM_MIN);
        softly.assertThat(busiestPercent)
                .as("%s: %s", load, locks.getFirst())
                .isLessThan(100.0 / PARALLELISM_MIN);
    }

    private static List<TopicPartition> createTopic(Clients clients, NewTopic topic)
            throws Exception {
        try (Admin admin = clients.admin()) {
            admin.createTopics(List.of(topic)).all().get(1, TimeUnit.MINUTES);
        }
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
    }
}
