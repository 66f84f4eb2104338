package dev.odradek.benchmarks;

import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.load.RecordShape.Values;
import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.work.Backlog;
import dev.odradek.benchmarks.work.BalancerMoves;
import dev.odradek.benchmarks.work.CommittedReads;
import dev.odradek.benchmarks.work.ConsoleSearch;
import dev.odradek.benchmarks.work.ConsumerGroups;
import dev.odradek.benchmarks.work.ControllerChange;
import dev.odradek.benchmarks.work.FixedRate;
import dev.odradek.benchmarks.work.HeadersOnly;
import dev.odradek.benchmarks.work.HotFetch;
import dev.odradek.benchmarks.work.Idle;
import dev.odradek.benchmarks.work.IdleConnections;
import dev.odradek.benchmarks.work.IdlePartitions;
import dev.odradek.benchmarks.work.IdleProducers;
import dev.odradek.benchmarks.work.IsolatedStage;
import dev.odradek.benchmarks.work.LargeState;
import dev.odradek.benchmarks.work.LightPartitions;
import dev.odradek.benchmarks.work.MonitoringOverhead;
import dev.odradek.benchmarks.work.OffsetCommits;
import dev.odradek.benchmarks.work.PerRequest;
import dev.odradek.benchmarks.work.Pipelined;
import dev.odradek.benchmarks.work.Producers;
import dev.odradek.benchmarks.work.Rate;
import dev.odradek.benchmarks.work.Replicated;
import dev.odradek.benchmarks.work.Scrapes;
import dev.odradek.benchmarks.work.Scrub;
import dev.odradek.benchmarks.work.Secured;
import dev.odradek.benchmarks.work.Serving;
import dev.odradek.benchmarks.work.ShareConsumers;
import dev.odradek.benchmarks.work.ShareGroups;
import dev.odradek.benchmarks.work.SlowFlushes;
import dev.odradek.benchmarks.work.SparsePartitions;
import dev.odradek.benchmarks.work.Stage;
import dev.odradek.benchmarks.work.StalledDisk;
import dev.odradek.benchmarks.work.StockClients;
import dev.odradek.benchmarks.work.TailReaders;
import dev.odradek.benchmarks.work.Throughput;
import dev.odradek.benchmarks.work.TieredRestart;
import dev.odradek.benchmarks.work.Tiering;
import dev.odradek.benchmarks.work.TransactionalCopy;
import dev.odradek.benchmarks.work.Transactions;
import dev.odradek.benchmarks.work.WarmUp;
import dev.odradek.benchmarks.work.Workload;
import dev.odradek.wire.compress.Compression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The stages, workloads and goals of the benchmark.
final class BenchmarkPlan {
    private static final int KIB = 1024;
    private static final long GB = 1_000_000_000;

    /// The Java consumer's default `fetch.max.bytes`.
    private static final int FETCH_BYTES_MAX = 50 * KIB * KIB;

    private static final RecordShape ONE_KIB = RecordShape.plain(KIB, 63);
    private static final Producers BULK = new Producers(ONE_KIB, 4, Producers.ALL);
    private static final RecordShape ONE_RECORD = RecordShape.plain(100, 1);

    private static final Duration SLOW_FLUSH = Duration.ofMillis(20);
    private static final List<Integer> HEAPS_GIB = List.of(1, 6);

    /// The workloads that the tuned peer runs by default, to show the effect of tuning alone. Its
    /// small heap cannot hold 10,000 partitions.
    static final Set<String> TUNED_WORKLOADS =
            Set.of(
                    "idle",
                    "warm-up",
                    "bulk-1k",
                    "bulk-1k-max",
                    "small-100b",
                    "json-lz4",
                    "json-zstd",
                    "one-record",
                    "hot-fetch",
                    "backlog");

    /// Shared by all peers, because Kafka repeats the balancer's reassignments.
    private static final Stage BALANCER_MOVES = new BalancerMoves("balancer-moves");

    private BenchmarkPlan() {}

    static List<Stage> stages() {
        return Stream.of(
                        ClusterPlan.stages(),
                        DelayPlan.stages(),
                        FaultPlan.stages(),
                        specialStages(),
                        MirrorPlan.stages(),
                        RegistryPlan.stages())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Stage> specialStages() {
        return List.of(
                new Serving(workloads()),
                new IdlePartitions("idle-partitions", List.of(1000, 10_000)),
                new Scrapes("scrape", List.of(10_000, 40_000), 1000),
                new MonitoringOverhead("watched"),
                new ConsoleSearch("console-search", 1000, Duration.ofSeconds(20)),
                BALANCER_MOVES,
                new Backlog(
                        "backlog",
                        BULK,
                        4,
                        6 * GB,
                        oneRecord("cold-reader", 1).at(new Rate.Requests(1000))),
                new Scrub("scrub", BULK, GB, oneRecord("scrub", 1)),
                new Tiering("tiering", BULK, 4, 3 * GB, oneRecord("tiering", 1)),
                new Tiering(
                        "tiering-100",
                        new Producers(ONE_KIB, 10, Producers.ALL),
                        100,
                        3 * GB,
                        oneRecord("tiering", 1)),
                new TieredRestart(
                        "tiering-restart",
                        new Producers(RecordShape.plain(100, 145), 10, Producers.ALL),
                        100_000),
                new Replicated("replicated", replicated(), Duration.ZERO),
                new Replicated("replicated-transactions", replicatedTransactions(), Duration.ZERO),
                new Replicated("replicated-slow-link", overSlowLink(), Duration.ofMillis(1)),
                new Secured("secured"),
                new ShareGroups("share-groups", shareConsumers()),
                new IsolatedStage("consumer-groups", consumerGroups()),
                new ControllerChange("controller-change", 100_000),
                new StalledDisk(
                        "stalled-disk",
                        new Producers(ONE_RECORD, 32, Producers.ALL),
                        1000,
                        Duration.ofSeconds(30)),
                slowRolls(),
                slowSynchronousFlushes(),
                new IsolatedStage("light-partitions", List.of(lightPartitions())),
                new LargeState("large-state", 20_000, 5, 1_000_000, HEAPS_GIB),
                // Kafka keeps every segment open, and many machines limit open files to 20,000.
                new LargeState("medium-state", 3_600, 5, 1_000_000, HEAPS_GIB));
    }

    /// Rolls ten segments per second, in bursts, because all partitions fill at the same rate.
    private static Stage slowRolls() {
        var producers = new Producers(RecordShape.plain(KIB, 15), 20, Producers.ALL);
        return new SlowFlushes(
                new FixedRate("slow-flush-rolls", producers, 20, new Rate.Megabytes(10), 3),
                SLOW_FLUSH,
                Map.of("log.segment.bytes", Integer.toString(KIB * KIB)));
    }

    private static Stage slowSynchronousFlushes() {
        return new SlowFlushes(
                new Pipelined(
                        "slow-flush-each", new Producers(ONE_RECORD, 100, Producers.ALL), 100),
                SLOW_FLUSH,
                Map.of("log.flush.interval.messages", "1"));
    }

    /// Sends one 300-byte request per partition per second.
    private static Workload lightPartitions() {
        var producers = new Producers(RecordShape.plain(230, 1), 10, Producers.ALL);
        return new LightPartitions("light-partitions", producers, 1000, new Rate.Megabytes(0.3));
    }

    /// Returns the names of all stages and workloads.
    static Set<String> names() {
        Set<String> names = new LinkedHashSet<>();
        for (Stage stage : stages()) {
            names.add(stage.name());
            stage.parts().stream()
                    .filter(part -> stage.subset(part::equals).isPresent())
                    .forEach(names::add);
        }
        return names;
    }

    /// Returns the stage that warms up the benchmark's own clients.
    static Stage warmUp() {
        return new Serving(
                List.of(bulk("bulk-1k", ONE_KIB, 4, 40), oneRecord("one-record", 1), hotFetch()));
    }

    private static List<Workload> workloads() {
        List<Workload> workloads = new ArrayList<>();
        workloads.add(new Idle("idle", Duration.ofSeconds(6)));
        workloads.add(new WarmUp(bulk("warm-up", ONE_KIB, 4, 40), 16));
        workloads.add(bulk("bulk-1k", ONE_KIB, 4, 40));
        workloads.add(new Throughput("bulk-1k-max", BULK, 4));
        workloads.add(bulk("small-100b", RecordShape.plain(100, 145), 100, 20));
        for (Compression codec :
                List.of(Compression.LZ4, Compression.ZSTD, Compression.SNAPPY, Compression.GZIP)) {
            workloads.add(json(codec, ""));
        }
        for (Compression codec : List.of(Compression.LZ4, Compression.ZSTD)) {
            workloads.add(new HeadersOnly(json(codec, "-headers"), json(codec, "")));
        }
        workloads.add(bulk("large-1mb", RecordShape.plain(1_000_000, 1), 4, 40));
        workloads.add(oneRecord("one-record", 4));
        workloads.add(hotFetch());
        for (int readers : List.of(1, 5, 20)) {
            workloads.add(
                    new TailReaders(
                            bulk("tail-" + readers, RecordShape.plain(KIB, 15), 4, 5), readers));
        }
        workloads.add(new SparsePartitions(sparse("sparse"), 2000, 1));
        workloads.add(new SparsePartitions(sparse("sparse-1mb"), 2000, 1_000_000));
        workloads.add(new OffsetCommits("commits", 50, 1000));
        workloads.add(new StockClients("stock-clients", 20, Map.of()));
        workloads.add(new Transactions("transactions", 1, 1, 1));
        workloads.add(new Transactions("transactions-50", 50, 1, 1));
        workloads.add(new Transactions("transactions-1000-records", 1, 1000, 10));
        workloads.add(new TransactionalCopy("transactional-copy", 100));
        workloads.add(new CommittedReads("committed-reads", 100));
        workloads.add(new IdleConnections("idle-connections", 5000));
        workloads.add(new Idle("idle-after", Duration.ofSeconds(2)));
        workloads.add(new PerRequest(oneRecord("one-record", 1)));
        workloads.add(new PerRequest(bulk("bulk-1k", ONE_KIB, 4, 40)));
        workloads.add(new IdleProducers("idle-producers", 100_000));
        return workloads;
    }

    /// Each node leads some of the partitions and has its own client connections.
    private static List<Workload> replicated() {
        var producers = new Producers(ONE_KIB, 6, Producers.ALL);
        return List.of(
                new FixedRate("replicated", producers, 6, new Rate.Megabytes(20), 1),
                new Throughput("replicated-max", producers, 6),
                new FixedRate(
                        "replicated-one-record",
                        new Producers(ONE_RECORD, 30, Producers.ALL),
                        6,
                        new Rate.Requests(500),
                        1));
    }

    private static List<Workload> replicatedTransactions() {
        return List.of(
                new Transactions("replicated-transactions", 1, 1, 1),
                new Transactions("replicated-transactions-50", 50, 1, 1),
                new Transactions("replicated-transactions-1000-records", 1, 1000, 10),
                new TransactionalCopy("replicated-transactional-copy", 100));
    }

    /// Kafka's broker scans all batches that would fit in a response, so the members of the last
    /// group request only slightly more bytes than their records need.
    private static List<ShareConsumers> shareConsumers() {
        return List.of(
                new ShareConsumers("share-groups-1", 1, FETCH_BYTES_MAX),
                new ShareConsumers("share-groups-10", 10, FETCH_BYTES_MAX),
                new ShareConsumers("share-groups-50", 50, FETCH_BYTES_MAX),
                new ShareConsumers("share-groups-10-short", 10, 100 * KIB));
    }

    private static List<Workload> consumerGroups() {
        return List.of(
                new ConsumerGroups("small-groups", 10_000, 1, 1, 0, 2000),
                new ConsumerGroups("large-group", 1, 1000, 10_000, 10, 2000));
    }

    private static List<Workload> overSlowLink() {
        return List.of(
                new Pipelined(
                        "replicated-slow-link", new Producers(ONE_RECORD, 1, Producers.ALL), 1));
    }

    private static FixedRate bulk(
            String name, RecordShape shape, int partitions, double megabytesPerSecond) {
        return new FixedRate(
                name,
                new Producers(shape, 4, Producers.ALL),
                partitions,
                new Rate.Megabytes(megabytesPerSecond),
                1);
    }

    private static FixedRate json(Compression codec, String suffix) {
        var shape = new RecordShape(400, 150, codec, Values.JSON);
        return bulk("json-" + codec.configName() + suffix, shape, 4, 20);
    }

    private static HotFetch hotFetch() {
        return new HotFetch("hot-fetch", BULK, 4, 3 * GB / 2);
    }

    /// @param times multiplier of the measurement time; at a low request rate, p99.9 needs a longer
    ///   run
    private static FixedRate oneRecord(String name, int times) {
        return new FixedRate(
                name,
                new Producers(ONE_RECORD, 200, Producers.ALL),
                8,
                new Rate.Requests(2000),
                times);
    }

    private static FixedRate sparse(String name) {
        return new FixedRate(
                name, new Producers(ONE_RECORD, 20, Producers.ALL), 20, new Rate.Requests(500), 1);
    }

    static List<Goal> goals() {
        return Stream.of(
                        ClusterPlan.goals(),
                        DelayPlan.goals(),
                        FaultPlan.goals(),
                        speedGoals(),
                        diskGoals(),
                        tieringGoals(),
                        MirrorPlan.goals(),
                        RegistryPlan.goals(),
                        stateGoals("large-state"),
                        stateGoals("medium-state"))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Goal> tieringGoals() {
        return List.of(
                new Goal("tiering: one consumer catching up", "tiering-read/rate", 1.5),
                new Goal("tiering: broker CPU per GB read", "tiering-read/cpu", 0.5),
                new Goal("tiering: broker CPU per GB copied", "tiering-copy/cpu", 0.5),
                new Goal("tiering: produce p99 beside that consumer", "tiering-beside/p99", 0.5),
                Goal.atMost(
                        "tiering: bytes downloaded per byte served",
                        "tiering-read/downloaded",
                        1.05),
                new Goal(
                        "tiering: resident set, 100 partitions read at once",
                        "tiering-100-read/rss",
                        0.3),
                new Goal(
                        "tiering: restart with 100,000 remote segments",
                        "tiering-restart/wall",
                        0.2));
    }

    private static List<Goal> diskGoals() {
        return List.of(
                Goal.atMost(
                        "one of two disks stalls: p99 on the other disk, relative to normal",
                        "stalled-disk/p99-factor",
                        2),
                Goal.atMost(
                        "one of two disks stalls: times the broker is fenced",
                        "stalled-disk/fenced",
                        0),
                Goal.atMost("scrub: broker CPU per GB", "scrub/cpu", 0.5),
                Goal.atMost("scrub: produce p99, relative to normal", "scrub/p99-factor", 1.1),
                new Goal("20 ms per flush, rolling segments: p99", "slow-flush-rolls/p99", 0.5),
                new Goal(
                        "20 ms per flush, flush.messages=1: request rate",
                        "slow-flush-each/rate",
                        2),
                new Goal(
                        "1,000 lightly loaded partitions: bytes written to disk",
                        "light-partitions/bytes",
                        3),
                new Goal(
                        "1,000 lightly loaded partitions: disk writes",
                        "light-partitions/writes",
                        3));
    }

    private static List<Goal> stateGoals(String stage) {
        List<Goal> goals = new ArrayList<>();
        for (int heapGib : HEAPS_GIB) {
            String part = LargeState.part(stage, heapGib);
            goals.add(new Goal(stage + ", " + heapGib + " GiB: live heap", part + "/heap", 0.5));
            goals.add(
                    new Goal(stage + ", " + heapGib + " GiB: startup time", part + "/start", 0.5));
            goals.add(
                    new Goal(
                            stage + ", " + heapGib + " GiB: longest GC pause",
                            part + "/pause",
                            0.5));
        }
        return goals;
    }

    private static List<Goal> speedGoals() {
        return List.of(
                new Goal("produce 1 KiB uncompressed, broker CPU per GB", "bulk-1k/cpu", 0.33),
                new Goal("produce 100 B uncompressed, broker CPU per GB", "small-100b/cpu", 0.35),
                new Goal("produce zstd, broker CPU per wire GB, strict", "json-zstd/cpu", 0.7),
                new Goal("produce lz4, broker CPU per wire GB, strict", "json-lz4/cpu", 0.7),
                new Goal(
                        "produce zstd, broker CPU per wire GB, header-only",
                        "json-zstd-headers/cpu",
                        0.2),
                new Goal(
                        "produce lz4, broker CPU per wire GB, header-only",
                        "json-lz4-headers/cpu",
                        0.2),
                new Goal("one-record requests: CPU per request", "one-record/cpu", 0.25),
                new Goal(
                        "one-record requests: system calls per request",
                        "one-record-calls/calls",
                        1,
                        5),
                new Goal("one-record requests: p99", "one-record/p99", 0.5),
                new Goal("one-record requests: p99.9", "one-record/p999", 0.33),
                new Goal("hot fetch, broker CPU per GB", "hot-fetch/cpu", 0.35),
                new Goal(
                        "produce p99 while another client reads cold data", "cold-reader/p99", 0.1),
                new Goal("bulk throughput, same clients", "bulk-1k-max/rate", 1.3),
                new Goal(
                        "cold start to first acknowledged record, elapsed time",
                        "cold-start/wall",
                        0.15),
                new Goal("cold start to first acknowledged record, CPU", "cold-start/cpu", 0.15),
                new Goal("resident set when idle", "idle/rss", 0.25),
                new Goal("resident set after 6 GB of load", "backlog/rss", 0.3),
                new Goal("idle CPU", "idle/cpu", 0.1),
                new Goal(
                        "10,000 idle partitions: resident set increase",
                        "idle-partitions/rss-10000",
                        0.2),
                new Goal("10,000 idle partitions: startup time", "idle-partitions/start", 0.1),
                new Goal("10,000 idle partitions: shutdown time", "idle-partitions/stop", 0.2),
                new Goal("restart after kill -9, 6 GB written", "backlog/restart", 0.1),
                new Goal(
                        "scrape time with 10,000 partitions and 1,000 groups",
                        "scrape/time-10000",
                        1,
                        50),
                new Goal("creating 1,000 partitions", "idle-partitions/create", 0.5),
                new Goal(
                        "1 producer, 1 record per transaction: throughput", "transactions/rate", 8),
                new Goal("1 producer, 1 record per transaction: p99", "transactions/p99", 0.2),
                new Goal(
                        "50 producers, 1 record per transaction: throughput",
                        "transactions-50/rate",
                        3),
                new Goal("50 producers, 1 record per transaction: p99", "transactions-50/p99", 0.2),
                new Goal(
                        "1,000 records per transaction: throughput",
                        "transactions-1000-records/rate",
                        5),
                new Goal(
                        "1,000 records per transaction: p99", "transactions-1000-records/p99", 0.2),
                new Goal("TLS clients: broker CPU per GB", "tls-clients/cpu", 0.5),
                new Goal("CPU per new TLS connection", "tls-connections/cpu", 0.33),
                new Goal("CPU per SCRAM authentication", "scram-logins/cpu", 0.33),
                new Goal("1 share consumer: throughput", "share-groups-1/rate", 2),
                new Goal("1 share consumer: broker CPU per record", "share-groups-1/cpu", 0.5),
                new Goal("10 share consumers: throughput", "share-groups-10/rate", 2),
                new Goal("10 share consumers: broker CPU per record", "share-groups-10/cpu", 0.5),
                new Goal("50 share consumers: throughput", "share-groups-50/rate", 2),
                new Goal("50 share consumers: broker CPU per record", "share-groups-50/cpu", 0.5),
                new Goal(
                        "group of 1,000 members over 10,000 partitions: CPU per heartbeat",
                        "large-group/cpu",
                        0.25),
                new Goal(
                        "group of 1,000 members: rebalance after 10 members leave",
                        "large-group/settle",
                        0.5),
                new Goal(
                        "one connection, 1 ms between replicas: request rate",
                        "replicated-slow-link/rate",
                        4));
    }
}
