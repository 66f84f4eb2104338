package dev.odradek.balance.simulation;

import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Partition;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.ToLongFunction;

/// A load that the balancer evens out, as the tests of plan quality measure it.
enum Measure {
    DISK(partition -> partition.sizeBytes),
    WRITE_RATE(partition -> partition.bytesInPerSecond),
    REPLICA_COUNT(_ -> 1),
    LEADER_TRAFFIC(partition -> partition.bytesInPerSecond + partition.bytesOutPerSecond);

    /// The measures that count every replica.
    static final List<Measure> OF_REPLICAS = List.of(DISK, WRITE_RATE, REPLICA_COUNT);

    private final ToLongFunction<Partition> weight;

    Measure(ToLongFunction<Partition> weight) {
        this.weight = weight;
    }

    long of(Partition partition) {
        return weight.applyAsLong(partition);
    }

    DoubleSummaryStatistics perBroker(InventedCluster cluster) {
        var partitions = cluster.partitions();
        return cluster.brokers.keySet().stream()
                .mapToDouble(id ->
                        partitions.stream()
                                .filter(it ->
                                        this == LEADER_TRAFFIC
                                                ? it.leader == id
                                                : it.replicas.contains(id))
                                .mapToLong(weight)
                                .sum())
                .summaryStatistics();
    }

    /// Returns the busiest broker's load relative to a bound that no placement can beat: the mean,
    /// or the largest partition.
    double busiestToBest(InventedCluster cluster) {
        var loads = perBroker(cluster);
        long largest = cluster.partitions().stream().mapToLong(weight).max().orElseThrow();
        return loads.getMax() / Math.max(loads.getAverage(), largest);
    }
}
