package dev.odradek.broker.tier.copy;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.TopicMeters;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The metrics of copies and deletions, under the names of Kafka's `RemoteStorageMetrics`. Gauges
/// cover the partitions that this broker leads.
///
/// Written on the tier queue, and read on any thread.
final class CopyMetrics {
    private static final String TOPICS = "kafka.server:type=BrokerTopicMetrics,name=";
    private static final String MANAGER = "kafka.log.remote:type=RemoteLogManager,name=";
    private static final String STORAGE = "odradek.server:type=RemoteStorage,name=";

    private record Orphans(int segments, long bytes) {}

    private final BrokerMeters meters;
    private final Map<RemotePartitionId, Orphans> orphans = new ConcurrentHashMap<>();
    private final Set<RemotePartitionId> withGaps = ConcurrentHashMap.newKeySet();
    // By topic, and then by the partition index as it appears in a metric name.
    private final Map<String, Map<String, LeaderGauges>> leaders = new ConcurrentHashMap<>();

    CopyMetrics(BrokerMeters meters) {
        this.meters = meters;
    }

    void mark(RemoteSegment segment, Traffic kind, long events) {
        TopicMeters topic = meters.topics().get(segment.partition().topic());
        if (topic == null) {
            meters.markNow(kind, events);
        } else {
            topic.markNow(kind, events);
        }
    }

    void add(LeaderGauges leader) {
        leaders.computeIfAbsent(leader.id().topic(), _ -> new ConcurrentHashMap<>())
                .put(Integer.toString(leader.id().partition()), leader);
    }

    void remove(LeaderGauges leader) {
        leaders.computeIfPresent(
                leader.id().topic(),
                (_, ofTopic) -> {
                    ofTopic.remove(Integer.toString(leader.id().partition()), leader);
                    return ofTopic.isEmpty() ? null : ofTopic;
                });
    }

    Set<RemotePartitionId> withGaps() {
        return Set.copyOf(withGaps);
    }

    void setOrphans(RemotePartitionId partition, List<RemoteSegment> segments) {
        if (segments.isEmpty()) {
            orphans.remove(partition);
        } else {
            orphans.put(
                    partition,
                    new Orphans(
                            segments.size(),
                            segments.stream().mapToLong(RemoteSegment::sizeBytes).sum()));
        }
    }

    void setHasGap(RemotePartitionId partition, boolean hasGap) {
        if (hasGap) {
            withGaps.add(partition);
        } else {
            withGaps.remove(partition);
        }
    }

    void register(Metrics metrics, TaskSlots copySlots) {
        metrics.gauge(
                STORAGE + "OrphanedSegments",
                () -> orphans.values().stream().mapToLong(Orphans::segments).sum());
        metrics.gauge(
                STORAGE + "OrphanedBytes",
                () -> orphans.values().stream().mapToLong(Orphans::bytes).sum());
        metrics.gauge(STORAGE + "PartitionsWithGaps", withGaps::size);
        addSum(metrics, "RemoteCopyLagBytes", each -> each.copyLag().bytes());
        addSum(metrics, "RemoteCopyLagSegments", each -> each.copyLag().segments());
        addSum(metrics, "RemoteDeleteLagBytes", each -> each.deleteLag().bytes());
        addSum(metrics, "RemoteDeleteLagSegments", each -> each.deleteLag().segments());
        addSum(metrics, "RemoteLogMetadataCount", each -> each.segments().all().size());
        addSum(metrics, "RemoteLogSizeBytes", each -> each.segments().sizeBytes());
        addSum(metrics, "RemoteLogSizeComputationTime", LeaderGauges::planningMs);
        metrics.gauge(MANAGER + "RemoteLogManagerTasksAvgIdlePercent", copySlots::idleShare);
        metrics.addAll(
                MANAGER + "RetentionSizeInPercent,topic=*,partition=*",
                new ByPartition(LeaderGauges::retentionPercent));
        metrics.addAll(
                MANAGER + "LocalRetentionSizeInPercent,topic=*,partition=*",
                new ByPartition(LeaderGauges::localRetentionPercent));
    }

    private void addSum(Metrics metrics, String name, ToLongFunction<LeaderGauges> value) {
        metrics.gauge(
                TOPICS + name,
                () -> leaders.values().stream().mapToLong(topic -> sum(topic, value)).sum());
        metrics.addAll(TOPICS + name + ",topic=*", new ByTopic(value));
    }

    private static long sum(Map<String, LeaderGauges> topic, ToLongFunction<LeaderGauges> value) {
        return topic.values().stream().mapToLong(value).sum();
    }

    private final class ByTopic implements MetricSource {
        private final ToLongFunction<LeaderGauges> value;

        ByTopic(ToLongFunction<LeaderGauges> value) {
            this.value = value;
        }

        @Override
        public void forEach(Visitor visitor) {
            leaders.forEach((name, topic) -> visitor.metric(gauge(topic), name));
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            Map<String, LeaderGauges> topic = leaders.get(values.getFirst());
            return topic == null ? null : gauge(topic);
        }

        private Metric gauge(Map<String, LeaderGauges> topic) {
            return new Metric.Gauge(() -> sum(topic, value));
        }
    }

    private final class ByPartition implements MetricSource {
        private final ToIntFunction<LeaderGauges> value;

        ByPartition(ToIntFunction<LeaderGauges> value) {
            this.value = value;
        }

        @Override
        public void forEach(Visitor visitor) {
            leaders.forEach((name, topic) ->
                    topic.forEach((index, leader) -> visitor.metric(gauge(leader), name, index)));
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            LeaderGauges leader = leaders.getOrDefault(values.get(0), Map.of()).get(values.get(1));
            return leader == null ? null : gauge(leader);
        }

        private Metric gauge(LeaderGauges leader) {
            return new Metric.Gauge(() -> value.applyAsInt(leader));
        }
    }
}
