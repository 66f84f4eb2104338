package dev.odradek.broker.coordinator;

import dev.odradek.base.measure.CachedSupplier;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.MeasuredPool;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.GroupCounts;
import dev.odradek.groups.classic.GroupState;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Registers the metrics of the coordinators.
public final class CoordinatorMetrics {
    private static final String GROUPS = "kafka.server:type=group-coordinator-metrics";
    private static final String SHARES = "kafka.server:type=share-coordinator-metrics";
    private static final String CLASSIC =
            "kafka.coordinator.group:type=GroupMetadataManager,name=Num";

    private CoordinatorMetrics() {}

    public static void addGroups(
            Metrics metrics,
            CoordinatorRuntime<GroupCoordinatorShard> groups,
            GroupMeters meters,
            MeasuredPool background,
            Clock clock) {
        var counts =
                new CachedSupplier<>(
                        clock,
                        () -> groups.queryAll(GroupCoordinatorShard::counts),
                        List.<GroupCounts>of());
        metrics.gauge(CLASSIC + "Offsets", () -> sum(counts, GroupCounts::offsets));
        metrics.gauge(CLASSIC + "Groups", () -> count(counts, GroupType.CLASSIC));
        for (GroupState state : GroupState.values()) {
            metrics.gauge(
                    CLASSIC + "Groups" + state.wireName(),
                    () -> count(counts, GroupType.CLASSIC, state.wireName()));
        }
        for (GroupType type : GroupType.values()) {
            metrics.add(
                    GROUPS + ",protocol=" + type.wireName(),
                    new Metric.Group(Map.of("group-count", () -> count(counts, type))));
        }
        for (var entry : STATES.entrySet()) {
            Map<String, Supplier<?>> values = new LinkedHashMap<>();
            for (GroupType type : entry.getValue()) {
                values.put(
                        type.wireName() + "-group-count",
                        () -> count(counts, type, entry.getKey()));
            }
            metrics.add(GROUPS + ",state=" + entry.getKey(), new Metric.Group(values));
        }
        var values = new LinkedHashMap<>(loads(groups.meters()));
        values.putAll(work(groups.meters()));
        values.putAll(events(meters));
        values.put("offset-count", () -> (long) sum(counts, GroupCounts::offsets));
        putPercentiles(values, "background-queue-time-ms", background.times().queueTimes());
        putPercentiles(
                values, "background-processing-time-ms", background.times().processingTimes());
        values.put("background-thread-idle-ratio-avg", background::idleShare);
        metrics.add(GROUPS, new Metric.Group(values));
        addShards(metrics, GROUPS, groups);
    }

    private static void addShards(Metrics metrics, String name, CoordinatorRuntime<?> coordinator) {
        for (ShardState state : List.of(ShardState.LOADING, ShardState.ACTIVE, ShardState.FAILED)) {
            metrics.add(
                    name + ",state=" + state.name().toLowerCase(Locale.ROOT),
                    new Metric.Group(Map.of("num-partitions", () -> coordinator.count(state))));
        }
    }

    /// The group states, each with the group types that have it.
    private static final Map<String, List<GroupType>> STATES =
            Map.of(
                    "Assigning",
                    List.of(GroupType.CONSUMER, GroupType.STREAMS),
                    "Reconciling",
                    List.of(GroupType.CONSUMER, GroupType.STREAMS),
                    "NotReady",
                    List.of(GroupType.STREAMS),
                    "PreparingRebalance",
                    List.of(GroupType.CLASSIC),
                    "CompletingRebalance",
                    List.of(GroupType.CLASSIC),
                    "Dead",
                    List.of(GroupType.values()),
                    "Empty",
                    List.of(GroupType.values()),
                    "Stable",
                    List.of(GroupType.values()));

    private static int sum(Supplier<List<GroupCounts>> counts, ToIntFunction<GroupCounts> counted) {
        return counts.get().stream().mapToInt(counted).sum();
    }

    private static int count(Supplier<List<GroupCounts>> counts, GroupType type) {
        return sum(
                counts,
                each -> states(each, type).values().stream().mapToInt(Integer::intValue).sum());
    }

    private static int count(Supplier<List<GroupCounts>> counts, GroupType type, String state) {
        return sum(counts, each -> states(each, type).getOrDefault(state, 0));
    }

    private static Map<String, Integer> states(GroupCounts counts, GroupType type) {
        return counts.groups().getOrDefault(type, Map.of());
    }

    public static void addTransactions(Metrics metrics, CoordinatorRuntime<?> transactions) {
        metrics.add(
                "kafka.server:type=transaction-coordinator-metrics",
                new Metric.Group(loads(transactions.meters())));
    }

    public static void addShares(Metrics metrics, ShareCoordinator shares) {
        CoordinatorMeters meters = shares.runtime().meters();
        var values = new LinkedHashMap<>(loads(meters));
        values.putAll(work(meters));
        Meter writes = shares.meters().writes();
        values.put("write-rate", writes::oneMinuteRate);
        values.put("write-total", () -> (double) writes.count());
        Histogram latencies = shares.meters().latencies();
        values.put("write-latency-avg", () -> latencies.read("Mean"));
        values.put("write-latency-max", () -> latencies.quantile(1));
        metrics.add(SHARES, new Metric.Group(values));
        addShards(metrics, SHARES, shares.runtime());
    }

    private static Map<String, Supplier<?>> loads(CoordinatorMeters meters) {
        Histogram loads = meters.loads();
        Map<String, Supplier<?>> values = new LinkedHashMap<>();
        values.put("partition-load-time-avg", () -> loads.read("Mean"));
        values.put("partition-load-time-max", () -> loads.quantile(1));
        return values;
    }

    /// Returns the metrics of the path from a request to the commit of its records. In Kafka's
    /// metric names a request is an event, which waits in a purgatory until its records are
    /// committed.
    private static Map<String, Supplier<?>> work(CoordinatorMeters meters) {
        Map<String, Supplier<?>> values = new LinkedHashMap<>();
        List<QueueLoad> queues = meters.queues();
        // Queues that never had a shard have no thread, and would hide an overload.
        values.put(
                "thread-idle-ratio-avg",
                () ->
                        queues.stream()
                                .filter(QueueLoad::hasWorked)
                                .mapToDouble(QueueLoad::idleShare)
                                .average()
                                .orElse(1));
        values.put("event-queue-size", () -> queues.stream().mapToLong(QueueLoad::waiting).sum());
        putPercentiles(values, "event-queue-time-ms", meters.requests().queueTimes());
        putPercentiles(values, "event-processing-time-ms", meters.requests().processingTimes());
        putPercentiles(values, "event-purgatory-time-ms", meters.commits());
        putPercentiles(values, "batch-linger-time-ms", meters.lingerTimes());
        putPercentiles(values, "batch-flush-time-ms", meters.appends());
        values.put("batch-flush-rate", meters.batches()::oneMinuteRate);
        // Batch buffers are not cached.
        values.put("batch-buffer-cache-size-bytes", () -> 0L);
        values.put("batch-buffer-cache-discard-count", () -> 0L);
        return values;
    }

    private static void putPercentiles(
            Map<String, Supplier<?>> values, String name, Histogram histogram) {
        values.put(name + "-max", () -> histogram.quantile(1));
        values.put(name + "-p50", () -> histogram.quantile(0.5));
        values.put(name + "-p95", () -> histogram.quantile(0.95));
        values.put(name + "-p99", () -> histogram.quantile(0.99));
        values.put(name + "-p999", () -> histogram.quantile(0.999));
    }

    private static Map<String, Supplier<?>> events(GroupMeters meters) {
        Map<String, Supplier<?>> values = new LinkedHashMap<>();
        putMeter(values, "offset-commit", meters.of(GroupEvent.OFFSET_COMMITTED));
        putMeter(values, "offset-deletion", meters.of(GroupEvent.OFFSET_DELETED));
        putMeter(values, "offset-expiration", meters.of(GroupEvent.OFFSET_EXPIRED));
        putMeter(values, "group-completed-rebalance", meters.of(GroupEvent.REBALANCE_COMPLETED));
        putMeter(values, "share-group-rebalance", meters.of(GroupEvent.SHARE_REBALANCE));
        putMeter(values, "streams-group-rebalance", meters.of(GroupEvent.STREAMS_REBALANCE));
        putMeter(values, "consumer-group-rebalance", meters.of(GroupEvent.CONSUMER_REBALANCE));
        String description = "streams-group-topology-description-";
        putMeter(
                values, description + "set-success", meters.of(GroupEvent.DESCRIPTION_SET_SUCCESS));
        putMeter(values, description + "set-error", meters.of(GroupEvent.DESCRIPTION_SET_ERROR));
        putMeter(
                values, description + "get-success", meters.of(GroupEvent.DESCRIPTION_GET_SUCCESS));
        putMeter(values, description + "get-error", meters.of(GroupEvent.DESCRIPTION_GET_ERROR));
        putMeter(
                values,
                description + "delete-success",
                meters.of(GroupEvent.DESCRIPTION_DELETE_SUCCESS));
        putMeter(
                values,
                description + "delete-error",
                meters.of(GroupEvent.DESCRIPTION_DELETE_ERROR));
        putMeter(
                values,
                description + "cleanup-cycle",
                meters.of(GroupEvent.DESCRIPTION_CLEANUP_CYCLE));
        putMeter(
                values,
                description + "cleanup-eligible",
                meters.of(GroupEvent.DESCRIPTION_CLEANUP_ELIGIBLE));
        return values;
    }

    private static void putMeter(Map<String, Supplier<?>> values, String name, Meter meter) {
        values.put(name + "-rate", meter::oneMinuteRate);
        values.put(name + "-count", () -> (double) meter.count());
    }

    /// Registers the offsets up to which the share coordinator has pruned its logs. Nothing else
    /// deletes their records, so these are the log start offsets.
    ///
    /// @param statePartitions the partition count of the share state topic
    public static void addPruning(
            Metrics metrics, Partitions partitions, IntSupplier statePartitions) {
        String topic = InternalTopics.SHARE_GROUP_STATE;
        metrics.addAll(
                "kafka.server:type=share-coordinator-metrics,topic=*,partition=*",
                visitor -> {
                    for (int index = 0; index < statePartitions.getAsInt(); index++) {
                        Partition state = partitions.get(new TopicPartition(topic, index));
                        if (state != null
                                && state.leadership() instanceof Leadership.Leading
                                && state.log().logStartOffset() > 0) {
                            visitor.metric(pruned(state), topic, Integer.toString(index));
                        }
                    }
                });
    }

    private static Metric pruned(Partition state) {
        return new Metric.Group(
                Map.of("last-pruned-offset", () -> (double) state.log().logStartOffset()));
    }
}
