package dev.odradek.broker.simulation;

import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.invariant.FailedAssertions;
import dev.odradek.broker.simulation.invariant.ReplicaContents;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.workload.recovery.RecoveryWorkload;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.ViolationException;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The simulation of one seed. A cluster runs the workloads of a [Scenario] under faults, and is
/// then healed. It must finish all work within a time limit, and keep the invariants of all
/// workloads.
public final class ClusterRun {
    static final int MAX_BROKERS = 5;

    private static final long CHECK_MS = 250;

    private final Scenario scenario;
    private final SimCluster cluster;
    private final List<Workload> workloads = new ArrayList<>();

    public ClusterRun(Preset preset, long seed, int maxBrokers) {
        scenario = scenarioOf(preset, seed, maxBrokers);
        var random = new SplittableRandom(seed);
        ClusterSetup setup = scenario.newSetup(random.split());
        List<Workload.Factory> factories = Workloads.plan(scenario, setup, random.split());
        cluster = new SimCluster(setup, random.split());
        if (Boolean.getBoolean("trace")) {
            cluster.trace(System.out::println);
            cluster.note(
                    scenario
                            + " with "
                            + setup.settings
                            + " and topics with "
                            + setup.topicConfigs);
        }
        cluster.timeline.afterEachStep(cluster.ledger::inspect);
        var topics = new Topics(cluster, scenario);
        workloads.add(topics);
        workloads.add(new RecoveryWorkload(cluster, topics, scenario));
        factories.forEach(factory -> workloads.add(factory.create(cluster, topics)));
    }

    public static Scenario scenarioOf(Preset preset, long seed, int maxBrokers) {
        return Scenario.draw(preset, maxBrokers, new SplittableRandom(~seed));
    }

    /// Returns the setup of a seed, without creating its cluster.
    public static ClusterSetup setupOf(Scenario scenario, long seed) {
        var random = new SplittableRandom(seed);
        ClusterSetup setup = scenario.newSetup(random.split());
        Workloads.plan(scenario, setup, random.split());
        return setup;
    }

    /// Runs a seed for a test, whose failure names the command that repeats it.
    static ClusterRun completed(Preset preset, long seed) {
        var run = new ClusterRun(preset, seed, MAX_BROKERS);
        try {
            run.run();
        } catch (RuntimeException e) {
            throw new AssertionError(preset.command(seed, MAX_BROKERS), e);
        }
        return run;
    }

    /// @throws ViolationException if an invariant does not hold
    public void run() {
        try (cluster;
                var assertions = new FailedAssertions()) {
            cluster.start();
            workloads.forEach(Workload::prepare);
            runWithFaults();
            recover();
            workloads.forEach(Workload::check);
            new ReplicaContents(cluster.durability).check(cluster.state.nodes());
            workloads.forEach(Workload::checkShutdown);
            // Last, so that a bug is reported by its effect on clients if it has one.
            assertions.check();
        } finally {
            // Netty's allocators keep memory for each thread until it ends. This thread stands in
            // for those of all nodes, and a long sweep would run out of direct memory.
            FastThreadLocal.removeAll();
        }
    }

    private void runWithFaults() {
        workloads.forEach(Workload::begin);
        cluster.faults.begin();
        cluster.timeline.runFor(cluster.setup.faultsMs);
        workloads.forEach(Workload::end);
        cluster.heal();
    }

    private void recover() {
        workloads.forEach(Workload::settle);
        workloads.forEach(Workload::finish);
        try {
            cluster.timeline.awaitPassing(
                    CHECK_MS,
                    () -> workloads.stream().mapToLong(Workload::progressMs).max().orElse(0),
                    () -> {
                        cluster.fleet.checkRecovered();
                        workloads.forEach(Workload::checkRecovered);
                    });
        } catch (ViolationException e) {
            if (cluster.timeline.hasTimedOut()) {
                workloads.forEach(Workload::explainTimeout);
            }
            throw e;
        }
    }

    Scenario scenario() {
        return scenario;
    }

    /// Returns the faults of this run.
    List<FaultKind> faults() {
        return List.copyOf(cluster.faults.injected());
    }

    EventCounts events() {
        return cluster.events;
    }

    long traceHash() {
        return cluster.traceHash();
    }
}
