package dev.odradek.broker.fetch;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.DelayedRequestCounter;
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
    private static final String EXPIRED_FETCHES =
            "kafka.server:type=DelayedFetchMetrics,name=ExpiresPerSec,fetcherType=";
    private static final String SESSIONS = "kafka.server:type=FetchSessionCache,name=";

    /// Purgatories that are always empty here, as they are on most Kafka brokers.
    private static final List<String> ALWAYS_EMPTY =
            List.of("AlterAcls", "RemoteFetch", "RemoteListOffsets");

    private PurgatoryMetrics() {}

    public static void add(Metrics metrics, BrokerMeters meters, FetchService fetches) {
        FetchMeters fetched = fetches.meters();
        addPurgatory(metrics, "Produce", meters.produces());
        addPurgatory(metrics, "DeleteRecords", meters.deletions());
        addPurgatory(metrics, "Fetch", fetched.waiting());
        ALWAYS_EMPTY.forEach(each -> addPurgatory(metrics, each, new DelayedRequestCounter()));

        metrics.add(EXPIRED_PRODUCES, meters.expiredProduces());
        metrics.addAll(EXPIRED_PRODUCES + ",topic=*,partition=*", new ExpiredProduces(meters));
        metrics.add(EXPIRED_FETCHES + "consumer", fetched.consumerExpirations());
        metrics.add(EXPIRED_FETCHES + "follower", fetched.followerExpirations());

        metrics.gauge(SESSIONS + "NumIncrementalFetchSessions", fetches.sessions()::size);
        metrics.gauge(
                SESSIONS + "NumIncrementalFetchPartitionsCached", fetches.sessions()::partitions);
        metrics.add(SESSIONS + "IncrementalFetchSessionEvictionsPerSec", fetched.evictedSessions());
    }

    /// Adds the gauges of one purgatory.
    public static void addPurgatory(
            Metrics metrics, String operation, DelayedRequestCounter waiting) {
        metrics.gauge(WAITING.formatted("NumDelayedOperations", operation), waiting::requests);
        metrics.gauge(WAITING.formatted("PurgatorySize", operation), waiting::partitions);
    }

    private record ExpiredProduces(BrokerMeters meters) implements MetricSource {
        @Override
        public void forEach(Visitor visitor) {
            meters.expiredProducesByPartition()
                    .forEach((partition, meter) ->
                            visitor.metric(
                                    meter,
                                    partition.topic(),
                                    Integer.toString(partition.partition())));
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            TopicPartition partition = PartitionSources.partition(values.get(0), values.get(1));
            return partition == null ? null : meters.expiredProducesByPartition().get(partition);
        }
    }
}
