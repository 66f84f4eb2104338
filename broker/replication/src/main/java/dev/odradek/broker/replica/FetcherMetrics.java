package dev.odradek.broker.replica;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.partition.metrics.PartitionSources;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Registers the metrics of replication from leaders and of replica moves between log directories.
public final class FetcherMetrics {
    private static final String STATS =
            "kafka.server:type=FetcherStats,name=%s,clientId=*,brokerHost=*,brokerPort=*";

    /// Kafka's MBean names for the two kinds of fetchers.
    private static final String LEADERS =
            "kafka.server:type=ReplicaFetcherManager,name=%s,clientId=Replica";

    private static final String DIRECTORIES =
            "kafka.server:type=ReplicaAlterLogDirsManager,name=%s,clientId=ReplicaAlterLogDirs";

    private FetcherMetrics() {}

    public static void add(Metrics metrics, ReplicaFetchers fetchers, LogDirectories logs) {
        metrics.gauge(
                LEADERS.formatted("MaxLag"),
                () -> Math.max(0, fetchers.lags().mapToLong(FollowerLag::records).max().orElse(0)));
        metrics.gauge(
                LEADERS.formatted("MinFetchRate"),
                () ->
                        fetchers.meters().stream()
                                .mapToDouble(each -> each.requests().oneMinuteRate())
                                .min()
                                .orElse(0));
        metrics.gauge(
                LEADERS.formatted("FailedPartitionsCount"),
                () -> (int) fetchers.lags().filter(FollowerLag::hasFailed).count());
        // Always 0, because a fetcher has no thread of its own.
        metrics.gauge(LEADERS.formatted("DeadThreadCount"), () -> 0);
        metrics.addAll(
                "kafka.server:type=FetcherLagMetrics,name=ConsumerLag,clientId=*,topic=*,partition=*",
                new Lags(fetchers));
        addStats(metrics, "RequestsPerSec", fetchers, FetcherMeters::requests);
        addStats(metrics, "BytesPerSec", fetchers, FetcherMeters::bytes);

        // A replica move reads the log directly and sends no fetches.
        metrics.gauge(DIRECTORIES.formatted("MaxLag"), () -> logs.moves().lagMax());
        metrics.gauge(DIRECTORIES.formatted("MinFetchRate"), () -> 0.0);
        metrics.gauge(DIRECTORIES.formatted("FailedPartitionsCount"), () -> 0);
        metrics.gauge(DIRECTORIES.formatted("DeadThreadCount"), () -> 0);
    }

    private static void addStats(
            Metrics metrics,
            String name,
            ReplicaFetchers fetchers,
            Function<FetcherMeters, Meter> meter) {
        metrics.addAll(
                STATS.formatted(name),
                visitor -> {
                    for (FetcherMeters each : fetchers.meters()) {
                        visitor.metric(
                                meter.apply(each),
                                each.name(),
                                each.leader().host(),
                                Integer.toString(each.leader().port()));
                    }
                });
    }

    private record Lags(ReplicaFetchers fetchers) implements MetricSource {
        @Override
        public void forEach(Visitor visitor) {
            fetchers.lags()
                    .forEach(lag ->
                            visitor.metric(
                                    gauge(lag),
                                    lag.fetcher(),
                                    lag.partition().topic(),
                                    Integer.toString(lag.partition().partition())));
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            TopicPartition partition = PartitionSources.partition(values.get(1), values.get(2));
            FollowerLag lag = partition == null ? null : fetchers.lag(partition);
            return lag == null || !lag.fetcher().equals(values.getFirst()) ? null : gauge(lag);
        }

        private static Metric gauge(FollowerLag lag) {
            return new Metric.Gauge(lag::records);
        }
    }
}
