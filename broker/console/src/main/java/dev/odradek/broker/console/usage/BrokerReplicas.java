package dev.odradek.broker.console.usage;

import dev.odradek.broker.load.LogGrowth;
import dev.odradek.broker.load.LogPoll.Offsets;
import dev.odradek.broker.replica.usage.Rates;
import dev.odradek.broker.replica.usage.TrafficHistory;
import dev.odradek.broker.replica.usage.TrafficHistory.Sample;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The replicas on one broker, with their traffic as far as it shows in the growth of their logs.
/// That is the only source of traffic figures for Apache Kafka, and for single partitions.
///
/// Not modified after it is built.
final class BrokerReplicas {
    private final Map<TopicPartition, Long> sizes = new HashMap<>();
    private final Map<TopicPartition, Led> led = new HashMap<>();
    private final Map<String, Long> directorySizes = new HashMap<>();
    private final UsageReport.@Nullable Topics reported;
    private final Function<String, @Nullable TopicImage> topics;
    private final long atMs;
    private boolean areOffsetsDenied;
    private TrafficHistory estimate = TrafficHistory.EMPTY;

    /// A partition that the broker leads.
    ///
    /// @param growth the rates since the previous query, or null if there was none
    record Led(LogGrowth log, @Nullable Rates growth) {
        long start() {
            return Objects.requireNonNull(log.offsets()).start();
        }

        /// Returns the high watermark.
        long end() {
            return Objects.requireNonNull(log.offsets()).end();
        }
    }

    /// @param reported null if the broker does not report the traffic of its topics
    /// @param topics finds the topics that existed when the query began, because responses have no
    ///   topic IDs
    /// @param atMs the monotonic time of the query
    BrokerReplicas(
            UsageReport.@Nullable Topics reported,
            Function<String, @Nullable TopicImage> topics,
            long atMs) {
        this.topics = topics;
        this.reported = reported;
        this.atMs = atMs;
    }

    void addReplica(String directory, TopicPartition partition, long sizeBytes) {
        sizes.put(partition, sizeBytes);
        addToDirectory(directory, sizeBytes);
    }

    /// Adds a log that takes disk space without being a replica: the target of a replica move.
    void addToDirectory(String directory, long sizeBytes) {
        directorySizes.merge(directory, sizeBytes, Long::sum);
    }

    /// Marks a replica that was added as the leader.
    void addLeader(TopicPartition partition, Offsets offsets) {
        var log = LogGrowth.first(Objects.requireNonNull(size(partition)), offsets);
        led.put(partition, new Led(log, null));
    }

    /// Records that the broker denied the query for the offsets of a topic.
    void denyOffsets() {
        areOffsetsDenied = true;
    }

    boolean areOffsetsDenied() {
        return areOffsetsDenied;
    }

    /// Whether the figures under the name of `topic` belong to a deleted topic.
    boolean describesPredecessorOf(TopicImage topic) {
        TopicImage queried = topics.apply(topic.name());
        return queried != null && !queried.id().equals(topic.id());
    }

    /// Completes this object with the growth of the logs that the broker led in both queries.
    BrokerReplicas since(@Nullable BrokerReplicas previous) {
        if (previous == null) {
            estimate = estimate.with(new Sample(atMs, 0, 0, 0, 0));
            return this;
        }
        double seconds = Math.max(1, atMs - previous.atMs) / 1000.0;
        Sample last = previous.estimate.samples().getLast();
        long bytesIn = last.bytesIn();
        long recordsIn = last.recordsIn();
        for (var each : led.entrySet()) {
            Led now = each.getValue();
            Led before = previous.led.get(each.getKey());
            if (before != null) {
                LogGrowth log = before.log().next(now.log().sizeBytes(), now.log().offsets());
                long records = Math.max(0, now.end() - before.end());
                long bytes = log.appendedBytes();
                Rates growth =
                        records == 0 && bytes == 0
                                ? Rates.ZERO
                                : new Rates(bytes / seconds, 0, records / seconds, 0);
                each.setValue(new Led(log, growth));
                bytesIn += bytes;
                recordsIn += records;
            }
        }
        estimate = previous.estimate.with(new Sample(atMs, bytesIn, 0, recordsIn, 0));
        return this;
    }

    /// Returns the size in bytes, or null if the broker has no online replica of the partition.
    @Nullable Long size(TopicPartition partition) {
        return sizes.get(partition);
    }

    @Nullable Led led(TopicPartition partition) {
        return led.get(partition);
    }

    long directorySize(String path) {
        return directorySizes.getOrDefault(path, 0L);
    }

    long sizeBytes() {
        return directorySizes.values().stream().mapToLong(Long::longValue).sum();
    }

    int replicaCount() {
        return sizes.size();
    }

    UsageReport.@Nullable Topics reported() {
        return reported;
    }

    /// The growth of all logs that the broker leads, since the first of the consecutive queries.
    TrafficHistory estimate() {
        return estimate;
    }
}
