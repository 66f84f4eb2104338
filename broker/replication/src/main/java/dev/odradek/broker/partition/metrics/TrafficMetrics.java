package dev.odradek.broker.partition.metrics;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.KeyedMetrics;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.TopicMeters;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.wire.ApiKey;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Registers the topic traffic metrics, Kafka's `BrokerTopicMetrics`.
public final class TrafficMetrics {
    private static final String NAMES = "kafka.server:type=BrokerTopicMetrics,name=";
    private static final String REQUESTS = "kafka.network:type=RequestMetrics,name=";

    private TrafficMetrics() {}

    public static void add(Metrics metrics, BrokerMeters meters) {
        for (Traffic kind : Traffic.values()) {
            if (kind.scope() != Traffic.Scope.TIERED) {
                add(metrics, meters, kind);
            }
        }
    }

    /// Adds the metrics that exist only on a broker with tiered storage.
    public static void addTiered(Metrics metrics, BrokerMeters meters) {
        for (Traffic kind : Traffic.values()) {
            if (kind.scope() == Traffic.Scope.TIERED) {
                add(metrics, meters, kind);
            }
        }
    }

    private static void add(Metrics metrics, BrokerMeters meters, Traffic kind) {
        metrics.add(NAMES + kind.metric(), meters.traffic(kind));
        if (kind.scope() != Traffic.Scope.BROKER) {
            metrics.addAll(NAMES + kind.metric() + ",topic=*", new PerTopicSource(meters, kind));
        }
    }

    /// Adds the time and memory metrics of conversions. Requests that convert nothing do not count.
    public static void addConversions(Metrics metrics, BrokerMeters meters) {
        metrics.addAll(
                REQUESTS + "MessageConversionsTimeMs,request=*", byApi(meters::conversionMs));
        metrics.addAll(REQUESTS + "TemporaryMemoryBytes,request=*", byApi(meters::conversionBytes));
    }

    private static MetricSource byApi(Function<ApiKey, Histogram> histogram) {
        return new KeyedMetrics(
                Map.of(
                        "Produce",
                        () -> histogram.apply(ApiKey.PRODUCE),
                        "Fetch",
                        () -> histogram.apply(ApiKey.FETCH)));
    }

    /// The meters of the topics that have had this kind of traffic.
    private record PerTopicSource(BrokerMeters meters, Traffic kind) implements MetricSource {
        @Override
        public void forEach(Visitor visitor) {
            meters.topics()
                    .forEach((topic, each) -> {
                        Meter meter = each.find(kind);
                        if (meter != null) {
                            visitor.metric(meter, topic);
                        }
                    });
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            TopicMeters topic = meters.topics().get(values.getFirst());
            return topic == null ? null : topic.find(kind);
        }
    }
}
