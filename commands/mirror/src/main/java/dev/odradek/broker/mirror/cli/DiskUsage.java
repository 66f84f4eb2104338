package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The sizes that the brokers of a cluster report. Null means unknown.
record DiskUsage(Results<Integer, DescribeLogDirsResponse> brokers) {
    static DiskUsage read(BlockingCluster cluster) {
        return new DiskUsage(
                cluster.sendToAll(
                        Apis.DESCRIBE_LOG_DIRS, new DescribeLogDirsRequest().topics(null)));
    }

    /// Adds up the largest replica of each partition. Remote storage is not included.
    @Nullable Long bytes(List<TopicPartition> partitions) {
        var sizes = new HashMap<TopicPartition, Long>();
        brokers.values().values().stream()
                .flatMap(broker -> broker.results().stream())
                .flatMap(directory -> directory.topics().stream())
                .forEach(topic -> {
                    for (var each : topic.partitions()) {
                        sizes.merge(
                                new TopicPartition(topic.name(), each.partitionIndex()),
                                each.partitionSize(),
                                Math::max);
                    }
                });
        return sizes.keySet().containsAll(partitions)
                ? partitions.stream().mapToLong(each -> sizes.getOrDefault(each, 0L)).sum()
                : null;
    }

    /// Returns the usable space of all log directories together, or null if it is unknown. It is an
    /// upper bound, because log directories can share a volume.
    @Nullable Long usableBytes() {
        long sum = 0;
        for (var broker : brokers.values().values()) {
            if (broker.results().isEmpty()
                    || broker.results().stream().anyMatch(each -> each.usableBytes() < 0)) {
                return null;
            }
            sum += broker.results().stream().mapToLong(each -> each.usableBytes()).sum();
        }
        return brokers.errors().isEmpty() ? sum : null;
    }
}
