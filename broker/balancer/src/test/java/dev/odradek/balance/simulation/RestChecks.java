package dev.odradek.balance.simulation;

import static dev.odradek.balance.simulation.ClusterFacts.minus;
import static dev.odradek.balance.simulation.ClusterFacts.target;
import static dev.odradek.balance.simulation.PlannerInvariant.HEALED_OR_EXPLAINED;

import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Directory;
import dev.odradek.balance.InventedCluster.Partition;
import dev.odradek.balance.Obstacle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks a cluster in which nothing moves any more. Each remaining breach needs an obstacle, and
/// no obstacle excuses a breach that one obviously safe move would end.
final class RestChecks {
    /// The percentage points below the bound up to which a copy obviously fits.
    private static final int MARGIN_PERCENT = 10;

    private final InventedCluster cluster;
    private final ClusterFacts facts;
    private final List<Obstacle> obstacles;
    private final Map<Directory, Double> usedPercent = new HashMap<>();

    RestChecks(InventedCluster cluster, ClusterFacts facts, List<Obstacle> obstacles) {
        this.cluster = cluster;
        this.facts = facts;
        this.obstacles = obstacles;
    }

    void check() {
        boolean mayRebuild = !facts.isMassFailure(facts::isFenced);
        boolean mayDrain = isDrainPossible();
        long racks = facts.racks(cluster.brokers.keySet().stream().filter(facts::isHealthy));
        for (Partition partition : cluster.partitions()) {
            List<Integer> replicas = target(partition);
            boolean isIntact = leaving(partition).isEmpty();
            boolean mayMove = isIntact && !cluster.isExcluded.test(partition.topic);
            long spread = facts.racks(replicas.stream());
            for (int id : replicas) {
                if (isBroken(partition, id) || facts.isDrained(id)) {
                    var goals =
                            facts.isDrained(id)
                                    ? List.of(Goal.DRAIN, Goal.REBUILD)
                                    : List.of(Goal.REBUILD);
                    boolean mayLeave = isBroken(partition, id) ? mayRebuild : mayDrain;
                    checkBreach(
                            goals,
                            partition,
                            id,
                            mayLeave && canMove(partition, id, spread, partition.sizeBytes));
                } else if (isOverBound(partition, id)) {
                    checkBreach(
                            List.of(Goal.DISKS),
                            partition,
                            id,
                            mayMove && canMove(partition, id, spread, partition.sizeBytes));
                } else if (mayMove && spread < Math.min(racks, replicas.size())) {
                    checkBreach(
                            List.of(Goal.RACKS),
                            partition,
                            id,
                            canMove(partition, id, spread + 1, partition.sizeBytes));
                }
            }
        }
    }

    /// A drain is all or nothing. It is obviously possible if each replica has a target with room
    /// for all of them.
    private boolean isDrainPossible() {
        long bytes =
                cluster.partitions().stream()
                        .mapToLong(it -> it.sizeBytes * leaving(it).size())
                        .sum();
        return cluster.partitions().stream()
                .filter(it -> !leaving(it).isEmpty())
                .allMatch(it ->
                        leaving(it).size() == 1
                                && canMove(
                                        it,
                                        leaving(it).getFirst(),
                                        facts.racks(it.replicas.stream()),
                                        bytes));
    }

    private List<Integer> leaving(Partition partition) {
        return partition.replicas.stream()
                .filter(id -> facts.isDrained(id) || isBroken(partition, id))
                .toList();
    }

    private boolean isBroken(Partition partition, int brokerId) {
        return facts.isDead(brokerId) || facts.isLost(partition, brokerId);
    }

    private boolean isOverBound(Partition partition, int brokerId) {
        return partition.sizeBytes > 0
                && usedPercent(facts.directoryOf(partition, brokerId)) > cluster.diskPercent;
    }

    private void checkBreach(List<Goal> goals, Partition partition, int brokerId, boolean canHeal) {
        String replica =
                "the replica of %s-%d %s on broker %d"
                        .formatted(
                                partition.topic,
                                partition.id.partition(),
                                partition.replicas,
                                brokerId);
        HEALED_OR_EXPLAINED.check(
                !canHeal,
                "%s breaches %s, but could move. Obstacles: %s",
                replica,
                goals.getFirst(),
                obstacles);
        HEALED_OR_EXPLAINED.check(
                obstacles.stream().anyMatch(obstacle -> goals.contains(obstacle.goal())),
                "%s breaches %s, without an explanation. Obstacles: %s",
                replica,
                goals.getFirst(),
                obstacles);
    }

    /// Whether a replica can move to a broker with room for `bytes`, such that the partition is in
    /// `racksMin` racks.
    private boolean canMove(Partition partition, int source, long racksMin, long bytes) {
        if (partition.leader < 0 || partition.isReassigning()) {
            return false;
        }
        var others = minus(partition.replicas, List.of(source));
        return cluster.brokers.values().stream()
                .filter(broker ->
                        facts.isHealthy(broker.id)
                                && !broker.isKafka
                                && !partition.replicas.contains(broker.id))
                .filter(broker ->
                        facts.racks(Stream.concat(others.stream(), Stream.of(broker.id)))
                                >= racksMin)
                .anyMatch(broker ->
                        ClusterFacts.openDirectories(broker).stream()
                                .allMatch(directory -> fits(bytes, directory)));
    }

    private boolean fits(long bytes, Directory directory) {
        return usedPercent(directory) + 100.0 * bytes / directory.capacityBytes
                <= cluster.diskPercent - MARGIN_PERCENT;
    }

    private double usedPercent(Directory directory) {
        return usedPercent.computeIfAbsent(directory, facts::committedPercent);
    }
}
