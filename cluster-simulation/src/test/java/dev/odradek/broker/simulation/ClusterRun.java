package dev.odradek.broker.simulation;

import dev.odradek.base.check.Moment;
import dev.odradek.broker.simulation.cluster.DrawnSettings;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.cluster.Ingredients;
import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.broker.simulation.cluster.Recipe;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.fault.MomentCounts;
import dev.odradek.broker.simulation.fault.Strikes;
import dev.odradek.broker.simulation.invariant.FailedAssertions;
import dev.odradek.broker.simulation.invariant.ReplicaContents;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.workload.recovery.RecoveryWorkload;
import dev.odradek.broker.simulation.workload.slow.HoldChecks;
import dev.odradek.log.PartitionLog;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.ViolationException;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// The simulation of one seed. A cluster runs the workloads of a [Scenario] under faults, and is
/// then healed. It must finish all work within a time limit, and keep the invariants of all
/// workloads.
public final class ClusterRun {
    private static final long SWAP_MS_MAX = 5_000;
    private static final long CHECK_MS = 250;
    private static final long FLUSH_NANOS_MIN = 50_000;
    private static final long FLUSH_NANOS_MAX = 10_000_000;

    private final Ingredients ingredients;
    private final Scenario scenario;
    private final SimCluster cluster;
    private final Strikes strikes;
    private final List<Workload> workloads = new ArrayList<>();

    public ClusterRun(Preset preset, long seed, int maxBrokers) {
        this(new Recipe(preset, seed, maxBrokers));
    }

    public ClusterRun(Recipe recipe) {
        ingredients = recipe.newIngredients();
        scenario = Scenario.draw(recipe, ingredients);
        var random = new SplittableRandom(recipe.seed());
        ClusterSetup setup = scenario.newSetup(random.split());
        List<Workload.Factory> factories = Workloads.plan(scenario, setup, random.split());
        SplittableRandom ofCluster = random.split();
        SplittableRandom ofSettings = random.split();
        setup.with(
                ingredients.useSettings(
                        scenario.has(Trait.DRAWN_SETTINGS)
                                ? DrawnSettings.draw(scenario, setup, ofSettings)
                                : Map.of()));
        cluster = new SimCluster(setup, ofCluster);
        if (Boolean.getBoolean("trace")) {
            cluster.trace(System.out::println);
            cluster.note(
                    "%s with %s and topics with %s"
                            .formatted(scenario, setup.settings, setup.topicConfigs));
        }
        cluster.timeline.afterEachStep(cluster.ledger::inspect);
        cluster.faults.filter(kind -> ingredients.use(kind.name(), true));
        cluster.faults.speedUp(setup.speedup);
        var topics = new Topics(cluster, scenario);
        strikes = new Strikes(cluster, topics, scenario, ingredients, random.split());
        if (scenario.has(Trait.TIMED_FLUSHES)) {
            drawFlushTimes(random.split());
        }
        if (scenario.has(Trait.ZERO_COPY)) {
            cluster.fleet.all().forEach(ClusterNode::enableZeroCopy);
        }
        workloads.add(topics);
        workloads.add(strikes);
        workloads.add(new HoldChecks(cluster));
        workloads.add(new RecoveryWorkload(cluster, topics, scenario));
        factories.forEach(factory -> workloads.add(factory.create(cluster, topics)));
    }

    /// Gives each device its own speed, from that of a good SSD to that of a hard disk.
    private void drawFlushTimes(SplittableRandom random) {
        double range = (double) FLUSH_NANOS_MAX / FLUSH_NANOS_MIN;
        for (ClusterNode node : cluster.fleet.all()) {
            for (Path directory : node.directories()) {
                long meanNanos = (long) (FLUSH_NANOS_MIN * Math.pow(range, random.nextDouble()));
                node.machine.device(directory).normalFlushNanos(meanNanos);
            }
        }
    }

    /// Returns the setup of a seed, without drawn settings and without creating its cluster.
    public static ClusterSetup setupOf(Scenario scenario, long seed) {
        var random = new SplittableRandom(seed);
        ClusterSetup setup = scenario.newSetup(random.split());
        Workloads.plan(scenario, setup, random.split());
        return setup;
    }

    static ClusterRun completed(Preset preset, long seed) {
        return completed(new Recipe(preset, seed));
    }

    /// Runs a recipe for a test, whose failure names the command that repeats it.
    static ClusterRun completed(Recipe recipe) {
        var run = new ClusterRun(recipe);
        try {
            run.run();
        } catch (RuntimeException e) {
            throw new AssertionError(recipe.command(), e);
        }
        return run;
    }

    /// @throws ViolationException if an invariant does not hold
    public void run() {
        try (cluster;
                var assertions = new FailedAssertions();
                var _ = Moment.observe(strikes::onReached)) {
            cluster.start();
            workloads.forEach(Workload::prepare);
            runWithFaults();
            recover();
            workloads.forEach(Workload::check);
            awaitSwaps();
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

    private void awaitSwaps() {
        cluster.timeline.runUntil(
                () ->
                        cluster.state.nodes().stream()
                                .flatMap(node -> node.partitions().stream())
                                .noneMatch(each -> isSwapping(each.log())),
                SWAP_MS_MAX);
    }

    /// A move between directories pauses the cleaning of its log, and closes it for the swap. A
    /// repaired segment can show that the transaction index of a later one must be replaced too.
    private static boolean isSwapping(PartitionLog log) {
        return log.maintenance().isCleaningPaused()
                || (log.repair().unavailable().isEmpty()
                        && log.repair().committedReadsEnd() < Long.MAX_VALUE);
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

    public Scenario scenario() {
        return scenario;
    }

    /// Returns the faults of this run.
    public List<FaultKind> faults() {
        return List.copyOf(cluster.faults.injected());
    }

    /// See [Ingredients#used].
    public Collection<String> ingredients() {
        return ingredients.used();
    }

    public MomentCounts moments() {
        return strikes.counts();
    }

    public EventCounts events() {
        return cluster.events;
    }

    long traceHash() {
        return cluster.traceHash();
    }
}
