package dev.odradek.broker.replica.usage;

import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The figures of an Odradek broker that no Kafka request returns.
///
/// @param uptimeMs the time since the process started, or -1 if unknown
/// @param cpuMs the processor time of the process, or -1 if unknown
/// @param stalledDirectories the paths of the log directories whose disks do not respond
/// @param topics null if they were not requested, or did not fit into the response
/// @param reservedBytes the [dev.odradek.log.DiskVolume#reservedBytes] of each log directory, by
///   path
public record UsageReport(
        long uptimeMs,
        long cpuMs,
        long heapUsedBytes,
        long connections,
        List<String> stalledDirectories,
        TrafficHistory history,
        @Nullable Topics topics,
        Map<String, Long> reservedBytes) {

    /// @param rates the recent averages of the topics with traffic, by name
    /// @param remote the tiered partitions with a replica on the broker
    public record Topics(Map<String, Rates> rates, Map<TopicPartition, Remote> remote) {}

    /// @param lagBytes the size of the closed segments that have not been copied yet
    public record Remote(long sizeBytes, long lagBytes) {
        public Remote plus(Remote other) {
            return new Remote(sizeBytes + other.sizeBytes, lagBytes + other.lagBytes);
        }
    }
}
