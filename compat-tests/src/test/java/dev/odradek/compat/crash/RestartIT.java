package dev.odradek.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.traffic.Bulk;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Writes at full speed with each broker's shipped defaults, kills the broker right after the last
/// acknowledgment, and restarts it. Measures the time until the next record is acknowledged, and
/// checks that no record is missing.
///
/// `-Dodradek.crash.gib=10` enables the test and sets the data volume. [KillIT] checks durability
/// alone.
@EnabledIfSystemProperty(named = "odradek.crash.gib", matches = ".+")
@Tag("alone")
class RestartIT {
    private static final double GIB =
            Double.parseDouble(System.getProperty("odradek.crash.gib", "0.1"));
    private static final int PARTITIONS = Integer.getInteger("odradek.crash.partitions", 10);
    private static final int VALUE_BYTES = 4_000;
    private static final int PRODUCERS = 2;
    private static final Duration FIRST_RECORD_TIMEOUT = Duration.ofMinutes(10);
    private static final Map<String, String> NO_FLUSH = Map.of("odradek.flush.window.ms", "0");

    /// One broker's figures.
    private record Restart(double mibPerSecond, double firstSeconds, String loaded) {}

    @Test
    void keepsAllRecordsAcrossKillAndRestart() {
        Restart ours = restart("restart-odradek", Node.Kind.ODRADEK, Map.of());
        Restart unflushed = restart("restart-unflushed", Node.Kind.ODRADEK, NO_FLUSH);
        Restart kafka = restart("restart-kafka", Node.Kind.KAFKA, Map.of());
        new Figures(
                        String.format("%.1f GiB in %d partitions, then kill -9", GIB, PARTITIONS),
                        "ODRADEK",
                        "ODRADEK, no background flush",
                        "KAFKA")
                .row(
                        "written, MiB/s",
                        ours.mibPerSecond(),
                        unflushed.mibPerSecond(),
                        kafka.mibPerSecond())
                .row(
                        "start to the first acknowledged record, s",
                        ours.firstSeconds(),
                        unflushed.firstSeconds(),
                        kafka.firstSeconds())
                .print();
        System.out.println("ours: " + ours.loaded());
        System.out.println("without background flush: " + unflushed.loaded());
    }

    private static Restart restart(String name, Node.Kind kind, Map<String, String> settings) {
        long records = (long) (GIB * (1 << 30) / VALUE_BYTES);
        var bulk = new Bulk("bulk", PARTITIONS, records, VALUE_BYTES, 0);
        try (Node node = Node.create(name, settings).asShipped().format(kind).start(kind)) {
            var topics = new Topics(node.bootstrap());
            topics.create(bulk.topic(), PARTITIONS, Map.of());
            long beginning = System.nanoTime();
            long last = bulk.write(node.bootstrap(), PRODUCERS);
            node.kill();
            double writing = (last - beginning) / 1e9;
            double first = first(node, kind);
            long present = 0;
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(topics.start(bulk.topic(), partition)).isZero();
                present += topics.end(bulk.topic(), partition);
            }
            assertThat(present).as("records of %s", name).isEqualTo(records + 1);
            String loaded =
                    node.process()
                            .out()
                            .lines()
                            .filter(line -> line.contains("Loaded "))
                            .findFirst()
                            .orElse("");
            node.kill();
            Folders.deleteTree(node.dataDirectory());
            return new Restart(GIB * 1024 / writing, first, loaded);
        }
    }

    private static double first(Node node, Node.Kind kind) {
        var clients =
                Clients.of(node.bootstrap())
                        .with("acks", "all")
                        .with("linger.ms", "0")
                        .with("max.block.ms", FIRST_RECORD_TIMEOUT.toMillis())
                        .with(
                                "delivery.timeout.ms",
                                Math.toIntExact(FIRST_RECORD_TIMEOUT.toMillis()))
                        .withBackoffMs(5, 5);
        try (var producer = clients.producer()) {
            long beginning = System.nanoTime();
            Child server = node.launch(kind);
            try {
                producer.send(new ProducerRecord<>("bulk", new byte[100]))
                        .get(FIRST_RECORD_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            } catch (ExecutionException | TimeoutException e) {
                throw new AssertionError("no acknowledgement\n" + server.printed(), e);
            }
            return (System.nanoTime() - beginning) / 1e9;
        }
    }
}
