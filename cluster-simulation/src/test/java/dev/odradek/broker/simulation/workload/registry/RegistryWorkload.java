package dev.odradek.broker.simulation.workload.registry;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.registry.topic.SchemaReplay;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.invariant.ReplicaContents;
import dev.odradek.broker.simulation.invariant.UnnoticedLag;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.MatchingReplicas;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.broker.simulation.workload.compaction.CompactionWorkload;
import dev.odradek.log.ReadBound;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// Registers and deletes schemas through all brokers at once, while the cleaner compacts their
/// topic several times per second. [RegistryHistory] has the invariants.
public final class RegistryWorkload implements Workload {
    private static final TopicPartition PARTITION = new TopicPartition("_schemas", 0);
    private static final long GAP_MS_MAX = 400;
    private static final long CONFIGURE_MS = 2_000;
    private static final long CHECK_MS = 250;

    private final SimCluster cluster;
    private final MatchingReplicas hosted = MatchingReplicas.of(PARTITION);
    private final ClusterAdmin admin;
    private final SplittableRandom random;
    private final RegistryHistory history = new RegistryHistory();
    private final RegistryClient client;
    private final UnnoticedLag lag = new UnnoticedLag(PARTITION);

    /// The brokers that have written, and then read, since the cluster was healed.
    private final Set<Integer> recovered = new TreeSet<>();

    private int newestEpoch;

    public static Factory plan(ClusterSetup setup) {
        setup.settings.put("odradek.registry.listener", "http://127.0.0.1:0");
        CompactionWorkload.cleanOften(setup);
        return (cluster, topics) -> new RegistryWorkload(cluster, topics.admin);
    }

    private RegistryWorkload(SimCluster cluster, ClusterAdmin admin) {
        this.cluster = cluster;
        this.admin = admin;
        this.random = cluster.newRandom();
        this.client =
                new RegistryClient(
                        cluster, history, node -> hasLostRecords() || followsDeposedLeader(node));
        cluster.timeline.afterEachStep(this::recordCommits);
    }

    private boolean hasLostRecords() {
        return Exemption.SCHEMAS_LOST.appliesIf(cluster.durability.hasLost(PARTITION));
    }

    private boolean followsDeposedLeader(ClusterNode node) {
        PartitionRegistration known = node.lastImage().topics().partition(PARTITION.topic(), 0);
        return Exemption.SCHEMA_LEADER_DEPOSED.appliesIf(
                known != null && known.leaderEpoch() < newestEpoch);
    }

    private void recordCommits() {
        for (ClusterNode node : cluster.state.nodes()) {
            for (Partition each : hosted.on(node)) {
                long committed = each.log().highWatermark();
                lag.inspect(node, committed, cluster.state.nodes(), cluster.clock.monotonicMs());
                if (committed > history.endOffset() && !hasLostRecords()) {
                    ReplicaFiles.scan(
                            node.machine.disk(),
                            each.log(),
                            history.endOffset(),
                            committed,
                            history::append);
                    // A new leader may commit a batch that its predecessor wrote.
                    newestEpoch = each.leadership().epoch();
                }
            }
        }
    }

    private List<ClusterNode> brokers() {
        return cluster.state.nodes().stream()
                .filter(node -> node.isServing() && cluster.setup.layout.isBroker(node.id))
                .toList();
    }

    @Override
    public void begin() {
        sendRequests();
        cluster.scheduleUnlessHealed(CONFIGURE_MS, this::compactOften);
    }

    private void sendRequests() {
        brokers().stream().filter(_ -> random.nextBoolean()).forEach(client::sendAny);
        cluster.scheduleUnlessHealed(random.nextLong(GAP_MS_MAX), this::sendRequests);
    }

    /// The registry creates the topic itself, with its first write.
    private void compactOften() {
        admin.alter(
                PARTITION.topic(),
                Map.of(
                        "segment.ms",
                        "500",
                        "min.cleanable.dirty.ratio",
                        "0.05",
                        "delete.retention.ms",
                        Integer.toString(random.nextInt(1_000, 4_000))));
        cluster.scheduleUnlessHealed(3 * CONFIGURE_MS, this::compactOften);
    }

    @Override
    public void checkRecovered() {
        List<ClusterNode> pending =
                brokers().stream().filter(node -> !recovered.contains(node.id)).toList();
        pending.forEach(node ->
                client.register(
                        node, "final", () -> client.list(node, () -> recovered.add(node.id))));
        ViolationException.check(
                pending.isEmpty(),
                Timeline.PROGRESS,
                "the schema registry does not work on %s",
                pending);
    }

    @Override
    public void check() {
        if (hasLostRecords()) {
            return;
        }
        cluster.timeline.awaitPassing(
                CHECK_MS,
                () ->
                        ViolationException.check(
                                CompactionWorkload.replicas(cluster, PARTITION).values().stream()
                                        .allMatch(
                                                log -> log.highWatermark() == history.endOffset()),
                                Timeline.PROGRESS,
                                "the replicas of %s have not caught up",
                                PARTITION));
        CompactionWorkload.replicas(cluster, PARTITION)
                .forEach((id, log) -> {
                    if (!Exemption.ISR_CHANGE_LEARNED_LATE.appliesIf(
                            lag.longestMs(id) > log.config().compaction().deleteRetentionMs())) {
                        var replay = new SchemaReplay();
                        replay.apply(
                                ReplicaContents.read(
                                        log, ReadBound.HIGH_WATERMARK, log.highWatermark()));
                        history.checkReplay(replay.state(), PARTITION + " on broker " + id);
                    }
                });
    }
}
