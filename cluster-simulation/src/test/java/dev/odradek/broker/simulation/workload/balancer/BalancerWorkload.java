package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.sim.ViolationException;
import java.util.Map;
import java.util.SplittableRandom;

/// Turns the balancer on in an unbalanced cluster with racks and finite disks. It runs with
/// [FleetFaults] while a [BalancerOperator] interferes. The lost machines and directories stay
/// lost, and the rest must reach the state of [HealedBalance].
public final class BalancerWorkload implements Workload {
    private static final int BATCHES_MAX = 12;
    private static final long SAMPLE_MS = 250;
    private static final long CHECK_MS = 1_000;
    private static final long PROGRESS_TIMEOUT_MS = 260_000;
    private static final long LONG_RUN_MS = 330_000;
    private static final long REBUILD_WAIT_MS = 45_000;
    // After a move, the planner may wait three minutes for the old replica's deletion before it
    // makes the next one. For this long after recovery, each move therefore restarts the timeout.
    private static final long LATE_MOVES_MS = 2 * PROGRESS_TIMEOUT_MS;

    private final SimCluster cluster;
    private final Topics topics;
    private final BalancerPlan plan;
    private final BalancerOperator operator;
    private final BalancerLedger ledger;
    private final FleetFaults faults;

    public static Factory plan(Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        var plan = BalancerPlan.draw(scenario, setup, random);
        setup.timeoutMs = Math.max(setup.timeoutMs, PROGRESS_TIMEOUT_MS);
        // A batch must fit into the small segments of a tiered topic.
        int batchRecords = scenario.has(Trait.TIERING) ? 12 : 64;
        return (cluster, topics) -> {
            topics.onPartition(partition -> {
                for (int more = Math.min(random.nextInt(BATCHES_MAX), random.nextInt(BATCHES_MAX));
                        more >= 0;
                        more--) {
                    topics.write(partition, batchRecords);
                }
            });
            return new BalancerWorkload(cluster, topics, plan);
        };
    }

    private BalancerWorkload(SimCluster cluster, Topics topics, BalancerPlan plan) {
        this.cluster = cluster;
        this.topics = topics;
        this.plan = plan;
        this.operator =
                new BalancerOperator(
                        plan, cluster.state, topics, cluster.operator, cluster.newRandom());
        this.ledger =
                new BalancerLedger(
                        plan,
                        cluster.fleet,
                        topics.admin.requested,
                        cluster.clock,
                        cluster.events,
                        cluster.timeline::fail);
        this.faults =
                new FleetFaults(
                        plan,
                        cluster.fleet,
                        cluster.network,
                        cluster.operator,
                        cluster.events,
                        cluster.newRandom());
        cluster.note(plan.toString());
        faults.notes(cluster::note);
        ledger.notes(cluster::note);
        cluster.fleet.directories().forEach(Fleet.Directory::volume);
        cluster.timeline.afterEachStep(ledger::inspect);
    }

    @Override
    public void prepare() {
        topics.awaitReady();
        faults.limitDisks();
        sample();
    }

    private void sample() {
        ledger.sample();
        faults.enlargeFullDisks();
        cluster.operator.schedule(SAMPLE_MS, this::sample);
    }

    @Override
    public void begin() {
        operator.begin();
        faults.begin();
    }

    @Override
    public void end() {
        ledger.onFaultsEnded();
        operator.end();
        faults.end();
        // Workloads that settle earlier may need to write. And new replicas of tiered topics wait
        // for the remote log metadata, which may have no room to be rebuilt.
        cluster.operator.schedule(REBUILD_WAIT_MS, this::lowerMinIsr);
    }

    @Override
    public void settle() {
        Timeline timeline = cluster.timeline;
        timeline.awaitPassing(
                CHECK_MS,
                () ->
                        ViolationException.check(
                                operator.confirmSettings()
                                        && cluster.fleet.recoverDirectories()
                                        && cluster.state.isServing(),
                                Timeline.PROGRESS,
                                "the healed cluster does not start or accept settings"));
        if (plan.isLong()) {
            timeline.runFor(LONG_RUN_MS);
        }
        long limitMs = cluster.clock.monotonicMs() + LATE_MOVES_MS;
        timeline.awaitPassing(
                CHECK_MS,
                () -> Math.min(ledger.lastMoveMs(), limitMs),
                () ->
                        new HealedBalance(cluster.fleet, ledger, topics.admin.requested)
                                .check(cluster.events));
    }

    @Override
    public void finish() {
        lowerMinIsr();
    }

    /// Lets the partitions that have lost replicas for good accept records again.
    private void lowerMinIsr() {
        Replicas.of(cluster.state.image())
                .forEach((name, partition) -> {
                    if (partition.isr().size() < plan.cluster().replicas()
                            && partition.replicas().stream()
                                    .anyMatch(id -> cluster.fleet.isLost(partition, id))) {
                        topics.admin.alter(name.topic(), Map.of("min.insync.replicas", "1"));
                    }
                });
        cluster.operator.schedule(10 * CHECK_MS, this::lowerMinIsr);
    }
}
