package dev.odradek.benchmarks;

import dev.odradek.benchmarks.load.PacedProducer.Records;
import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.work.ClusterLoad;
import dev.odradek.benchmarks.work.FirstGigabyte;
import dev.odradek.benchmarks.work.FixedRate;
import dev.odradek.benchmarks.work.IsolatedStage;
import dev.odradek.benchmarks.work.OffsetCommits;
import dev.odradek.benchmarks.work.PartitionScaling;
import dev.odradek.benchmarks.work.Producers;
import dev.odradek.benchmarks.work.Rate;
import dev.odradek.benchmarks.work.Replicated;
import dev.odradek.benchmarks.work.RollingRestart;
import dev.odradek.benchmarks.work.SecuredCluster;
import dev.odradek.benchmarks.work.Stage;
import dev.odradek.benchmarks.work.Throughput;
import dev.odradek.benchmarks.work.Transactions;
import dev.odradek.benchmarks.work.Workload;
import dev.odradek.wire.compress.Compression;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The part of the [BenchmarkPlan] that maps the loads of production: mostly Java clients with
/// their default settings, on three nodes with three replicas. The fixed rates leave two processors
/// some idle time.
final class ClusterPlan {
    /// Selects all stages of this plan.
    static final String NAME = "map";

    private static final Records BULK = new Records(1000, 0, Compression.NONE);
    private static final Records COMPRESSED = new Records(1000, 0, Compression.LZ4);
    private static final Records KEYED = new Records(200, Integer.MAX_VALUE, Compression.NONE);
    private static final Records UPDATES = new Records(2000, 1000, Compression.NONE);

    private static final Map<String, String> FLUSHED = Map.of("flush.messages", "1");
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "segment.bytes", "1048576");

    private ClusterPlan() {}

    static List<Stage> stages() {
        return List.of(
                new Replicated("cluster", clusterLoads(), Duration.ZERO),
                new SecuredCluster(new ClusterLoad("cluster-secured", COMPRESSED, 2_000, 12, 3)),
                new RollingRestart(new ClusterLoad("rolling-restart", BULK, 2_000, 12, 1)),
                new IsolatedStage(
                        "first-gigabyte",
                        List.of(new FirstGigabyte("first-gigabyte", BULK, 40_000, 12))));
    }

    /// The first load is the heaviest, so that the nodes compile their code. The last one may
    /// overload Kafka.
    private static List<Workload> clusterLoads() {
        var small = new Producers(RecordShape.plain(100, 1), 500, Producers.ALL);
        var large = new Producers(RecordShape.plain(1024, 63), 6, Producers.ALL);
        return List.of(
                new ClusterLoad("cluster-groups", BULK, 4_000, 12, 3),
                new ClusterLoad("cluster-bulk", BULK, 4_000, 12, 1),
                new ClusterLoad("cluster-keyed", KEYED, 500, 600, 1),
                new ClusterLoad("cluster-flushed", KEYED, 200, 12, 1, FLUSHED),
                new ClusterLoad("cluster-compacted", UPDATES, 500, 3, 1, COMPACTED),
                new FixedRate("cluster-producers", small, 12, new Rate.Requests(1000), 2),
                new Transactions("cluster-transactions", 10, 3, 3, Duration.ofMillis(200)),
                new OffsetCommits("cluster-commits", 500, 1000),
                new Throughput("cluster-max", large, 6),
                new PartitionScaling(new ClusterLoad("cluster-sparse", KEYED, 500, 12, 1), 6_000));
    }

    static List<Goal> goals() {
        Stream<Goal> ofEveryLoad =
                Stream.concat(
                                clusterLoads().stream().map(load -> load.parts().getLast()),
                                Stream.of("cluster-secured", "first-minute"))
                        .map(load -> new Goal(load + ": CPU", load + "/cpu", 0.7));
        Stream<Goal> others =
                Stream.of(
                        new Goal("a light load: CPU", "cluster-sparse-12/cpu", 0.33),
                        new Goal("large records: CPU", "cluster-bulk/cpu", 0.33),
                        new Goal("large records: end-to-end p99", "cluster-bulk/p99", 0.6),
                        new Goal(
                                "keyed records into 600 partitions: CPU", "cluster-keyed/cpu", 0.2),
                        Goal.atMost(
                                "6,000 partitions against 12: CPU",
                                "cluster-sparse/cpu-factor",
                                1.3),
                        Goal.atMost(
                                "6,000 partitions against 12: p99", "cluster-sparse/p99-factor", 2),
                        new Goal("a rolling restart: p99", "rolling-restart/p99", 0.2),
                        new Goal(
                                "the first GB after a start: CPU, including JIT",
                                "first-gigabyte/cpu",
                                0.5),
                        new Goal(
                                "a consumer of large batches: CPU", "first-gigabyte/warm-cpu", 0.7),
                        new Goal("fetch from disk: throughput", "cold-reader/read", 1.2));
        return Stream.concat(ofEveryLoad, others).toList();
    }
}
