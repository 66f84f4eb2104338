package dev.odradek.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.DiskFaults;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Stalls the disk of a broker under load, and then slows it down. The broker loses its leaderships
/// each time, gets them back in between, and no acknowledged record is lost. One of the other
/// brokers is Apache Kafka, which has to serve the probe fetches and take over leaderships.
@Tag("long")
class SlowDiskIT {
    private static final String NAME = "slow-disk";
    private static final String TOPIC = "slow";
    private static final int CONTROLLER = 1;
    private static final int VICTIM = 2;
    private static final int KAFKA = 4;
    private static final int REQUEST_TIMEOUT_MS = 5_000;

    /// Without the balancer, leaderships move after `log.dir.failure.timeout.ms`.
    private static final long FAILURE_TIMEOUT_MS = 30_000;

    private static final long SLOW_AFTER_MS = 30_000;

    @Test
    void movesLeadersFromStalledAndSlowDisk() {
        Requirement.program(DiskFaults.COMPILER, "gcc libc6-dev");
        Path files = Home.work().resolve(NAME + "-files");
        DiskFaults faults = DiskFaults.compile(files);
        DiskFaults.Directory disk = faults.directory(files.resolve("data"));
        try (Cluster cluster =
                Cluster.create(
                        NAME,
                        Shape.apart(1, 3),
                        id -> settings(id, disk),
                        IntUnaryOperator.identity())) {
            cluster.of(Kind.ODRADEK).member(KAFKA).become(Kind.KAFKA);
            faults.applyTo(cluster.member(VICTIM).node());
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            try (var traffic =
                    Traffic.startWithoutGroups(
                            cluster, Traffic.Plan.batched(TOPIC), 1, REQUEST_TIMEOUT_MS)) {
                assertThat(topics.leaders(TOPIC)).contains(VICTIM);

                disk.stall();
                long stalledMs = awaitLeading(topics, false);
                disk.resume();
                traffic.awaitFlow();
                long returnedMs = awaitLeading(topics, true);
                disk.delayFlushes(Duration.ofMillis(500));
                long slowMs = awaitLeading(topics, false);
                traffic.awaitFlow();
                disk.delayFlushes(Duration.ZERO);
                traffic.finish();

                new Figures("slow disk", "ms")
                        .row("stall until no leaderships", stalledMs)
                        .row("recovery until the first leadership", returnedMs)
                        .row("slow flushes until no leaderships", slowMs)
                        .print();
                assertThat(stalledMs).isLessThan(FAILURE_TIMEOUT_MS / 2);
                assertThat(slowMs).isGreaterThan(SLOW_AFTER_MS);
                assertThat(cluster.member(CONTROLLER).node().process().output())
                        .contains("Log directory " + disk + " of broker 2 is stalled")
                        .contains("Broker 2 is slow. Flushes in " + disk);
                assertThat(cluster.member(KAFKA).node().process().output())
                        .doesNotContain("latency-probe");
            }
        }
    }

    private static Map<String, String> settings(int id, DiskFaults.Directory disk) {
        var settings = new HashMap<>(Map.of("odradek.balancer.mode", "heal"));
        if (id == VICTIM) {
            settings.put("log.dirs", disk.toString());
        }
        return settings;
    }

    /// Returns the time until the victim leads some partition or none, in milliseconds.
    private static long awaitLeading(Topics topics, boolean isLeading) {
        long start = System.nanoTime();
        Await.until(
                "the victim leads: " + isLeading,
                () -> topics.leaders(TOPIC).contains(VICTIM) == isLeading);
        return Duration.ofNanos(System.nanoTime() - start).toMillis();
    }
}
