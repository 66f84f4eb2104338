package dev.odradek.benchmarks;

import dev.odradek.benchmarks.load.PacedProducer.Records;
import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.work.ClusterLoad;
import dev.odradek.benchmarks.work.FirstGigabyte;
import dev.odradek.benchmarks.work.HighestRate;
import dev.odradek.benchmarks.work.IsolatedStage;
import dev.odradek.benchmarks.work.PartitionScaling;
import dev.odradek.benchmarks.work.Replicated;
import dev.odradek.benchmarks.work.SecuredCluster;
import dev.odradek.benchmarks.work.Stage;
import dev.odradek.wire.compress.Compression;
import java.time.Duration;
import java.util.List;

/// The part of the [BenchmarkPlan] that resembles production: Java clients with their default
/// settings, mostly on three nodes with three replicas.
final class ClusterPlan {
    private static final Records BULK = new Records(1000, false, Compression.NONE);
    private static final Records COMPRESSED = new Records(1000, false, Compression.LZ4);
    private static final Records KEYED = new Records(200, true, Compression.NONE);

    private ClusterPlan() {}

    static List<Stage> stages() {
        return List.of(
                new Replicated(
                        "cluster",
                        List.of(
                                // The nodes still compile during the first load, which has no goal.
                                new ClusterLoad("cluster-groups", BULK, 10_000, 12, 3),
                                new ClusterLoad("cluster-bulk", BULK, 10_000, 12, 1),
                                new HighestRate(
                                        new ClusterLoad("cluster-max", BULK, 10_000, 12, 1),
                                        Duration.ofMillis(50)),
                                new ClusterLoad("cluster-keyed", KEYED, 2_000, 600, 1),
                                new PartitionScaling(
                                        new ClusterLoad("cluster-sparse", KEYED, 500, 12, 1),
                                        6_000)),
                        Duration.ZERO),
                new SecuredCluster(new ClusterLoad("cluster-secured", COMPRESSED, 5_000, 12, 3)),
                new IsolatedStage(
                        "first-gigabyte",
                        List.of(
                                new FirstGigabyte(
                                        new ClusterLoad("first-gigabyte", BULK, 40_000, 12, 1)))));
    }

    static List<Goal> goals() {
        return List.of(
                new Goal("cluster, 10 MB/s into 12 partitions: CPU", "cluster-bulk/cpu", 0.33),
                new Goal(
                        "cluster, 10 MB/s into 12 partitions: end-to-end p99",
                        "cluster-bulk/p99",
                        0.6),
                new Goal(
                        "cluster, keyed records into 600 partitions: CPU",
                        "cluster-keyed/cpu",
                        0.2),
                Goal.atMost(
                        "cluster, 6,000 partitions against 12: CPU",
                        "cluster-sparse/cpu-factor",
                        1.3),
                Goal.atMost(
                        "cluster, 6,000 partitions against 12: p99",
                        "cluster-sparse/p99-factor",
                        2),
                new Goal(
                        "the first GB after a start: CPU, including JIT",
                        "first-gigabyte/cpu",
                        0.5),
                new Goal("fetch from disk: throughput", "cold-reader/read", 1.2));
    }
}
