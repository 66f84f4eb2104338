package dev.odradek.balance.simulation;

import static dev.odradek.balance.InventedCluster.MINUTE_MS;
import static dev.odradek.balance.simulation.PlannerInvariant.BALANCER_RESTS;

import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Partition;
import dev.odradek.balance.Move;
import dev.odradek.balance.Plan;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.balance.planner.Planner;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.wire.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// One seeded run of the planner against an invented cluster, with a plan every minute.
///
/// For two hours, [ClusterEvents] happen and the figures may be flawed. Then the load stays steady
/// and the figures are exact, until nothing has moved for longer than any timer of the planner.
/// Throughout, copies complete in random order. [MoveChecks] and [RestChecks] have the invariants.
final class PlannerSchedule {
    private static final long EVENTS_MS = 120 * MINUTE_MS;
    private static final long QUIET_MS = 150 * MINUTE_MS;
    private static final long IDLE_STEP_MS = 10 * MINUTE_MS;

    /// Healing, and evening out after it, move a partition a few times, but not this often.
    private static final int STEADY_MOVES_PER_PARTITION_MAX = 12;

    private final RandomGenerator random;
    private final InventedCluster cluster;
    private final ClusterFacts facts;
    private final LoadReports reports;
    private final MoveChecks checks;
    private final ClusterEvents events;

    /// Every hundredth seed has a large cluster.
    PlannerSchedule(long seed) {
        random = new SplittableRandom(seed);
        var dice = new RandomClusters(random);
        int brokers = seed % 100 == 0 ? random.nextInt(30, 101) : random.nextInt(4, 13);
        cluster = dice.irregular(brokers, brokers * random.nextInt(8, 25));
        cluster.mode = dice.chance(0.25) ? BalancerMode.HEAL : BalancerMode.BALANCE;
        cluster.deadMs = random.nextInt(5, 31) * MINUTE_MS;
        cluster.diskPercent = dice.pick(List.of(70, 80, 80, 90));
        if (dice.chance(0.3)) {
            cluster.isExcluded = topic -> topic.endsWith("1");
        }
        facts = new ClusterFacts(cluster);
        reports = new LoadReports(cluster, random, dice.pick(List.of(LoadReports.Flaw.values())));
        checks = new MoveChecks(cluster, facts, reports);
        events = new ClusterEvents(cluster, facts, reports, checks, random);
    }

    /// @throws ViolationException at the first invariant that does not hold
    void run() {
        double eventsPerMinute = random.nextDouble(0.03, 0.25);
        while (cluster.nowMs < EVENTS_MS) {
            events.happen(eventsPerMinute);
            planAndStart();
            advance(MINUTE_MS);
        }
        reports.becomeExact();
        new RestChecks(cluster, facts, comeToRest().obstacles()).check();
    }

    /// Returns the last plan.
    private Plan comeToRest() {
        var moves = new HashMap<PartitionId, Integer>();
        long activeMs = cluster.nowMs;
        while (true) {
            Plan plan = planAndStart();
            for (Move move : plan.ready()) {
                BALANCER_RESTS.check(
                        moves.merge(move.partition(), 1, Integer::sum)
                                <= STEADY_MOVES_PER_PARTITION_MAX,
                        "a partition keeps moving: %s",
                        move);
            }
            if (cluster.nowMs - activeMs >= QUIET_MS && plan.ready().isEmpty()) {
                return plan;
            }
            boolean isIdle = plan.ready().isEmpty() && cluster.nowMs - activeMs > IDLE_STEP_MS;
            if (advance(isIdle ? IDLE_STEP_MS : MINUTE_MS) || !plan.ready().isEmpty()) {
                activeMs = cluster.nowMs;
            }
        }
    }

    private Plan planAndStart() {
        Plan plan = Planner.plan(cluster.input(reports.receive()));
        cluster.memory = plan.memory();
        checks.checkPlan(plan);
        for (Move move : plan.ready()) {
            checks.check(move, () -> start(move));
        }
        return plan;
    }

    private void start(Move move) {
        if (move.change() instanceof Move.Directory(int brokerId, var from, var to)) {
            cluster.directoryMoves.add(
                    new RunningDirectoryMove(move.partition(), brokerId, from, to, true, -1));
            cluster.memory = cluster.memory.started(List.of(move), cluster.nowMs);
        } else {
            cluster.start(List.of(move));
        }
    }

    /// Lets time pass, in which each pending copy may complete.
    ///
    /// @return whether any copy was able to make progress
    private boolean advance(long durationMs) {
        cluster.nowMs += durationMs;
        events.restartBrokers();
        boolean isCopying = !cluster.directoryMoves.isEmpty();
        for (var move : List.copyOf(cluster.directoryMoves)) {
            if (random.nextBoolean()) {
                completeDirectoryMove(move);
            }
        }
        for (Partition partition : cluster.partitions()) {
            var behind = ClusterFacts.minus(ClusterFacts.target(partition), partition.isr);
            if (partition.isReassigning()
                    ? canCopy(partition, partition.adding)
                    : !behind.isEmpty() && canCopy(partition, behind)) {
                isCopying = true;
                if (random.nextBoolean()) {
                    completeCopy(partition);
                }
            }
        }
        return isCopying;
    }

    private boolean canCopy(Partition partition, List<Integer> targets) {
        return partition.leader >= 0
                && ClusterFacts.minus(targets, partition.removing).stream()
                        .noneMatch(id -> facts.isFenced(id) || facts.isLost(partition, id));
    }

    private void completeCopy(Partition partition) {
        if (!partition.isReassigning()) {
            partition.isr = partition.replicas;
        }
        cluster.complete(partition);
    }

    private void completeDirectoryMove(RunningDirectoryMove move) {
        cluster.directoryMoves.remove(move);
        Partition partition =
                cluster.partitions().stream()
                        .filter(it -> it.id.equals(move.partition()))
                        .findAny()
                        .orElseThrow();
        int brokerId = move.brokerId();
        if (partition.replicas.contains(brokerId)
                && !facts.isFenced(brokerId)
                && !facts.isLost(partition, brokerId)
                && !facts.directory(brokerId, move.to()).isFailed) {
            partition.directories.put(brokerId, move.to());
            partition.epoch++;
            cluster.offset++;
        }
    }
}
