package dev.odradek.broker.simulation.cluster;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.invariant.Durability;
import dev.odradek.broker.simulation.invariant.ReplicationLedger;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.FaultSwarm;
import dev.odradek.sim.LinkQuality;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/// The machines, the network and the virtual time of one simulation. A `ClusterRun` puts random
/// workloads and faults on it, and scripted tests drive it themselves.
public final class SimCluster implements AutoCloseable {
    private static final long TIMESTAMP_DELAY_MS_MAX = 400;
    private static final long POLL_MS = 10;

    public final ClusterSetup setup;
    public final SimClock clock = new SimClock();
    public final SimTasks tasks;
    public final SimNetwork network;

    /// A queue that belongs to no machine.
    public final TaskQueue operator;

    public final Timeline timeline;
    public final Fleet fleet;
    public final ClusterState state;
    public final ReplicationLedger ledger;
    public final Durability durability;
    public final FaultSwarm faults;
    public final EventCounts events = new EventCounts();

    private final SplittableRandom random;
    private final List<SimMachine> clientMachines = new ArrayList<>();
    private final Map<Class<?>, Object> shared = new HashMap<>();
    private Consumer<String> lines = _ -> {};
    private boolean isHealed;

    public SimCluster(ClusterSetup setup, SplittableRandom random) {
        this.setup = setup;
        this.random = random;
        this.tasks = new SimTasks(clock, random.split());
        this.network = new SimNetwork(tasks, random.split());
        this.operator = tasks.queue("operator", Integer.MAX_VALUE);
        this.timeline = new Timeline(tasks, clock, operator, setup.timeoutMs);
        this.fleet =
                new Fleet(
                        setup.layout,
                        IntStream.rangeClosed(1, setup.layout.nodes())
                                .mapToObj(this::newNode)
                                .toList());
        this.state = fleet.cluster();
        this.ledger = new ReplicationLedger(state.nodes());
        this.durability = ledger.durability();
        this.faults =
                new FaultSwarm(
                        tasks,
                        network,
                        fleet.all().stream().map(node -> node.machine).toList(),
                        setup.faults,
                        fleet,
                        random.split());
        faults.notes(this::note);
        if (setup.faults.isEmpty()) {
            network.quality(LinkQuality.GOOD);
        }
    }

    /// Returns a cluster whose nodes are serving.
    public static SimCluster started(ClusterSetup setup, long seed) {
        var cluster = new SimCluster(setup, new SplittableRandom(seed));
        cluster.start();
        cluster.timeline.await(cluster.state::isServing, "the nodes start");
        return cluster;
    }

    private ClusterNode newNode(int id) {
        var machine =
                new SimMachine(
                        tasks, network, ClusterPlan.host(id), random.split(), setup.metadataOrder);
        return new ClusterNode(
                id, machine, setup.config(id), random.split(), operator, timeline::fail);
    }

    /// Formats all nodes, and starts those that are not spares.
    public void start() {
        List<VersionedRecord> records = setup.bootstrapRecords();
        fleet.all().forEach(node -> node.format(records));
        fleet.all().subList(0, setup.layout.nodes() - setup.spares).forEach(fleet::join);
    }

    public ClusterNode node(int id) {
        return fleet.node(id);
    }

    /// Returns the one instance of a type that the workloads share, and creates it on first use.
    public <T> T shared(Class<T> type, Function<SimCluster, T> factory) {
        return type.cast(shared.computeIfAbsent(type, _ -> factory.apply(this)));
    }

    /// Returns an independent sequence of random numbers.
    public SplittableRandom newRandom() {
        return random.split();
    }

    public ClusterClient newClient() {
        return newClient(VersionCap.STABLE);
    }

    /// Returns a stopped machine that only the faults of the network affect.
    public SimMachine newClientMachine() {
        var machine =
                new SimMachine(
                        tasks,
                        network,
                        "client" + clientMachines.size(),
                        random.split(),
                        MetadataOrder.JOURNALLED);
        clientMachines.add(machine);
        faults.clientMachines(clientMachines);
        return machine;
    }

    /// Returns a client on a machine of its own. Its timestamps are slightly out of order.
    public ClusterClient newClient(VersionCap cap) {
        var client =
                new ClusterClient(
                        newClientMachine(),
                        setup.initialBrokerIds().stream().map(ClusterPlan::brokerAddress).toList(),
                        random.split(),
                        cap);
        SplittableRandom delays = random.split();
        client.timestamps(() -> clock.wallMs() - delays.nextLong(TIMESTAMP_DELAY_MS_MAX));
        return client;
    }

    /// @param onPartition called for each partition that the operator has created
    public ClusterAdmin newAdmin(Consumer<TopicPartition> onPartition) {
        var admin =
                new ClusterAdmin(
                        newClient(),
                        setup.layout,
                        random.split(),
                        ledger.durability(),
                        onPartition);
        admin.notes(this::note);
        return admin;
    }

    /// Runs a step after a delay, unless the cluster has been healed by then.
    public void scheduleUnlessHealed(long delayMs, Runnable step) {
        operator.schedule(
                delayMs,
                () -> {
                    if (!isHealed) {
                        step.run();
                    }
                });
    }

    /// Runs a step once a condition holds or `withinMs` have passed, unless the cluster has been
    /// healed by then.
    public void whenOrAfter(BooleanSupplier condition, long pollMs, long withinMs, Runnable step) {
        if (withinMs <= 0 || condition.getAsBoolean()) {
            step.run();
        } else {
            scheduleUnlessHealed(
                    pollMs, () -> whenOrAfter(condition, pollMs, withinMs - pollMs, step));
        }
    }

    /// Runs a step once a condition holds, unless the cluster has been healed by then.
    public void when(BooleanSupplier condition, Runnable step) {
        whenOrAfter(condition, POLL_MS, Long.MAX_VALUE, step);
    }

    public boolean isHealed() {
        return isHealed;
    }

    /// Ends all faults, restores the links and restarts the nodes.
    public void heal() {
        isHealed = true;
        faults.heal();
    }

    /// Blocks both directions between two nodes.
    public void cut(int one, int other) {
        network.block(node(one).machine.host(), node(other).machine.host());
        network.block(node(other).machine.host(), node(one).machine.host());
    }

    /// Undoes [#cut].
    public void reconnect(int one, int other) {
        network.unblock(node(one).machine.host(), node(other).machine.host());
        network.unblock(node(other).machine.host(), node(one).machine.host());
    }

    /// Reports all later notes to `target`, and with `-Dframes=true` all frames.
    public void trace(Consumer<String> target) {
        lines = line -> target.accept("---- " + clock.monotonicMs() + " ms: " + line);
        ledger.durability().notes(lines);
        if (Boolean.getBoolean("frames")) {
            network.trace(target);
        }
    }

    /// Adds a line to the trace.
    public void note(String line) {
        lines.accept(line);
    }

    /// Returns a hash of the run, which is the same for the same seed on any machine.
    public long traceHash() {
        return (network.traceHash() * 31 + state.diskHash()) * 31 + tasks.steps();
    }

    @Override
    public void close() {
        tasks.endBlockedTasks();
    }
}
