package dev.odradek.broker.partition.metrics;

import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.measure.Timer;
import dev.odradek.log.DiskVolume;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.producer.ProducerBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/// Registers the metrics of logs and log directories.
public final class LogGauges {
    private static final String MANAGER = "kafka.log:type=LogManager,name=";
    private static final String OWN_MANAGER = "odradek.log:type=LogManager,name=";
    private static final String EACH = "kafka.log:type=Log,name=%s,topic=*,partition=*";

    /// The per-log gauges, by metric name.
    private static final Map<String, Function<PartitionLog, Number>> VALUES =
            Map.of(
                    "NumLogSegments", PartitionLog::segmentCount,
                    "LogStartOffset", PartitionLog::logStartOffset,
                    "LogEndOffset", PartitionLog::logEndOffset,
                    "Size", PartitionLog::sizeBytes,
                    "RetentionSizeInPercent", LogGauges::percentOfRetention);

    /// The gauges of a directory's file system, by metric name.
    private static final Map<String, Function<DiskVolume, Long>> SPACE =
            Map.of(
                    "LogDirectoryTotalBytes", DiskVolume::totalBytes,
                    "LogDirectoryCapacityBytes", DiskVolume::capacityBytes,
                    "LogDirectoryUsableBytes", DiskVolume::usableBytes);

    private LogGauges() {}

    public static void add(Metrics metrics, LogDirectories logs) {
        metrics.gauge("odradek.log:type=WriteBack,name=UnflushedMs", logs::unflushedMs);
        CleanerGauges.perDirectory(
                metrics, "odradek.log:type=WriteBack,name=WindowMs", logs, logs::flushWindowMs);
        metrics.gauge(MANAGER + "OfflineLogDirectoryCount", logs::offlineCount);
        metrics.gauge(
                OWN_MANAGER + "DamagedLogCount",
                () -> (int) logs.all().stream().filter(PartitionLog::isDamaged).count());
        metrics.gauge(
                MANAGER + "CordonedLogDirectoryCount",
                () -> (int) logs.paths().stream().filter(logs::isCordoned).count());
        CleanerGauges.perDirectory(
                metrics,
                MANAGER + "LogDirectoryOffline",
                logs,
                path -> logs.isOffline(path) ? 1 : 0);
        CleanerGauges.perDirectory(
                metrics,
                MANAGER + "LogDirectoryCordoned",
                logs,
                path -> logs.isCordoned(path) ? 1 : 0);
        addProducers(metrics, logs.producerBudget());
        logs.paths().forEach(path -> addSpace(metrics, path, () -> logs.volume(path)));
        CleanerGauges.add(metrics, logs);
        var current =
                new PartitionSources<PartitionLog>(
                        logs::all, logs::get, PartitionLog::topicPartition);
        // Future replicas, which are being moved to another log directory.
        var futures =
                new PartitionSources<PartitionLog>(
                        logs::futures, logs::future, PartitionLog::topicPartition);
        VALUES.forEach((name, value) -> {
            metrics.addAll(EACH.formatted(name), current.source(value));
            metrics.addAll(
                    EACH.formatted(name) + ",is-future=*", new FutureSource(futures.source(value)));
        });
    }

    private static void addProducers(Metrics metrics, ProducerBudget budget) {
        String prefix = "odradek.log:type=ProducerState,name=";
        metrics.gauge(prefix + "UsedBytes", budget::usedBytes);
        metrics.gauge(prefix + "LimitBytes", budget::limitBytes);
        metrics.gauge(prefix + "ExpiredEntries", budget::expiredCount);
        metrics.gauge(prefix + "DroppedEntries", budget::droppedCount);
        metrics.gauge(prefix + "DelayedRequests", budget::delayedCount);
        metrics.gauge(prefix + "AllowsDuplicates", () -> budget.allowsDuplicates() ? 1 : 0);
    }

    /// Adds the size, the capacity and the usable bytes of a directory's file system.
    public static void addSpace(Metrics metrics, Path directory, Supplier<DiskVolume> volume) {
        SPACE.forEach((name, value) -> {
            var gauge = new Metric.Gauge(() -> value.apply(volume.get()));
            metrics.addAll(
                    OWN_MANAGER + name + ",logDirectory=*",
                    visitor -> visitor.metric(gauge, directory.toString()));
        });
    }

    /// Adds the disk stall metrics of the log directories and of the metadata log directory.
    public static void addStalls(Metrics metrics, List<DiskActivity> directories) {
        metrics.gauge(
                OWN_MANAGER + "StalledLogDirectoryCount",
                () -> (int) directories.stream().filter(each -> each.stall() != null).count());
        metrics.addAll(
                OWN_MANAGER + "LogDirectoryStalledMs,logDirectory=*",
                visitor -> {
                    for (DiskActivity each : directories) {
                        visitor.metric(
                                new Metric.Gauge(each::stalledMs), each.directory().toString());
                    }
                });
    }

    /// Adds the metrics that every node has: those of the metadata log, which is not in a partition
    /// log directory, and flush times.
    public static void addMetadata(Metrics metrics, PartitionLog log, Timer flushes) {
        metrics.add("kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs", flushes);
        String partition = String.valueOf(log.topicPartition().partition());
        VALUES.forEach((name, value) ->
                metrics.gauge(
                        EACH.formatted(name)
                                .replace("topic=*", "topic=" + log.topicPartition().topic())
                                .replace("partition=*", "partition=" + partition),
                        () -> value.apply(log)));
    }

    /// The log size as a percentage of `retention.bytes`; 0 if that is not set.
    private static int percentOfRetention(PartitionLog log) {
        long keptBytes = log.config().retention().retentionBytes();
        return keptBytes <= 0 ? 0 : (int) (100 * log.sizeBytes() / keptBytes);
    }
}
