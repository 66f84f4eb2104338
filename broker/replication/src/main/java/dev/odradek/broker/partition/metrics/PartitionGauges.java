package dev.odradek.broker.partition.metrics;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.TopicMirror;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Registers the replica metrics, per partition and for the broker as a whole.
public final class PartitionGauges {
    private static final String PARTITION =
            "kafka.cluster:type=Partition,name=%s,topic=*,partition=*";
    private static final String REPLICAS = "kafka.server:type=ReplicaManager,name=";

    /// How long a transaction may exceed the maximum timeout before it counts as late. Source:
    /// Kafka's ProducerStateManager.LATE_TRANSACTION_BUFFER_MS.
    private static final long LATE_AFTER_MS = 5 * 60_000;

    private final Metrics metrics;
    private final Partitions partitions;
    private final PartitionSources<Partition> sources;

    private PartitionGauges(Metrics metrics, Partitions partitions) {
        this.metrics = metrics;
        this.partitions = partitions;
        this.sources =
                new PartitionSources<>(partitions::all, partitions::get, Partition::topicPartition);
    }

    /// @param offlineReplicas the number of this broker's replicas that are missing from
    ///   `partitions` because their logs are unavailable
    /// @param transactionMsMax `transaction.max.timeout.ms`
    public static void add(
            Metrics metrics,
            Partitions partitions,
            BrokerMeters meters,
            IntSupplier offlineReplicas,
            Clock clock,
            LongSupplier transactionMsMax) {
        var gauges = new PartitionGauges(metrics, partitions);
        gauges.addPartitionGauges();
        gauges.addMirrorGauges(clock);
        gauges.addCounts(offlineReplicas, clock, transactionMsMax);
        metrics.add(REPLICAS + "IsrExpandsPerSec", meters.isrExpands());
        metrics.add(REPLICAS + "IsrShrinksPerSec", meters.isrShrinks());
        metrics.add(REPLICAS + "FailedIsrUpdatesPerSec", meters.failedIsrUpdates());
        metrics.gauge(
                "odradek.server:type=Replication,name=DisputedTruncations",
                meters.disputedTruncations()::recentCount);
    }

    private void addPartitionGauges() {
        addPartitionGauge("UnderReplicated", each -> each.isUnderReplicated() ? 1 : 0);
        addLeaderGauge("InSyncReplicasCount", (leading, _) -> leading.isr().size());
        addLeaderGauge("UnderMinIsr", (leading, log) -> spareReplicas(leading, log) < 0 ? 1 : 0);
        addLeaderGauge("AtMinIsr", (leading, log) -> spareReplicas(leading, log) == 0 ? 1 : 0);
        addPartitionGauge("ReplicasCount", each -> each.isLeader() ? each.replicationFactor() : 0);
        addPartitionGauge(
                "LastStableOffsetLag",
                partition -> {
                    PartitionLog log = partition.log();
                    return log.highWatermark() - log.lastStableOffset();
                });
    }

    /// @param value the value on the leader; followers report 0
    private void addLeaderGauge(String name, BiFunction<Leading, PartitionLog, Integer> value) {
        addPartitionGauge(
                name,
                partition ->
                        partition.leadership() instanceof Leading leading
                                ? value.apply(leading, partition.log())
                                : 0);
    }

    private void addPartitionGauge(String name, Function<Partition, Number> value) {
        metrics.addAll(PARTITION.formatted(name), sources.source(value));
    }

    private void addMirrorGauges(Clock clock) {
        addMirrorGauge(
                "Halted",
                each ->
                        each.mirror() instanceof TopicMirror mirror
                                        && mirror.stage() == TopicMirror.Stage.HALTED
                                ? 1
                                : 0);
        addMirrorGauge("CopierIdleMs", Partition::copierIdleMs);
        addMirrorGauge(
                "SinceCaughtUpMs",
                each ->
                        each.mirror() instanceof TopicMirror mirror
                                        && mirror.caughtUpMs() != TopicMirror.NEVER
                                ? Math.max(0, clock.wallMs() - mirror.caughtUpMs())
                                : -1);
    }

    /// Registers a gauge for each mirror, with the lowest value of its replicas on this broker.
    private void addMirrorGauge(String name, ToLongFunction<Partition> value) {
        metrics.addAll(
                "odradek.server:type=Mirror,name=" + name + ",topic=*",
                visitor -> {
                    Map<String, List<Partition>> mirrors = new TreeMap<>();
                    for (Partition each : partitions.all()) {
                        if (each.mirror() != null) {
                            mirrors.computeIfAbsent(
                                            each.topicPartition().topic(), _ -> new ArrayList<>())
                                    .add(each);
                        }
                    }
                    mirrors.forEach((topic, replicas) ->
                            visitor.metric(
                                    new Metric.Gauge(() ->
                                            replicas.stream().mapToLong(value).min().orElseThrow()),
                                    topic));
                });
    }

    private void addCounts(
            IntSupplier offlineReplicas, Clock clock, LongSupplier transactionMsMax) {
        metrics.gauge(
                REPLICAS + "PartitionCount",
                () -> partitions.all().size() + offlineReplicas.getAsInt());
        metrics.gauge(REPLICAS + "OfflineReplicaCount", offlineReplicas::getAsInt);
        metrics.gauge(
                REPLICAS + "ProducerIdCount",
                () ->
                        partitions.all().stream()
                                .mapToInt(partition -> partition.log().producerCount())
                                .sum());
        addLeaderCount("LeaderCount", _ -> true);
        addLeaderCount("ReassigningPartitions", Partition::isReassigning);
        addLeaderCount(
                "PartitionsWithLateTransactionsCount",
                partition -> {
                    long lastMs = partition.log().oldestTransactionMs();
                    // Copied transactions have the timestamps and the coordinators of the source.
                    return lastMs > 0
                            && partition.mirror() == null
                            && clock.wallMs() - lastMs
                                    > transactionMsMax.getAsLong() + LATE_AFTER_MS;
                });
        addLeaderCount("UnderReplicatedPartitions", Partition::isUnderReplicated);
        addLeaderStateCount(
                "UnderMinIsrPartitionCount", (leading, log) -> spareReplicas(leading, log) < 0);
        addLeaderStateCount(
                "AtMinIsrPartitionCount", (leading, log) -> spareReplicas(leading, log) == 0);
    }

    /// Registers a gauge that counts the partitions led by this broker that satisfy the predicate.
    private void addLeaderCount(String name, Predicate<Partition> predicate) {
        metrics.gauge(
                REPLICAS + name,
                () -> {
                    int found = 0;
                    for (Partition partition : partitions.all()) {
                        if (partition.leadership() instanceof Leading
                                && predicate.test(partition)) {
                            found++;
                        }
                    }
                    return found;
                });
    }

    private void addLeaderStateCount(
            String name, BiFunction<Leading, PartitionLog, Boolean> predicate) {
        addLeaderCount(
                name,
                partition ->
                        partition.leadership() instanceof Leading leading
                                && predicate.apply(leading, partition.log()));
    }

    /// Returns the ISR size minus the effective `min.insync.replicas`. Nothing is committed while
    /// it is negative.
    private static int spareReplicas(Leading leading, PartitionLog log) {
        return leading.isr().size() - leading.minInsync(log.config().replicas());
    }
}
