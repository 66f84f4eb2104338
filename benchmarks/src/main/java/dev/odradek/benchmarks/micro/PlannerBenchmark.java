package dev.odradek.benchmarks.micro;

import dev.odradek.balance.BrokerConditions;
import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.Plan;
import dev.odradek.balance.PlanInput;
import dev.odradek.balance.PlannerMemory;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.StuckMoves;
import dev.odradek.balance.planner.Planner;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/// Makes one plan for 100 brokers in four racks. Each topic has 100 partitions with three replicas,
/// and log-normal sizes and traffic. `-p partitions=1000000` gives the published figures.
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@Warmup(iterations = 0)
@Measurement(iterations = 1)
@Fork(
        value = 3,
        jvmArgsAppend = {"-Xmx1g", "-XX:+UseSerialGC", "-XX:+UseCompactObjectHeaders"})
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@SuppressWarnings("NullAway.Init") // prepare() initializes the fields
public class PlannerBenchmark {
    private static final int BROKERS = 100;
    private static final int RACKS = 4;
    private static final int PARTITIONS_PER_TOPIC = 100;
    private static final int CHANGED_BROKERS = 12;
    private static final long MEDIAN_BYTES = 100 << 20;
    private static final long MEDIAN_BYTES_PER_SECOND = 2 << 10;

    /// The state of the cluster.
    public enum Scenario {
        AT_REST,
        /// The last twelve brokers are new and empty.
        GROWING,
        /// The last twelve brokers are being drained.
        DRAINING,
        /// The last twelve brokers are dead.
        REBUILDING
    }

    @Param("1000")
    public int partitions;

    @Param public Scenario scenario;

    private PlanInput input;

    @Setup
    public void prepare() {
        var changed = IntStream.range(BROKERS - CHANGED_BROKERS, BROKERS).boxed().toList();
        var conditions =
                new BrokerConditions(
                        new TreeMap<>(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeMap<>());
        IntStream.range(0, BROKERS).forEach(conditions.paced()::add);
        if (scenario == Scenario.REBUILDING) {
            changed.forEach(id -> conditions.fencedSinceMs().put(id, 0L));
        }
        var defaults = BalancerSettings.DEFAULTS;
        var settings =
                new BalancerSettings(
                        BalancerMode.BALANCE,
                        new TreeSet<>(scenario == Scenario.DRAINING ? changed : List.of()),
                        defaults.isExcluded(),
                        defaults.deadMs(),
                        defaults.diskPercent(),
                        defaults.bytesPerSecond(),
                        defaults.frozenMs());
        ClusterImage image = image(conditions.fencedSinceMs().keySet());
        long nowMs = defaults.deadMs();
        input =
                new PlanInput(
                        image,
                        loads(image, nowMs),
                        conditions,
                        List.of(),
                        StuckMoves.NONE,
                        settings,
                        PlannerMemory.EMPTY,
                        nowMs);
    }

    private ClusterImage image(Set<Integer> fenced) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        for (int id = 0; id < BROKERS; id++) {
            var broker =
                    new RegisterBrokerRecord()
                            .brokerId(id)
                            .rack("rack-" + id % RACKS)
                            .fenced(fenced.contains(id))
                            .logDirs(List.of(directory(id)));
            delta.replay(VersionedRecord.of(broker, 3));
        }
        int filled = scenario == Scenario.GROWING ? BROKERS - CHANGED_BROKERS : BROKERS;
        var random = new SplittableRandom(1);
        for (int topic = 0; topic < partitions / PARTITIONS_PER_TOPIC; topic++) {
            var topicId = new Uuid(1, topic);
            delta.replay(
                    VersionedRecord.of(
                            new TopicRecord().name("topic-" + topic).topicId(topicId), 0));
            int first = random.nextInt(filled);
            // An odd step puts the three replicas into different racks.
            int step = 1 + 2 * random.nextInt(filled / 4);
            for (int index = 0; index < PARTITIONS_PER_TOPIC; index++) {
                int start = first + index;
                var replicas =
                        IntStream.range(0, 3).mapToObj(i -> (start + i * step) % filled).toList();
                var isr = replicas.stream().filter(id -> !fenced.contains(id)).toList();
                var partition =
                        new PartitionRecord()
                                .topicId(topicId)
                                .partitionId(index)
                                .replicas(replicas)
                                .directories(
                                        replicas.stream().map(PlannerBenchmark::directory).toList())
                                .isr(isr.isEmpty() ? replicas.subList(0, 1) : isr)
                                .leader(
                                        isr.isEmpty()
                                                ? PartitionRegistration.NO_LEADER
                                                : isr.getFirst());
                delta.replay(VersionedRecord.of(partition, 1));
            }
        }
        return delta.apply(new Provenance(1, 1, 0));
    }

    private static Uuid directory(int brokerId) {
        return new Uuid(2, brokerId);
    }

    /// Returns the figures in the form in which the controller holds them.
    private SortedMap<Integer, BrokerLoad> loads(ClusterImage image, long nowMs) {
        var random = new SplittableRandom(2);
        var reports = Stream.generate(ArrayList<ReplicaReport>::new).limit(BROKERS).toList();
        for (TopicImage topic : image.topics().byId().values()) {
            double size = MEDIAN_BYTES * Math.exp(random.nextGaussian());
            double rate = MEDIAN_BYTES_PER_SECOND * Math.exp(random.nextGaussian());
            topic.partitions()
                    .forEach((index, partition) -> {
                        double heat = Math.exp(random.nextGaussian(0, 0.5));
                        var id = new PartitionId(topic.id(), index);
                        var load =
                                new ReplicaLoad(
                                        (long) (heat * size),
                                        (long) (heat * rate),
                                        (long) (heat * rate));
                        var report = new ReplicaReport(id, ReplicaRole.FOLLOWER, load);
                        partition.replicas().forEach(brokerId -> reports.get(brokerId).add(report));
                    });
        }
        long capacityBytes = 20 * MEDIAN_BYTES * partitions / BROKERS;
        var loads = new TreeMap<Integer, BrokerLoad>();
        for (int id = 0; id < BROKERS; id++) {
            long usedBytes = reports.get(id).stream().mapToLong(it -> it.load().sizeBytes()).sum();
            var directories =
                    Map.of(directory(id), new DirectoryLoad("/data", capacityBytes, usedBytes, 0));
            var replicas = ReplicaTable.EMPTY.with(reports.get(id)).asMap();
            loads.put(id, new BrokerLoad(directories, replicas, false, true, nowMs));
        }
        return loads;
    }

    @Benchmark
    public Plan odradek() {
        return Planner.plan(input);
    }
}
