package dev.odradek.balance.simulation;

import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Broker;
import dev.odradek.balance.InventedCluster.Directory;
import dev.odradek.balance.InventedCluster.Partition;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The true state of an invented cluster, in the terms of the invariants.
final class ClusterFacts {
    private final InventedCluster cluster;

    /// The time at which each fenced broker really stopped. A new controller may know a later one.
    final Map<Integer, Long> stoppedMs = new TreeMap<>();

    ClusterFacts(InventedCluster cluster) {
        this.cluster = cluster;
    }

    boolean isFenced(int brokerId) {
        return stoppedMs.containsKey(brokerId);
    }

    boolean isDead(int brokerId) {
        Long sinceMs = stoppedMs.get(brokerId);
        return sinceMs != null && cluster.nowMs - sinceMs >= cluster.deadMs;
    }

    boolean isDrained(int brokerId) {
        return cluster.drain.contains(brokerId);
    }

    /// Whether a broker may receive replicas, if it has room.
    boolean isHealthy(int brokerId) {
        Broker broker = cluster.broker(brokerId);
        return !isFenced(brokerId)
                && !isDrained(brokerId)
                && !broker.isSlow
                && !openDirectories(broker).isEmpty();
    }

    static List<Directory> openDirectories(Broker broker) {
        return broker.directories.stream().filter(it -> !it.isFailed && !it.isCordoned).toList();
    }

    Directory directory(int brokerId, @Nullable Uuid id) {
        return cluster.broker(brokerId).directories.stream()
                .filter(it -> it.id.equals(id))
                .findAny()
                .orElseThrow();
    }

    Directory directoryOf(Partition partition, int brokerId) {
        return directory(brokerId, partition.directories.get(brokerId));
    }

    boolean isLost(Partition partition, int brokerId) {
        return partition.replicas.contains(brokerId) && directoryOf(partition, brokerId).isFailed;
    }

    /// Returns the percentage of a directory that is used if all copies into it complete, and none
    /// of their sources is deleted yet.
    double committedPercent(Directory directory) {
        long bytes = directory.foreignBytes;
        for (Partition partition : cluster.partitions()) {
            if (partition.directories.containsValue(directory.id)
                    || cluster.directoryMoves.stream()
                            .anyMatch(it ->
                                    it.partition().equals(partition.id)
                                            && it.to().equals(directory.id))) {
                bytes += partition.sizeBytes;
            }
        }
        return 100.0 * bytes / directory.capacityBytes;
    }

    /// Returns the number of racks that have a live replica among `replicas`.
    long liveRacks(Partition partition, List<Integer> replicas) {
        return racks(replicas.stream().filter(id -> !isFenced(id) && !isLost(partition, id)));
    }

    long racks(Stream<Integer> brokerIds) {
        return brokerIds.map(id -> cluster.broker(id).rack).distinct().count();
    }

    List<Integer> rackOf(int brokerId) {
        String rack = cluster.broker(brokerId).rack;
        return cluster.brokers.values().stream()
                .filter(it -> rack != null && rack.equals(it.rack))
                .map(it -> it.id)
                .toList();
    }

    /// Whether over a third of the brokers, or a whole rack of several brokers, is down.
    boolean isMassFailure(IntPredicate isGone) {
        var gone = cluster.brokers.keySet().stream().filter(isGone::test).toList();
        return gone.size() * 3 > cluster.brokers.size()
                || gone.stream()
                        .map(this::rackOf)
                        .anyMatch(rack -> rack.size() > 1 && gone.containsAll(rack));
    }

    /// Returns the replicas that a partition has once its reassignment completes.
    static List<Integer> target(Partition partition) {
        return minus(partition.replicas, partition.removing);
    }

    static List<Integer> minus(List<Integer> all, List<Integer> some) {
        return all.stream().filter(id -> !some.contains(id)).toList();
    }
}
