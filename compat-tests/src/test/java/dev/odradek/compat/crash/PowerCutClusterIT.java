package dev.odradek.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.disk.Ext4Image;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Traffic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cuts the power of all three nodes at once, so that no replica's memory can help. Each node has
/// its own disk, an ext4 file system on a loop device. No acknowledged record is lost if every
/// message is flushed. Apache Kafka without flushes must lose records, which proves that the test
/// can detect a loss.
///
/// Use `-Dodradek.crash.cuts=20` for more cuts, `-Dseed=` to repeat a run, and
/// `-Dodradek.compat.kind=KAFKA` to run the same test against Apache Kafka.
@Tag("alone")
@Tag("long")
class PowerCutClusterIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int CUTS = Integer.getInteger("odradek.crash.cuts", 1);
    private static final long SEED = Long.getLong("seed", 1);
    private static final int NODES = 3;
    private static final long IMAGE_BYTES = 2L << 30;
    private static final int LOAD_MS = 2_000;
    private static final int MAX_EXTRA_PAUSE_MS = 2_000;
    private static final Map<String, String> FLUSHED = Map.of("log.flush.interval.messages", "1");

    private final Random random = new Random(SEED);
    private final List<Ext4Image> disks = new ArrayList<>();

    @Test
    void losesNoAcknowledgedRecordsWithFlushPerMessage() {
        System.out.println("power cuts of three " + KIND + " nodes with -Dseed=" + SEED);
        try (var cluster = cluster("cuts-flushed", KIND, FLUSHED);
                var traffic = Traffic.start(cluster, Traffic.Plan.usual("flushed"), SEED)) {
            for (int cut = 1; cut <= CUTS; cut++) {
                traffic.pause(LOAD_MS + random.nextInt(MAX_EXTRA_PAUSE_MS));
                cut();
                cluster.members().forEach(Member::kill);
                restart(cluster);
                traffic.awaitFlow();
                traffic.check("after cut " + cut);
            }
            Traffic.Outcome outcome = traffic.finish();
            outcome.addTo(
                            new Figures("power cuts of all nodes, flushed", KIND.toString())
                                    .row("cuts", CUTS))
                    .print();
        } finally {
            disks.forEach(Ext4Image::close);
        }
    }

    @Test
    void kafkaLosesAcknowledgedRecordsWithoutFlushes() {
        try (var cluster = cluster("cuts-unflushed", Node.Kind.KAFKA, Map.of());
                var traffic = Traffic.start(cluster, Traffic.Plan.usual("unflushed"), SEED)) {
            traffic.pause(LOAD_MS + random.nextInt(MAX_EXTRA_PAUSE_MS));
            cut();
            traffic.abandon();
            cluster.members().forEach(Member::kill);
            restart(cluster);
            long lost = traffic.lost();
            new Figures("power cut of all nodes, not flushed", "KAFKA")
                    .row("acknowledged", traffic.acknowledged())
                    .row("acknowledged, then lost", lost)
                    .print();
            assertThat(lost).as("lost records, which the test must be able to detect").isPositive();
        } finally {
            disks.forEach(Ext4Image::close);
        }
    }

    private Cluster cluster(String name, Node.Kind kind, Map<String, String> settings) {
        for (int id = 1; id <= NODES; id++) {
            disks.add(Ext4Image.create(name + "-disk-" + id, IMAGE_BYTES));
        }
        var cluster =
                Cluster.create(
                                name,
                                Shape.combined(NODES),
                                id -> {
                                    var all = new HashMap<>(settings);
                                    all.put(
                                            "log.dirs",
                                            disks.get(id - 1).path().resolve("data").toString());
                                    return all;
                                },
                                port -> port)
                        .of(kind)
                        .format();
        disks.forEach(Ext4Image::sync);
        return cluster.start();
    }

    /// Cuts all disks in parallel, because the call can take a while on a busy disk.
    private void cut() {
        var cutting =
                disks.stream()
                        .map(disk ->
                                CompletableFuture.runAsync(
                                        disk::cut, task -> Thread.ofPlatform().start(task)))
                        .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(cutting).join();
        } catch (CompletionException e) {
            // An exception that skips the test must be rethrown unwrapped.
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private void restart(Cluster cluster) {
        disks.forEach(Ext4Image::powerUp);
        cluster.start();
    }
}
