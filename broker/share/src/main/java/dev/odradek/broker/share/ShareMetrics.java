package dev.odradek.broker.share;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.fetch.PurgatoryMetrics;
import dev.odradek.broker.partition.metrics.PartitionSources;
import dev.odradek.broker.share.ShareFetchMeters.PartitionKey;
import dev.odradek.broker.share.ShareFetchMeters.PerGroupMeters;
import dev.odradek.broker.share.deadletter.DeadLetterMeters;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Registers Kafka's `ShareGroupMetrics` and `SharePartitionMetrics`.
public final class ShareMetrics {
    private static final String GROUPS = "kafka.server:type=ShareGroupMetrics,name=";
    private static final String SHARE_SESSIONS = "kafka.server:type=ShareSessionCache,name=";
    private static final String PARTITIONS =
            "kafka.server:type=SharePartitionMetrics,name=%s,group=*,topic=*,partition=*";

    private static final Map<String, Function<SharePartitionMeters, Metric>> PARTITION_METRICS =
            Map.of(
                    "InFlightMessageCount", each -> new Metric.Gauge(each::inFlightRecords),
                    "InFlightBatchCount", each -> new Metric.Gauge(each::inFlightBatches),
                    "InFlightBatchMessageCount", SharePartitionMeters::batchRecords,
                    "AcquisitionLockTimeoutPerSec", SharePartitionMeters::expiredLocks,
                    "FetchLockTimeMs", SharePartitionMeters::turns,
                    "FetchLockRatio", SharePartitionMeters::turnPercent);

    private ShareMetrics() {}

    /// Adds the metrics of share sessions and of waiting share fetches.
    public static void addSessions(Metrics metrics, ShareFetchService fetches) {
        PurgatoryMetrics.addPurgatory(metrics, "ShareFetch", fetches.waiting());
        metrics.gauge(SHARE_SESSIONS + "ShareSessionsCount", fetches::sessions);
        metrics.gauge(SHARE_SESSIONS + "SharePartitionsCount", fetches::sessionPartitions);
        metrics.add(
                SHARE_SESSIONS + "ShareSessionEvictionsPerSec", fetches.meters().evictedSessions());
        metrics.add(
                "kafka.server:type=DelayedShareFetchMetrics,name=ExpiresPerSec",
                fetches.meters().expiredFetches());
    }

    public static void add(Metrics metrics, ShareFetchMeters meters) {
        for (String type : ShareFetchMeters.ACK_TYPES) {
            metrics.add(
                    GROUPS + "RecordAcknowledgementsPerSec,ackType=" + type,
                    meters.acknowledged(type));
        }
        metrics.add(GROUPS + "PartitionLoadTimeMs", meters.loads());
        metrics.addAll(
                GROUPS + "RequestTopicPartitionsFetchRatio,group=*",
                new GroupMetricSource<>(meters.groups(), PerGroupMeters::openPercent));
        metrics.addAll(
                GROUPS + "TopicPartitionsAcquireTimeMs,group=*",
                new GroupMetricSource<>(meters.groups(), PerGroupMeters::waits));
        PARTITION_METRICS.forEach((name, metric) ->
                metrics.addAll(
                        PARTITIONS.formatted(name),
                        new PartitionMetricSource(meters.partitions(), metric)));
    }

    /// @param groups a live view of the meters by group ID
    static void addDeadLetters(Metrics metrics, Map<String, DeadLetterMeters> groups) {
        metrics.addAll(
                GROUPS + "DeadLetterQueueRecordCount,group=*",
                new GroupMetricSource<>(groups, DeadLetterMeters::records));
        metrics.addAll(
                GROUPS + "DeadLetterQueueTotalProduceRequestsPerSec,group=*",
                new GroupMetricSource<>(groups, DeadLetterMeters::requests));
        metrics.addAll(
                GROUPS + "DeadLetterQueueFailedProduceRequestsPerSec,group=*",
                new GroupMetricSource<>(groups, DeadLetterMeters::failures));
    }

    private record GroupMetricSource<T>(Map<String, T> all, Function<T, Metric> metric)
            implements MetricSource {
        @Override
        public void forEach(Visitor visitor) {
            all.forEach((groupId, each) -> visitor.metric(metric.apply(each), groupId));
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            T found = all.get(values.getFirst());
            return found == null ? null : metric.apply(found);
        }
    }

    private record PartitionMetricSource(
            Map<PartitionKey, SharePartitionMeters> all,
            Function<SharePartitionMeters, Metric> metric)
            implements MetricSource {
        @Override
        public void forEach(Visitor visitor) {
            all.forEach((key, each) ->
                    visitor.metric(
                            metric.apply(each),
                            key.groupId(),
                            key.partition().topic(),
                            Integer.toString(key.partition().partition())));
        }

        @Override
        public int count() {
            return all.size();
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            TopicPartition partition = PartitionSources.partition(values.get(1), values.get(2));
            SharePartitionMeters found =
                    partition == null ? null : all.get(new PartitionKey(values.get(0), partition));
            return found == null ? null : metric.apply(found);
        }
    }
}
