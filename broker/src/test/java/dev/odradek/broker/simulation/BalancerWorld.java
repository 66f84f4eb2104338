package dev.odradek.broker.simulation;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.sim.FaultSwarm;
import dev.odradek.sim.LinkQuality;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// A small, unbalanced cluster with racks and finite disks whose balancer is on, determined by a
/// seed. It runs with the faults of [FaultSwarm] and [FleetFaults] while a [BalancerOperator]
/// interferes. It is then healed, except for the lost machines and directories, after which it must
/// reach the state of [HealedBalance] and still have all records.
final class BalancerWorld implements SimulatedRun {
    private static final long SAMPLE_MS = 250;
    private static final long CHECK_MS = 1_000;
    private static final long PROGRESS_TIMEOUT_MS = 260_000;
    private static final long LONG_RUN_MS = 330_000;
    // After a move, the planner may wait three minutes for the old replica's deletion before it
    // makes the next one. For this long after recovery, each move therefore restarts the timeout.
    private static final long LATE_MOVES_MS = 2 * PROGRESS_TIMEOUT_MS;

    private final SplittableRandom random;
    private final SimClock clock = new SimClock();
    private final SimTasks tasks;
    private final SimNetwork network;
    private final BalancerPlan plan;
    private final TaskQueue queue;
    private final BalancerEvents events = new BalancerEvents();
    private final Fleet fleet;
    private final ClusterState cluster;
    private final ReplicationLedger replication;
    private final BalancerWorkload workload;
    private final BalancerOperator operator;
    private final BalancerLedger ledger;
    private final FaultSwarm swarm;
    private final FleetFaults faults;
    private final Timeline timeline;

    BalancerWorld(long seed) {
        this.random = new SplittableRandom(seed);
        this.tasks = new SimTasks(clock, random.split());
        this.network = new SimNetwork(tasks, random.split());
        this.plan = BalancerPlan.draw(random.split());
        this.queue = tasks.queue("operator", Integer.MAX_VALUE);
        this.timeline = new Timeline(tasks, clock, queue, PROGRESS_TIMEOUT_MS, this::inspect);
        this.fleet =
                new Fleet(
                        plan,
                        IntStream.rangeClosed(1, plan.cluster().nodes())
                                .mapToObj(this::newNode)
                                .toList());
        this.cluster = fleet.cluster();
        this.replication = new ReplicationLedger(cluster.nodes());
        SimMachine clientMachine = newMachine("client");
        var client =
                new ClusterClient(
                        clientMachine,
                        plan.initialBrokerIds().stream().map(ClusterPlan::brokerAddress).toList(),
                        random.split(),
                        VersionCap.STABLE);
        this.workload = new BalancerWorkload(plan, cluster, client, random.split());
        this.operator =
                new BalancerOperator(plan, cluster, workload, client.loop(), random.split());
        this.ledger = new BalancerLedger(plan, fleet, operator, clock, events, timeline::fail);
        this.faults = new FleetFaults(plan, fleet, network, queue, events, random.split());
        this.swarm =
                new FaultSwarm(
                        tasks,
                        network,
                        fleet.all().stream().map(node -> node.machine).toList(),
                        plan.survivableFaults(),
                        fleet,
                        random.split());
        swarm.clientMachines(List.of(clientMachine));
        if (plan.isCalm()) {
            network.quality(LinkQuality.GOOD);
        }
    }

    /// No fault of this world loses records that are acknowledged but not flushed, so the ledger
    /// may treat all nodes as if they flushed.
    private ClusterNode newNode(int id) {
        return new ClusterNode(
                id,
                newMachine(ClusterPlan.host(id)),
                plan.config(id),
                random.split(),
                queue,
                true,
                timeline::fail);
    }

    private SimMachine newMachine(String name) {
        return new SimMachine(tasks, network, name, random.split(), MetadataOrder.JOURNALLED);
    }

    @Override
    public void trace(Consumer<String> lines) {
        lines.accept(plan.toString());
        Consumer<String> notes =
                line -> lines.accept("---- " + clock.monotonicMs() + " ms: " + line);
        swarm.notes(notes);
        faults.notes(notes);
        workload.admin().notes(notes);
        ledger.notes(notes);
        if (Boolean.getBoolean("frames")) {
            network.trace(lines);
        }
    }

    @Override
    public void run() {
        try {
            start();
            runWithFaults();
            heal();
            readEverything();
        } finally {
            tasks.endBlockedTasks();
        }
    }

    private void start() {
        fleet.begin();
        timeline.await(cluster::isServing, "the brokers start");
        workload.createTopics();
        timeline.await(workload::isReady, "the first records are replicated");
        faults.limitDisks();
        sample();
    }

    private void sample() {
        ledger.sample();
        faults.enlargeFullDisks();
        queue.schedule(SAMPLE_MS, this::sample);
    }

    private void runWithFaults() {
        workload.begin();
        operator.begin();
        faults.begin();
        swarm.begin();
        timeline.runFor(plan.faultsMs());
        ledger.onFaultsEnded();
    }

    private void heal() {
        operator.end();
        faults.end();
        swarm.heal();
        workload.becomeSteady();
        timeline.awaitPassing(
                CHECK_MS,
                () ->
                        ViolationException.check(
                                operator.confirmSettings()
                                        && fleet.recoverDirectories()
                                        && cluster.isServing(),
                                ClusterWorld.PROGRESS,
                                "the healed cluster does not start or accept settings"));
        if (plan.isLong()) {
            timeline.runFor(LONG_RUN_MS);
        }
        long limitMs = clock.monotonicMs() + LATE_MOVES_MS;
        timeline.awaitPassing(
                CHECK_MS,
                () -> Math.min(ledger.lastMoveMs(), limitMs),
                () -> new HealedBalance(fleet, ledger, operator).check(events));
    }

    private void readEverything() {
        workload.end();
        timeline.awaitPassing(
                CHECK_MS,
                () -> {
                    if (cluster.partitions()
                            .anyMatch(each -> each.isr().size() < plan.cluster().minIsr())) {
                        workload.lowerMinIsr();
                    }
                    ViolationException.check(
                            workload.isDone(),
                            ClusterWorld.PROGRESS,
                            "the healed cluster has not finished writing and reading: %s",
                            workload);
                });
        workload.check();
        new ReplicaContents().check(cluster.nodes());
    }

    private void inspect() {
        replication.inspect();
        ledger.inspect();
    }

    BalancerEvents events() {
        return events;
    }

    @Override
    public long traceHash() {
        return (network.traceHash() * 31 + cluster.diskHash()) * 31 + tasks.steps();
    }
}
