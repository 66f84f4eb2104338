package dev.odradek.broker.simulation;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.broker.simulation.TierEvents.Event;
import dev.odradek.broker.simulation.TierLedger.Replica;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.FaultSwarm;
import dev.odradek.sim.LinkQuality;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// A small cluster with tiered topics on a faulty object store, determined by a seed. It runs for a
/// few seconds with the faults of [FaultSwarm] and [StoreFaults]. It is then healed, after which it
/// must reach the state of [HealedTier], and every replica must serve all its records.
final class TierWorld implements SimulatedRun {
    static final String STOPS_PROMPTLY = "StopsDespiteTheStore";
    static final String BUFFERS_RELEASED = "ReadBuffersReleased";

    private static final long FAULTS_MS = 12_000;
    private static final long PROGRESS_TIMEOUT_MS = 120_000;
    private static final long READS_MS_MAX = 20;
    private static final long STOP_MS_MAX = 10_000;
    private static final long TIMESTAMP_DELAY_MS_MAX = 400;
    private static final long CHECK_MS = 500;
    private static final short TRANSACTION_VERSION = 2;
    private static final int FINAL_READ_ATTEMPTS = 100;

    private final SplittableRandom random;
    private final SimClock clock = new SimClock();
    private final SimTasks tasks;
    private final SimNetwork network;
    private final TierPlan plan;
    private final TaskQueue operator;
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final List<SimMachine> clientMachines = new ArrayList<>();
    private final ClusterState cluster = new ClusterState(nodes);
    private final TierEvents events = new TierEvents();
    private final StoredSegments stored = new StoredSegments();
    private final ReplicationLedger replication = new ReplicationLedger(nodes);
    private final TierLedger ledger;
    private final StoreFaults storeFaults;
    private final SimObjectStore store;
    private final FaultSwarm faults;
    private final UncleanElections elections;
    private final TierWorkload workload;
    private final Timeline timeline;

    TierWorld(long seed) {
        this.random = new SplittableRandom(seed);
        this.tasks = new SimTasks(clock, random.split());
        this.network = new SimNetwork(tasks, random.split());
        this.plan = TierPlan.draw(random.split());
        this.operator = tasks.queue("operator", Integer.MAX_VALUE);
        this.timeline = new Timeline(tasks, clock, operator, PROGRESS_TIMEOUT_MS, this::inspect);
        this.ledger = new TierLedger(cluster, plan, stored, events);
        this.storeFaults = new StoreFaults(operator, plan.cluster().nodes(), random.split());
        this.store =
                new SimObjectStore(
                        tasks.queue("store", Integer.MAX_VALUE),
                        storeFaults,
                        stored,
                        random.split());
        MetadataOrder order = random.nextInt(4) == 0 ? MetadataOrder.ANY : MetadataOrder.JOURNALLED;
        for (int id = 1; id <= plan.cluster().nodes(); id++) {
            nodes.add(newNode(id, order));
        }
        this.faults =
                new FaultSwarm(
                        tasks,
                        network,
                        nodes.stream().map(node -> node.machine).toList(),
                        plan.survivableFaults(),
                        cluster,
                        random.split());
        if (plan.hasOnlyStoreFaults()) {
            network.quality(LinkQuality.GOOD);
        }
        boolean losesNothing =
                !faults.has(FaultKind.LONE_POWER_CUT) && !faults.has(FaultKind.REPLACED_DISK);
        this.workload =
                new TierWorkload(
                        cluster,
                        plan,
                        ledger,
                        events,
                        this::newClient,
                        losesNothing,
                        random.split());
        this.elections = new UncleanElections(operator, ledger, random.split());
        faults.clientMachines(clientMachines);
    }

    private ClusterNode newNode(int id, MetadataOrder order) {
        var machine = new SimMachine(tasks, network, ClusterPlan.host(id), random.split(), order);
        var node =
                new ClusterNode(
                        id,
                        machine,
                        plan.cluster().config(id, plan.brokerConfigs()),
                        random.split(),
                        operator,
                        plan.cluster().flushes(),
                        timeline::fail);
        if (plan.cluster().brokerIds().contains(id)) {
            node.connectTo(store);
        }
        return node;
    }

    private ClusterClient newClient(VersionCap cap) {
        var machine =
                new SimMachine(
                        tasks,
                        network,
                        "client" + clientMachines.size(),
                        random.split(),
                        MetadataOrder.JOURNALLED);
        clientMachines.add(machine);
        var client = new ClusterClient(machine, plan.cluster().bootstrap(), random.split(), cap);
        // Timestamps are slightly out of order.
        SplittableRandom delays = random.split();
        client.timestamps(() -> clock.wallMs() - delays.nextLong(TIMESTAMP_DELAY_MS_MAX));
        return client;
    }

    @Override
    public void trace(Consumer<String> lines) {
        lines.accept(plan + ", " + storeFaults);
        Consumer<String> notes =
                line -> lines.accept("---- " + clock.monotonicMs() + " ms: " + line);
        faults.notes(notes);
        storeFaults.notes(notes);
        store.notes(notes);
        workload.notes(notes);
        ledger.notes(notes);
        elections.notes(notes);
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
            // After unclean elections, the remote segments may not determine the lost epochs.
            if (!plan.hasUncleanElections() && random.nextInt(3) == 0) {
                loseCheckpoints();
            }
            readEverything();
            if (!plan.hasUncleanElections()) {
                workload.check();
            }
            new ReplicaContents().check(nodes);
            countEvents();
            stop();
        } finally {
            tasks.endBlockedTasks();
        }
    }

    private void start() {
        nodes.forEach(node -> node.format(TRANSACTION_VERSION, false, false));
        nodes.forEach(ClusterNode::start);
        timeline.await(cluster::isServing, "the brokers start");
        workload.createTopics();
        timeline.await(workload::isReady, "the first records are replicated");
    }

    private void runWithFaults() {
        workload.begin();
        storeFaults.begin();
        faults.begin();
        if (plan.hasUncleanElections()) {
            elections.begin();
        }
        timeline.runFor(FAULTS_MS);
    }

    /// Restarts a broker of the healed cluster without some of its checkpoints.
    private void loseCheckpoints() {
        List<Replica> replicas = ledger.replicas();
        ClusterNode node = replicas.get(random.nextInt(replicas.size())).node();
        node.stop();
        timeline.await(() -> !node.machine.isRunning(), "the broker stops");
        LostCheckpoints.deleteSome(node.machine.disk().mount(), plan.logDirPaths(), random);
        ledger.onCheckpointsLost();
        events.count(Event.CHECKPOINTS_LOST);
        node.start();
        awaitHealed();
    }

    private void heal() {
        workload.end();
        elections.end();
        storeFaults.heal();
        faults.heal();
        nodes.forEach(node -> node.machine.skewWallMs(0));
        awaitHealed();
    }

    private void awaitHealed() {
        var healed = new HealedTier(cluster, plan, ledger, store, stored);
        timeline.awaitPassing(
                CHECK_MS,
                () -> {
                    ViolationException.check(
                            cluster.isServing()
                                    && cluster.isInSync()
                                    && workload.isDone()
                                    && cluster.areTransactionsComplete(),
                            ClusterWorld.PROGRESS,
                            "the healed cluster has not finished writing and replicating: %s, not in sync %s",
                            workload,
                            cluster.notInSync());
                    if (plan.hasUncleanElections()) {
                        ledger.settle();
                    }
                    healed.check();
                });
    }

    private void readEverything() {
        ClusterClient client = newClient(VersionCap.STABLE);
        Map<ClusterNode, CatchUpRead> reads = new LinkedHashMap<>();
        for (Replica replica : ledger.replicas()) {
            reads.computeIfAbsent(
                            replica.node(),
                            node ->
                                    new CatchUpRead(
                                            client,
                                            node,
                                            FINAL_READ_ATTEMPTS,
                                            events,
                                            random.split()))
                    .add(replica, replica.log().logStartOffset());
        }
        reads.values()
                .forEach(read ->
                        read.run(() ->
                                ViolationException.check(
                                        read.isComplete(),
                                        ObservedPartition.COMMITTED_READABLE,
                                        "the healed cluster does not serve %s",
                                        read)));
        timeline.await(
                () -> reads.values().stream().allMatch(CatchUpRead::isComplete),
                "all replicas are read");
        ledger.checkReplicas();
    }

    private void countEvents() {
        ledger.noteDeletedTopics();
        events.count(Event.SEGMENT_DELETED, stored.deletions());
        for (ObservedPartition partition : ledger.partitions()) {
            long copies = stored.copies(partition.id);
            events.count(Event.SEGMENT_COPIED, copies);
            events.count(Event.LOG_FORKED, partition.branches.hasForked() ? 1 : 0);
            events.count(
                    Event.DELETED_TOPIC_REMOVED, partition.isTopicDeleted() && copies > 0 ? 1 : 0);
        }
    }

    /// Stops the brokers while they serve remote reads, in some runs from a store that hangs.
    private void stop() {
        boolean hangs = random.nextInt(3) == 0;
        if (hangs) {
            storeFaults.hang();
        }
        workload.readOnce();
        timeline.runFor(random.nextLong(READS_MS_MAX));
        List<Replica> replicas = ledger.replicas();
        List<ClusterNode> brokers = replicas.stream().map(Replica::node).distinct().toList();
        brokers.forEach(ClusterNode::stop);
        ViolationException.check(
                timeline.runUntil(
                        () -> brokers.stream().noneMatch(node -> node.machine.isRunning()),
                        STOP_MS_MAX),
                STOPS_PROMPTLY,
                "a broker is still running %d ms after it began to close",
                STOP_MS_MAX);
        for (Replica replica : replicas) {
            long heldBytes = replica.local().remote().reader().bufferBytes();
            ViolationException.check(
                    hangs || heldBytes == 0,
                    BUFFERS_RELEASED,
                    "%s has closed without releasing %d bytes of remote reads",
                    replica.node(),
                    heldBytes);
        }
    }

    private void inspect() {
        if (!plan.hasUncleanElections()) {
            replication.inspect();
        }
        ledger.inspect();
    }

    TierEvents events() {
        return events;
    }

    @Override
    public long traceHash() {
        return ((network.traceHash() * 31 + cluster.diskHash()) * 31 + store.traceHash()) * 31
                + tasks.steps();
    }
}
