package dev.odradek.broker.partition.metrics;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.compact.LogCleaner;
import dev.odradek.log.node.LogDirectories;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/// Registers the metrics of the log cleaner.
final class CleanerGauges {
    private static final String CLEANER = "kafka.log:type=LogCleaner,name=";
    private static final String MANAGER = "kafka.log:type=LogCleanerManager,name=";

    private CleanerGauges() {}

    static void add(Metrics metrics, LogDirectories logs) {
        LogCleaner cleaner = logs.cleaner();
        metrics.gauge(
                CLEANER + "max-buffer-utilization-percent",
                () -> cleaner.status().bufferUtilizationPercentMax());
        metrics.gauge(CLEANER + "cleaner-recopy-percent", () -> cleaner.status().recopyPercent());
        metrics.gauge(CLEANER + "max-clean-time-secs", () -> cleaner.status().cleanSecondsMax());
        metrics.gauge(
                CLEANER + "max-compaction-delay-secs",
                () -> (int) (cleaner.status().overdueMsMax() / 1_000));
        // Always 0, because cleaner threads survive any failure in a log.
        metrics.gauge(CLEANER + "DeadThreadCount", () -> 0);
        metrics.gauge(
                MANAGER + "max-dirty-percent",
                () -> (int) (100 * cleaner.status().dirtyRatioMax()));
        metrics.gauge(MANAGER + "time-since-last-run-ms", () -> cleaner.status().msSinceLastRun());
        perDirectory(
                metrics,
                MANAGER + "uncleanable-partitions-count",
                logs,
                path -> (int) uncleanable(logs, path).count());
        perDirectory(
                metrics,
                MANAGER + "uncleanable-bytes",
                logs,
                path -> uncleanable(logs, path).mapToLong(PartitionLog::sizeBytes).sum());
        metrics.add("kafka.utils:type=Throttler,name=cleaner-io", cleaner.io());
    }

    private static Stream<PartitionLog> uncleanable(LogDirectories logs, Path directory) {
        return logs.cleaner().status().uncleanable().stream()
                .map(each -> logs.get(each.partition()))
                .filter(Objects::nonNull)
                .filter(each -> directory.equals(each.directory().getParent()));
    }

    /// Registers one gauge per log directory.
    static void perDirectory(
            Metrics metrics, String name, LogDirectories logs, Function<Path, Object> value) {
        metrics.addAll(
                name + ",logDirectory=*",
                visitor -> {
                    for (Path path : logs.paths()) {
                        visitor.metric(new Metric.Gauge(() -> value.apply(path)), path.toString());
                    }
                });
    }
}
