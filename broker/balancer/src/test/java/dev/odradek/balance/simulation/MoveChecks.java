package dev.odradek.balance.simulation;

import static dev.odradek.balance.InventedCluster.MINUTE_MS;
import static dev.odradek.balance.simulation.ClusterFacts.minus;
import static dev.odradek.balance.simulation.ClusterFacts.target;
import static dev.odradek.balance.simulation.PlannerInvariant.MOVES_ARE_PACED;
import static dev.odradek.balance.simulation.PlannerInvariant.MOVES_FIT_DISKS;
import static dev.odradek.balance.simulation.PlannerInvariant.MOVES_KEEP_COPIES;
import static dev.odradek.balance.simulation.PlannerInvariant.MOVES_KEEP_RACKS;
import static dev.odradek.balance.simulation.PlannerInvariant.NO_EARLY_REBUILD;
import static dev.odradek.balance.simulation.PlannerInvariant.OPERATOR_WINS;
import static dev.odradek.balance.simulation.PlannerInvariant.TARGETS_ARE_HEALTHY;

import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Directory;
import dev.odradek.balance.InventedCluster.Partition;
import dev.odradek.balance.Move;
import dev.odradek.balance.Plan;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.sim.Exemption;
import dev.odradek.wire.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Checks each move against the true state of the cluster, just before and after it starts.
final class MoveChecks {
    private static final int MOVES_PER_BROKER_MAX = 4;
    private static final long HOUR_MS = 60 * MINUTE_MS;

    private final InventedCluster cluster;
    private final ClusterFacts facts;
    private final LoadReports reports;
    private final Map<PartitionId, Long> evenedMs = new HashMap<>();

    MoveChecks(InventedCluster cluster, ClusterFacts facts, LoadReports reports) {
        this.cluster = cluster;
        this.facts = facts;
        this.reports = reports;
    }

    /// A new controller does not know when a partition last moved.
    void onControllerChange() {
        evenedMs.clear();
    }

    void checkPlan(Plan plan) {
        var partitions = new HashSet<PartitionId>();
        for (Move move : Stream.concat(plan.ready().stream(), plan.later().stream()).toList()) {
            MOVES_KEEP_COPIES.check(
                    partitions.add(move.partition()), "a second move of a partition: %s", move);
        }
    }

    /// Checks `move`, and runs `start` in the course of it.
    void check(Move move, Runnable start) {
        Partition partition = cluster.partition(move.topic(), move.partition().partition());
        MOVES_KEEP_COPIES.check(move.partitionEpoch() == partition.epoch, "wrong epoch: %s", move);
        checkSettings(move);
        if (move.goal().compareTo(Goal.LEADERS) >= 0) {
            checkEvening(move);
        }
        switch (move.change()) {
            case Move.Replicas(var _, var to, var _) -> {
                boolean isRedirection = partition.isReassigning();
                var added = minus(to, partition.replicas);
                var removed = minus(target(partition), to);
                checkOperatorWins(move, partition);
                checkCopies(move, partition, to, added);
                checkRacks(move, partition, to, minus(partition.replicas, to));
                removed.forEach(id -> checkRebuild(move, partition, id));
                added.forEach(id -> TARGETS_ARE_HEALTHY.check(facts.isHealthy(id), "%s", move));
                checkUnpaced(move, partition, added);
                start.run();
                added.forEach(id ->
                        checkDirectory(move, partition, id, facts.directoryOf(partition, id)));
                added.forEach(id -> checkCount(move, id));
                if (!isRedirection) {
                    removed.forEach(id -> checkCount(move, id));
                }
            }
            case Move.Directory(int brokerId, var from, var to) -> {
                Directory directory = facts.directory(brokerId, to);
                MOVES_KEEP_COPIES.check(
                        from.equals(partition.directories.get(brokerId)), "wrong source: %s", move);
                TARGETS_ARE_HEALTHY.check(
                        !facts.isFenced(brokerId) && !cluster.broker(brokerId).isKafka, "%s", move);
                start.run();
                checkDirectory(move, partition, brokerId, directory);
                checkCount(move, brokerId);
            }
        }
    }

    private void checkSettings(Move move) {
        OPERATOR_WINS.check(
                cluster.mode != BalancerMode.HEAL || move.goal().compareTo(Goal.RACKS) <= 0,
                "not a move that heals: %s",
                move);
        OPERATOR_WINS.check(
                !cluster.isExcluded.test(move.topic()) || move.goal().compareTo(Goal.DRAIN) <= 0,
                "the topic is excluded: %s",
                move);
    }

    private void checkEvening(Move move) {
        Long lastMs = evenedMs.put(move.partition(), cluster.nowMs);
        MOVES_ARE_PACED.check(
                lastMs == null || cluster.nowMs - lastMs >= HOUR_MS,
                "moved twice within an hour: %s",
                move);
        for (int id : facts.stoppedMs.keySet()) {
            MOVES_ARE_PACED.check(
                    facts.isDead(id) || facts.isDrained(id) || cluster.replicaCount(id) == 0,
                    "broker %d is briefly away: %s",
                    id,
                    move);
        }
    }

    private void checkOperatorWins(Move move, Partition partition) {
        OPERATOR_WINS.check(
                !partition.isReassigning()
                        || target(partition).stream().anyMatch(id -> isUnfitTarget(partition, id)),
                "changes the reassignment to %s: %s",
                target(partition),
                move);
    }

    private boolean isUnfitTarget(Partition partition, int brokerId) {
        return facts.isDead(brokerId)
                || facts.isDrained(brokerId)
                || facts.isLost(partition, brokerId)
                || (partition.adding.contains(brokerId)
                        && (Exemption.SIZES_NOT_REPORTED.appliesIf(
                                        !reports.reveal(brokerId, partition))
                                || facts.committedPercent(facts.directoryOf(partition, brokerId))
                                        > cluster.diskPercent));
    }

    private void checkCopies(
            Move move, Partition partition, List<Integer> to, List<Integer> added) {
        int factor = target(partition).size();
        MOVES_KEEP_COPIES.check(
                to.size() == factor && Set.copyOf(to).size() == factor,
                "changes the replication factor: %s",
                move);
        long inSyncBefore = target(partition).stream().filter(partition.isr::contains).count();
        long inSyncAfter = to.stream().filter(partition.isr::contains).count() + added.size();
        MOVES_KEEP_COPIES.check(
                inSyncAfter >= inSyncBefore, "shrinks the ISR %s: %s", partition.isr, move);
        if (added.isEmpty() && !partition.isReassigning()) {
            MOVES_KEEP_COPIES.check(
                    partition.isr.contains(to.getFirst()),
                    "prefers a leader outside the ISR %s: %s",
                    partition.isr,
                    move);
            TARGETS_ARE_HEALTHY.check(
                    !facts.isDrained(to.getFirst()) && !cluster.broker(to.getFirst()).isSlow,
                    "prefers an unfit leader: %s",
                    move);
        }
    }

    private void checkRacks(
            Move move, Partition partition, List<Integer> to, List<Integer> removed) {
        long vacatedRacks =
                facts.racks(
                        removed.stream()
                                .filter(id ->
                                        Exemption.WHOLE_RACK_VACATED.appliesIf(
                                                facts.rackOf(id).stream()
                                                        .allMatch(it ->
                                                                facts.isDrained(it)
                                                                        || facts.isDead(it)))));
        // A running reassignment may be redirected or abandoned, whichever racks it would have
        // gained or lost.
        long racksBefore =
                Math.min(
                        facts.liveRacks(partition, target(partition)),
                        facts.liveRacks(partition, minus(partition.replicas, partition.adding)));
        MOVES_KEEP_RACKS.check(
                facts.liveRacks(partition, to) + vacatedRacks >= racksBefore, "%s", move);
    }

    private void checkRebuild(Move move, Partition partition, int source) {
        if (facts.isFenced(source)
                && !facts.isDrained(source)
                && !facts.isLost(partition, source)) {
            NO_EARLY_REBUILD.check(facts.isDead(source), "broker %d may return: %s", source, move);
            NO_EARLY_REBUILD.check(
                    !facts.isMassFailure(id ->
                            facts.isDead(id)
                                    && !facts.isDrained(id)
                                    && cluster.replicaCount(id) > 0),
                    "brokers %s are gone: %s",
                    facts.stoppedMs.keySet(),
                    move);
        }
    }

    private void checkUnpaced(Move move, Partition partition, List<Integer> added) {
        if (isUnpaced(partition, added)) {
            MOVES_ARE_PACED.check(
                    move.goal().compareTo(Goal.DRAIN) <= 0,
                    "a copy between Kafka brokers: %s",
                    move);
        }
    }

    private boolean isUnpaced(Partition partition, List<Integer> added) {
        return partition.leader >= 0
                && cluster.broker(partition.leader).isKafka
                && added.stream().anyMatch(id -> cluster.broker(id).isKafka);
    }

    private void checkDirectory(Move move, Partition partition, int brokerId, Directory directory) {
        TARGETS_ARE_HEALTHY.check(!directory.isFailed && !directory.isCordoned, "%s", move);
        if (partition.sizeBytes > 0
                && !Exemption.SIZES_NOT_REPORTED.appliesIf(
                        !reports.reveal(brokerId, partition)
                                || !reports.revealArrivals(brokerId))) {
            double percent = facts.committedPercent(directory);
            MOVES_FIT_DISKS.check(
                    percent <= cluster.diskPercent + 1e-6,
                    "fills %s of broker %d to %.1f %%: %s",
                    directory.path,
                    brokerId,
                    percent,
                    move);
        }
    }

    /// Whether a reassignment only waits for fenced brokers.
    private boolean isStalled(Partition partition) {
        return partition.adding.stream().anyMatch(facts::isFenced)
                && minus(partition.adding, partition.isr).stream().allMatch(facts::isFenced);
    }

    private void checkCount(Move move, int brokerId) {
        long reassignments =
                cluster.partitions().stream()
                        .filter(it ->
                                it.adding.contains(brokerId) != it.removing.contains(brokerId))
                        .filter(it ->
                                !Exemption.MOVES_OF_FENCED_BROKER.appliesIf(
                                        move.goal() == Goal.REBUILD && isStalled(it)))
                        .count();
        long directoryMoves =
                cluster.directoryMoves.stream().filter(it -> it.brokerId() == brokerId).count();
        MOVES_ARE_PACED.check(
                Exemption.MOVES_OF_FENCED_BROKER.appliesIf(facts.isFenced(brokerId))
                        || reassignments + directoryMoves <= MOVES_PER_BROKER_MAX,
                "broker %d has %d moves: %s",
                brokerId,
                reassignments + directoryMoves,
                move);
    }
}
