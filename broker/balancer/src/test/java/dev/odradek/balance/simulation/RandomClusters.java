package dev.odradek.balance.simulation;

import static dev.odradek.balance.InventedCluster.GIB;
import static java.util.Objects.requireNonNull;

import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Broker;
import dev.odradek.balance.InventedCluster.Directory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Invents clusters whose sizes, traffic and placement are skewed.
final class RandomClusters {
    private static final long MIB = 1 << 20;

    private final RandomGenerator random;

    RandomClusters(RandomGenerator random) {
        this.random = random;
    }

    /// Returns equal brokers with ample disks, some of which hold several times as many replicas as
    /// others. Each partition is spread over all racks.
    InventedCluster skewed(int brokers, int racks, int partitions) {
        var cluster = new InventedCluster();
        var weights = new TreeMap<Integer, Double>();
        for (int id = 1; id <= brokers; id++) {
            cluster.addBroker(id, rack(id, racks), 100_000 * GIB);
            weights.put(id, random.nextDouble(1, 5));
        }
        addTopics(cluster, partitions, weights, 1);
        return cluster;
    }

    /// Returns a cluster with unequal brokers and disks. Some directories are above the bound, and
    /// some partitions have several replicas in one rack.
    InventedCluster irregular(int brokers, int partitions) {
        var cluster = new InventedCluster();
        int racks = pick(List.of(0, 2, 3, 3, 4, brokers));
        int directoriesMax = pick(List.of(1, 1, 2, 4));
        double kafkaShare = pick(List.of(0.0, 0.0, 0.0, 0.4));
        var weights = new TreeMap<Integer, Double>();
        for (int id = 1; id <= brokers; id++) {
            long[] capacities = new long[random.nextInt(directoriesMax) + 1];
            cluster.addBroker(id, rack(id, racks), capacities).isKafka = chance(kafkaShare);
            weights.put(id, random.nextDouble(1, 3));
        }
        addTopics(cluster, partitions, weights, pick(List.of(1.0, 0.9)));
        sizeDisks(cluster, random.nextDouble(0.25, 0.7));
        return cluster;
    }

    private static @Nullable String rack(int brokerId, int racks) {
        return racks == 0 ? null : "rack-" + brokerId % racks;
    }

    /// Gives the directories capacities at which the cluster is filled to about `usage`.
    private void sizeDisks(InventedCluster cluster, double usage) {
        double bytesPerBroker =
                cluster.partitions().stream()
                                .mapToDouble(p -> p.sizeBytes * p.replicas.size())
                                .sum()
                        / cluster.brokers.size();
        boolean areEqual = random.nextBoolean();
        for (Broker broker : cluster.brokers.values()) {
            for (Directory directory : broker.directories) {
                double share =
                        (areEqual ? 1 : random.nextDouble(0.6, 1.5)) / broker.directories.size();
                long usedBytes = cluster.usedBytes(broker, directory);
                directory.capacityBytes =
                        (long) Math.max(share * bytesPerBroker / usage, usedBytes * 1.05);
                directory.foreignBytes =
                        chance(0.2) ? (directory.capacityBytes - usedBytes) / 4 : 0;
            }
        }
    }

    /// @param rackAwareShare the share of partitions that are spread over as many racks as possible
    private void addTopics(
            InventedCluster cluster,
            int partitions,
            Map<Integer, Double> weights,
            double rackAwareShare) {
        for (int left = partitions; left > 0; ) {
            int count = Math.min(left, random.nextInt(1, Math.max(2, partitions / 6)));
            String topic = "topic-" + cluster.topics.size();
            int factor = pick(List.of(1, 2, 3, 3, 3, 3, 3));
            double sizeBytes = GIB * logNormal(1);
            double bytesIn = MIB * logNormal(1);
            double readers = random.nextDouble(0.5, 4);
            for (int i = 0; i < count; i++) {
                // Within a topic, a partition's size follows its traffic.
                double heat = logNormal(0.5);
                var replicas = place(cluster, factor, weights, chance(rackAwareShare));
                cluster.addPartition(topic, replicas.toArray(Integer[]::new))
                        .size((long) (heat * sizeBytes))
                        .traffic((long) (heat * bytesIn), (long) (heat * bytesIn * readers));
            }
            left -= count;
        }
    }

    /// Draws distinct brokers in proportion to their weights.
    private List<Integer> place(
            InventedCluster cluster,
            int factor,
            Map<Integer, Double> weights,
            boolean isRackAware) {
        var replicas = new ArrayList<Integer>();
        while (replicas.size() < factor) {
            var usedRacks = replicas.stream().map(id -> cluster.broker(id).rack).toList();
            var free = weights.keySet().stream().filter(id -> !replicas.contains(id)).toList();
            var apart =
                    free.stream()
                            .filter(id -> !usedRacks.contains(cluster.broker(id).rack))
                            .toList();
            var candidates = isRackAware && !apart.isEmpty() ? apart : free;
            replicas.add(draw(candidates, weights));
        }
        return replicas;
    }

    private int draw(List<Integer> candidates, Map<Integer, Double> weights) {
        double left = random.nextDouble(candidates.stream().mapToDouble(weights::get).sum());
        for (int id : candidates) {
            left -= requireNonNull(weights.get(id));
            if (left < 0) {
                return id;
            }
        }
        return candidates.getLast();
    }

    /// Returns a log-normal factor with a median of 1.
    double logNormal(double sigma) {
        return Math.exp(random.nextGaussian(0, sigma));
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
