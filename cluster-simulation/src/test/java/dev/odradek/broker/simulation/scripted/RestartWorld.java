package dev.odradek.broker.simulation.scripted;

import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// One partition on three brokers that stop, crash and lose data, under a separate controller.
/// Nothing is flushed in the background.
public final class RestartWorld {
    public static final NamedInvariant ACKNOWLEDGED_RECORDS_SURVIVE =
            NamedInvariant.of("AcknowledgedRecordsSurvive");
    public static final NamedInvariant PARTITION_RECOVERS = NamedInvariant.of("PartitionRecovers");
    static final int CONTROLLER = 1;
    static final String TOPIC = "t";
    static final Path DIRECTORY = Path.of("/data/t-0");
    static final Path SEGMENT = DIRECTORY.resolve("00000000000000000000.log");

    private static final ClusterPlan PLAN = new ClusterPlan(1, false, 3, 3, 2, false, 5_000);
    private static final long TIMEOUT_MS = 60_000;

    final SimTasks tasks;
    private final SimCluster cluster;
    private final ClusterAdmin admin;
    private final List<ClusterNode> nodes;
    private final DirectWrites writes = new DirectWrites();

    RestartWorld(long seed, boolean hasElr, Map<String, String> settings, List<Integer> replicas) {
        var setup =
                new ClusterSetup(PLAN).with(settings).with(Map.of("odradek.flush.window.ms", "0"));
        cluster =
                SimCluster.started(
                        hasElr ? setup : setup.withOnly(MetadataVersion.LATEST_PRODUCTION), seed);
        tasks = cluster.tasks;
        nodes = cluster.state.nodes();
        admin = cluster.newAdmin(_ -> {});
        administer(each -> each.createTopic(TOPIC, List.of(replicas)));
        await("the topic exists", () -> admin.topics() == 1);
    }

    ClusterNode node(int id) {
        return nodes.get(id - 1);
    }

    void administer(Consumer<ClusterAdmin> action) {
        action.accept(admin);
        tasks.runForMs(1_000);
    }

    /// Returns the partition as the controller sees it.
    PartitionRegistration partition() {
        return Objects.requireNonNull(node(CONTROLLER).image().topics().partition(TOPIC, 0));
    }

    /// Writes records with `acks=all` to every broker that takes itself for the leader.
    ///
    /// @return the number of records that have been acknowledged so far
    int write(int count) {
        writes.send(nodes, count);
        tasks.runForMs(100);
        return writes.acknowledged().size();
    }

    /// Kills a node whose next process cannot tell that from a power loss, as in a new container.
    void killContainer(int id) {
        node(id).machine.disk().reportsIncarnation(false);
        node(id).machine.kill();
    }

    void cut(int one, int other) {
        cluster.cut(one, other);
    }

    void reconnect() {
        cluster.network.unblockAll();
    }

    void start(int id) {
        if (!node(id).machine.isRunning()) {
            node(id).start();
        }
    }

    private void startAll() {
        nodes.forEach(node -> start(node.id));
        await("all nodes serve", () -> nodes.stream().allMatch(ClusterNode::isServing));
    }

    void await(String description, BooleanSupplier condition) {
        boolean holds = cluster.timeline.runUntil(condition, TIMEOUT_MS);
        ViolationException.check(
                holds, PARTITION_RECOVERS, "timed out waiting until %s", description);
    }

    /// Ends all faults, and checks that every replica has every acknowledged record at its offset.
    void recoverAndCheck() {
        reconnect();
        startAll();
        await(
                "the controller has loaded the topic",
                () -> node(CONTROLLER).image().topics().topic(TOPIC) != null);
        await(
                "all replicas are in sync",
                () ->
                        partition().hasLeader()
                                && partition().isr().containsAll(partition().replicas()));
        tasks.runForMs(2_000);
        for (int replica : partition().replicas()) {
            DirectWrites.checkStored(
                    node(replica), writes.acknowledged(), ACKNOWLEDGED_RECORDS_SURVIVE);
        }
    }
}
