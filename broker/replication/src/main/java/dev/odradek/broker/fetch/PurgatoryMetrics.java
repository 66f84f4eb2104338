package dev.odradek.broker.fetch;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.DelayedRequestCounter;
import dev.odradek.broker.partition.ExpiredRequests;
import dev.odradek.broker.partition.metrics.PartitionSources;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Registers the metrics of delayed requests (Kafka's purgatories) and of the fetch session cache.
public final class PurgatoryMetrics {
    private static final String WAITING =
            "kafka.server:type=DelayedOperationPurgatory,name=%s,delayedOperation=%s";
    private static final String EXPIRED_PRODUCES =
            "kafka.server:type=DelayedProduceMetrics,name=ExpiresPerSec";
    private static final String EXPIRED_REMOTE_SEARCHES =
            "kafka.server:type=DelayedRemoteListOffsetsMetrics,name=ExpiresPerSec";
    private static final String EXPIRED_REMOTE_FETCHES =
            "kafka.server:type=DelayedRemoteFetchMetrics,name=ExpiresPerSec";
    private static final String EXPIRED_FETCHES =
            "kafka.server:type=DelayedFetchMetrics,name=ExpiresPerSec,fetcherType=";
    private static final String SESSIONS = "kafka.server:type=FetchSessionCache,name=";

    private PurgatoryMetrics() {}

    public static void add(Metrics metrics, BrokerMeters meters, FetchService fetches) {
        FetchMeters fetched = fetches.meters();
        addPurgatory(metrics, "Produce", meters.produces());
        addPurgatory(metrics, "DeleteRecords", meters.deletions());
        addPurgatory(metrics, "Fetch", fetched.waiting());
        addPurgatory(metrics, "RemoteListOffsets", meters.remoteSearches());
        addPurgatory(metrics, "RemoteFetch", fetched.remoteWaiting());
        // This purgatory is always empty here, as it is on most Kafka brokers.
        addPurgatory(metrics, "AlterAcls", new DelayedRequestCounter());

        addExpired(metrics, EXPIRED_PRODUCES, meters.expiredProduces());
        metrics.add(EXPIRED_FETCHES + "consumer", fetched.consumerExpirations());
        metrics.add(EXPIRED_FETCHES + "follower", fetched.followerExpirations());

        metrics.gauge(SESSIONS + "NumIncrementalFetchSessions", fetches.sessions()::size);
        metrics.gauge(
                SESSIONS + "NumIncrementalFetchPartitionsCached", fetches.sessions()::partitions);
        metrics.add(SESSIONS + "IncrementalFetchSessionEvictionsPerSec", fetched.evictedSessions());
    }

    /// Adds the metrics that exist only on a broker with tiered storage.
    public static void addTiered(Metrics metrics, BrokerMeters meters, FetchService fetches) {
        addExpired(metrics, EXPIRED_REMOTE_SEARCHES, meters.expiredRemoteSearches());
        metrics.add(EXPIRED_REMOTE_FETCHES, fetches.meters().remoteExpirations());
    }

    /// Adds the gauges of one purgatory.
    public static void addPurgatory(
            Metrics metrics, String operation, DelayedRequestCounter waiting) {
        metrics.gauge(WAITING.formatted("NumDelayedOperations", operation), waiting::requests);
        metrics.gauge(WAITING.formatted("PurgatorySize", operation), waiting::partitions);
    }

    private static void addExpired(Metrics metrics, String name, ExpiredRequests expired) {
        metrics.add(name, expired.total());
        metrics.addAll(name + ",topic=*,partition=*", new ExpiredByPartition(expired));
    }

    private record ExpiredByPartition(ExpiredRequests expired) implements MetricSource {
        @Override
        public void forEach(Visitor visitor) {
            expired.byPartition()
                    .forEach((partition, meter) ->
                            visitor.metric(
                                    meter,
                                    partition.topic(),
                                    Integer.toString(partition.partition())));
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            TopicPartition partition = PartitionSources.partition(values.get(0), values.get(1));
            return partition == null ? null : expired.byPartition().get(partition);
        }
    }
}
