package dev.odradek.compat.cold;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.PageCache;
import dev.odradek.compat.harness.Vitals;
import dev.odradek.compat.traffic.Latencies;
import dev.odradek.compat.traffic.TimedLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Measures how a consumer whose backlog is not in the page cache affects producers: their latency
/// at a fixed rate, without and with the consumer, for Odradek and Apache Kafka in turn.
///
/// `-Dodradek.cold.mib=4096` sets the backlog size and enables the test. `-Dodradek.cold.rounds=3`
/// sets the number of rounds. `-Dodradek.cold.disk=254:0` with `-Dodradek.cold.disk.mib=150` limits
/// the broker's read rate from a device, in MiB/s.
@EnabledIfSystemProperty(named = "odradek.cold.mib", matches = "\\d+")
@Tag("alone")
class ColdReaderIT {
    private static final long BACKLOG_MIB = Long.getLong("odradek.cold.mib", 512);
    private static final int ROUNDS = Integer.getInteger("odradek.cold.rounds", 2);
    private static final String DISK = System.getProperty("odradek.cold.disk", "");
    private static final long DISK_MIB = Long.getLong("odradek.cold.disk.mib", 150);
    private static final int RECORDS_PER_SECOND = Integer.getInteger("odradek.cold.rate", 2_000);

    private static final long MIB = 1024 * 1024;
    private static final int PRODUCERS = 6;
    private static final int RECORD_BYTES = 1024;
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final Duration ALONE = Duration.ofSeconds(20);
    private static final Map<Node.Kind, List<String>> NETWORK_THREADS =
            Map.of(
                    Node.Kind.ODRADEK,
                    List.of("network-"),
                    // Kafka's request handler threads, which look up offsets, share this prefix.
                    Node.Kind.KAFKA,
                    List.of("data-plane-kafk"));
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(10);

    /// One round with one broker.
    ///
    /// @param deviceMib the MiB read from the device while the reader ran
    /// @param networkWaits the fraction of that time in which a network thread waited for the disk
    private record Round(
            Latencies alone,
            Latencies beside,
            String read,
            double deviceMib,
            double cpuSeconds,
            double networkWaits) {}

    @Test
    void coldReaderDelaysProducersLessThanWithKafka() {
        Map<Node.Kind, Node> nodes = new EnumMap<>(Node.Kind.class);
        Map<Node.Kind, List<Round>> rounds = new EnumMap<>(Node.Kind.class);
        try {
            for (Node.Kind kind : Node.Kind.values()) {
                String name = "cold-" + kind.name().toLowerCase(Locale.ROOT);
                nodes.put(kind, Node.create(name, Map.of()));
                fill(requireNonNull(nodes.get(kind)), kind);
                rounds.put(kind, new ArrayList<>());
            }
            for (int number = 1; number <= ROUNDS; number++) {
                for (Node.Kind kind : Node.Kind.values()) {
                    Round round = round(requireNonNull(nodes.get(kind)), kind);
                    requireNonNull(rounds.get(kind)).add(round);
                    System.out.printf(
                            Locale.ROOT,
                            "round %d %-8s alone %s | beside the reader %s | %s, %.0f MiB from the"
                                    + " device, %.1f s CPU, a network thread waited for the disk"
                                    + " %.1f %% of the time%n",
                            number,
                            kind,
                            round.alone(),
                            round.beside(),
                            round.read(),
                            round.deviceMib(),
                            round.cpuSeconds(),
                            100 * round.networkWaits());
                }
            }
        } finally {
            nodes.values().forEach(Node::close);
        }
        for (Node.Kind kind : Node.Kind.values()) {
            List<Round> measured = requireNonNull(rounds.get(kind));
            System.out.printf(
                    Locale.ROOT,
                    "cold reader of %d MiB beside %d producers, %d records/s of %d bytes,"
                            + " acks=all, %s, %s: median p99 of %d rounds %.2f ms alone, %.2f ms"
                            + " beside it; max %.1f, %.1f ms%n",
                    BACKLOG_MIB,
                    PRODUCERS,
                    RECORDS_PER_SECOND,
                    RECORD_BYTES,
                    DISK.isEmpty() ? "unthrottled disk" : "disk at " + DISK_MIB + " MiB/s",
                    kind,
                    ROUNDS,
                    median(measured, Round::alone, 0.99),
                    median(measured, Round::beside, 0.99),
                    median(measured, Round::alone, 1),
                    median(measured, Round::beside, 1));
        }
        assertThat(median(requireNonNull(rounds.get(Node.Kind.ODRADEK)), Round::beside, 0.99))
                .as("p99 with the reader, compared with Apache Kafka's")
                .isLessThan(
                        median(requireNonNull(rounds.get(Node.Kind.KAFKA)), Round::beside, 0.99));
    }

    private static double median(
            List<Round> rounds, Function<Round, Latencies> which, double quantile) {
        double[] sorted =
                rounds.stream()
                        .mapToDouble(round -> which.apply(round).quantileMs(quantile))
                        .sorted()
                        .toArray();
        return sorted[sorted.length / 2];
    }

    /// Creates and fills the topic `backlog`, then stops the node.
    private static void fill(Node node, Node.Kind kind) {
        node.format(kind).start(kind);
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("backlog", 1, (short) 1),
                                    new NewTopic("live", PRODUCERS, (short) 1)))
                    .all()
                    .get();
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
        var value = new byte[16 * 1024];
        new Random(2).nextBytes(value);
        try (var producer =
                Clients.of(node.bootstrap())
                        .with("acks", "1")
                        .with("batch.size", "262144")
                        .with("linger.ms", "5")
                        .with("delivery.timeout.ms", "300000")
                        .producer()) {
            for (long i = 0; i < BACKLOG_MIB * MIB / value.length; i++) {
                var _ = producer.send(new ProducerRecord<>("backlog", value));
            }
            producer.flush();
        }
        node.stop();
    }

    private static Round round(Node node, Node.Kind kind) {
        PageCache.drop(node.directory(), node.dataDirectory());
        node.start(kind);
        Child server = node.process();
        Vitals vitals = Vitals.of(server.pid());
        if (!DISK.isEmpty()) {
            SlowDisk.limit(DISK, DISK_MIB * MIB, server.pid());
        }
        var plan =
                new TimedLoad.Plan("live", PRODUCERS, PRODUCERS, RECORDS_PER_SECOND, RECORD_BYTES);
        try (var producers = new TimedLoad(Clients.of(node.bootstrap()), plan)) {
            Await.pauseMs(WARM_UP.toMillis());
            int alone = producers.sent();
            Await.pauseMs(ALONE.toMillis());
            int beside = producers.sent();
            double cpuBefore = cpuSeconds(vitals);
            long readBefore = readBytes(vitals);
            String read;
            var waits = new DiskWaits(server.pid(), requireNonNull(NETWORK_THREADS.get(kind)));
            try (waits;
                    Child reader =
                            ColdReader.start(node.directory(), node.bootstrap(), "backlog")) {
                assertThat(reader.awaitExit(READ_TIMEOUT)).as(reader.printed()).isZero();
                read = reader.out().strip();
            }
            int end = producers.sent();
            double cpuSeconds = cpuSeconds(vitals) - cpuBefore;
            double deviceMib = (readBytes(vitals) - readBefore) / (double) MIB;
            assertThat(deviceMib).as("MiB read from the device").isGreaterThan(BACKLOG_MIB * 0.9);
            producers.finish();
            var round =
                    new Round(
                            producers.latencies(alone, beside),
                            producers.latencies(beside, end),
                            read,
                            deviceMib,
                            cpuSeconds,
                            waits.share());
            node.stop();
            return round;
        }
    }

    private static double cpuSeconds(Vitals vitals) {
        return Double.parseDouble(
                vitals.shell(
                        "awk -v hz=$(getconf CLK_TCK) '{print ($14+$15)/hz}' /proc/$pid/stat"));
    }

    private static long readBytes(Vitals vitals) {
        return Long.parseLong(vitals.shell("awk '/^read_bytes/{print $2}' /proc/$pid/io"));
    }
}
