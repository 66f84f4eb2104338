package dev.odradek.broker.simulation.workload.balancer;

import static dev.odradek.broker.simulation.workload.balancer.ImpairedCluster.BROKERS;
import static dev.odradek.broker.simulation.workload.balancer.ImpairedCluster.TOPIC;
import static dev.odradek.broker.simulation.workload.balancer.ImpairedCluster.VICTIM;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Puts the balancer into one situation in which it could make things worse, while the other
/// workloads run. Unlike in a [BalancerWorkload], the fault lasts until the balancer has handled
/// it, and the invariants have deadlines.
public final class ImpairmentWorkload implements Workload {
    public static final NamedInvariant STUCK_MOVES_REPORTED =
            NamedInvariant.of("StuckMovesReported");
    public static final NamedInvariant REBUILDS_NOT_BLOCKED =
            NamedInvariant.of("RebuildsNotBlocked");
    public static final NamedInvariant UNREACHABLE_LEADER_REPLACED =
            NamedInvariant.of("UnreachableLeaderReplaced");
    public static final NamedInvariant LEADERS_HAVE_LISTENERS =
            NamedInvariant.of("LeadersHaveListeners");
    public static final NamedInvariant NEW_TOPICS_SPREAD = NamedInvariant.of("NewTopicsSpread");
    public static final NamedInvariant REPLACED_LOGS_DELETED =
            NamedInvariant.of("ReplacedLogsDeleted");
    public static final NamedInvariant ONLY_COPY_SURVIVES = NamedInvariant.of("OnlyCopySurvives");
    public static final NamedInvariant MOVES_KEEP_WRITES = NamedInvariant.of("MovesKeepWrites");

    private static final long MINUTE_MS = 60_000;

    /// Long enough for the balancer's first figures, plan and moves.
    private static final long REACTION_MS = 15_000;

    private static final long CAPACITY_BYTES = 1_000_000_000;

    private enum Kind {
        STUCK_MOVES,
        UNREACHABLE_LEADER,
        MISSING_LISTENER,
        FULL_DISKS,
        RETURN_AFTER_REBUILD,
        RETURN_WITH_ONLY_COPY,
        MOVE_OF_ONLY_REPLICA
    }

    private final Kind kind;
    private final SimCluster cluster;
    private final Topics topics;
    private final ImpairedCluster impaired;
    private final SplittableRandom random;

    // Without the balancer, new topics are placed as in Kafka.
    private boolean mayBeOff;

    public static Factory plan(ClusterSetup setup, SplittableRandom random) {
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        setup.faultsMs = Math.min(setup.faultsMs, 5_000);
        setup.settings.put("odradek.balancer.mode", "heal");
        setup.settings.put("odradek.balancer.dead.ms", "3000");
        setup.settings.put("metadata.max.idle.interval.ms", "0");
        setup.settings.put("leader.imbalance.check.interval.seconds", "7");
        setup.racks = kind == Kind.FULL_DISKS ? 2 : 0;
        if (kind == Kind.MISSING_LISTENER) {
            setup.spares = 1;
            setup.settings.put(
                    "listener.security.protocol.map",
                    "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,APPS:PLAINTEXT");
            for (int id : setup.initialBrokerIds()) {
                String listeners =
                        "PLAINTEXT://%1$s:%2$d,APPS://%1$s:9094"
                                .formatted(ClusterPlan.host(id), ClusterPlan.BROKER_PORT);
                setup.nodeSettings.put(id, Map.of("listeners", listeners));
            }
        }
        return (cluster, topics) -> new ImpairmentWorkload(kind, cluster, topics, random);
    }

    private ImpairmentWorkload(
            Kind kind, SimCluster cluster, Topics topics, SplittableRandom random) {
        this.kind = kind;
        this.cluster = cluster;
        this.topics = topics;
        this.random = random;
        impaired = new ImpairedCluster(cluster, topics.admin);
        cluster.fleet.directories().forEach(each -> each.volume().capacityBytes(CAPACITY_BYTES));
    }

    @Override
    public void prepare() {
        topics.awaitReady();
    }

    @Override
    public void begin() {
        cluster.timeline.runFor(random.nextLong(REACTION_MS));
        cluster.note("impairment: " + kind);
        switch (kind) {
            case STUCK_MOVES -> loseBrokerDuringStuckMoves();
            case UNREACHABLE_LEADER -> isolateLeader();
            case MISSING_LISTENER -> addBrokerWithoutListener();
            case FULL_DISKS -> createTopicOnFullDisks();
            case RETURN_AFTER_REBUILD -> returnAfterRebuild();
            case RETURN_WITH_ONLY_COPY -> returnWithOnlyCopy();
            case MOVE_OF_ONLY_REPLICA -> moveOnlyReplica();
        }
    }

    private void loseBrokerDuringStuckMoves() {
        int moves = random.nextInt(1, 7);
        impaired.createTopic(moves + 2, 2, 4);
        impaired.isolateVictim();
        for (int index = 0; index < moves; index++) {
            topics.admin.reassign(TOPIC, index, List.of(random.nextBoolean() ? 2 : 4, VICTIM));
        }
        impaired.expect(
                STUCK_MOVES_REPORTED,
                MINUTE_MS,
                "the moves are reported as stuck",
                () -> impaired.status().stuckMoves() >= moves && impaired.isReported());

        cluster.node(4).machine.kill();
        // Rebuilds of other topics that the victim leads can take the slots first, until they are
        // stuck too.
        impaired.expect(
                REBUILDS_NOT_BLOCKED,
                3 * MINUTE_MS,
                "each partition has two live copies",
                () -> impaired.all(each -> each.isr().containsAll(List.of(2, 3))));
    }

    private void isolateLeader() {
        impaired.createTopic(2, VICTIM, 2, 3);
        impaired.isolateVictim();
        // Followers leave the ISR only if they lack a record.
        impaired.write();
        impaired.expect(
                UNREACHABLE_LEADER_REPLACED,
                45_000,
                "the broker is reported, and leads only where no other replica is complete",
                () ->
                        impaired.isReported()
                                && impaired.all(each ->
                                        each.leader() != VICTIM
                                                || (each.isr().size() == 1
                                                        && each.elr().isEmpty())));
        if (impaired.all(each -> each.leader() != VICTIM)) {
            impaired.expectWrites(UNREACHABLE_LEADER_REPLACED, MINUTE_MS);
        }
    }

    private void addBrokerWithoutListener() {
        topics.admin.alterCluster(Map.of("odradek.balancer.mode", "balance"));
        cluster.fleet.join(cluster.node(VICTIM));
        cluster.timeline.afterEachStep(() ->
                ViolationException.check(
                        mayBeOff
                                || cluster.node(VICTIM).partitions().stream()
                                        .noneMatch(Partition::isLeader),
                        LEADERS_HAVE_LISTENERS,
                        "broker %d leads without the listener APPS",
                        VICTIM));
        cluster.timeline.runFor(REACTION_MS);
        impaired.placeTopic(BROKERS.size());
        impaired.expect(
                LEADERS_HAVE_LISTENERS,
                REACTION_MS,
                "the broker is reported",
                impaired::isReported);
    }

    /// Fills all brokers, or those of one rack.
    private void createTopicOnFullDisks() {
        int replicas = cluster.setup.layout.replicas();
        List<Integer> full = replicas == 1 || random.nextBoolean() ? BROKERS : List.of(3, 5);
        full.stream()
                .flatMap(id -> cluster.fleet.directories(id).stream())
                .forEach(each -> each.volume().addForeignBytes(CAPACITY_BYTES * 85 / 100));
        cluster.timeline.runFor(REACTION_MS);
        impaired.placeTopic(2 * BROKERS.size());
        impaired.expect(
                NEW_TOPICS_SPREAD,
                0,
                "the topic uses all brokers and racks",
                () ->
                        BROKERS.stream()
                                        .noneMatch(id ->
                                                impaired.all(each -> !each.replicas().contains(id)))
                                && impaired.all(each ->
                                        racks(each) == Math.min(replicas, cluster.setup.racks)));
    }

    private long racks(PartitionRegistration partition) {
        return partition.replicas().stream().map(id -> id % cluster.setup.racks).distinct().count();
    }

    private void returnAfterRebuild() {
        boolean leads = random.nextBoolean();
        impaired.createTopic(3, leads ? VICTIM : 2, leads ? 2 : VICTIM);
        cluster.timeline.runFor(random.nextLong(REACTION_MS));
        cluster.timeline.await(
                () ->
                        cluster.node(VICTIM).partitions().stream()
                                .filter(each ->
                                        each.topicPartition().topic().equals(ImpairedCluster.TOPIC))
                                .allMatch(each ->
                                        each.log().highWatermark() == each.log().logEndOffset()),
                "the broker has no record that it would have to keep");
        cluster.node(VICTIM).machine.kill();
        restartOnceReplaced();
        impaired.expect(
                REPLACED_LOGS_DELETED,
                REACTION_MS,
                "the old replicas are deleted",
                () -> !impaired.victimHasFiles());
    }

    /// The operator gives the records up, so the partition looks as healthy as after a rebuild.
    private void returnWithOnlyCopy() {
        impaired.createTopic(1, VICTIM);
        cluster.node(VICTIM).machine.kill();
        cluster.timeline.await(
                () -> impaired.all(each -> !each.hasLeader()), "the partition is offline");
        impaired.expect(
                Timeline.PROGRESS,
                MINUTE_MS,
                "an empty replica is elected",
                () -> {
                    topics.admin.reassign(TOPIC, 0, List.of(2));
                    topics.admin.electUncleanly(new TopicPartition(TOPIC, 0));
                    return impaired.all(PartitionRegistration::hasLeader);
                });
        restartOnceReplaced();
        cluster.timeline.runFor(REACTION_MS);
        impaired.expect(ONLY_COPY_SURVIVES, 0, "the old replica is kept", impaired::victimHasFiles);
    }

    private void restartOnceReplaced() {
        impaired.expect(
                REBUILDS_NOT_BLOCKED,
                MINUTE_MS,
                "the replicas are replaced",
                () -> impaired.all(each -> !each.replicas().contains(VICTIM)));
        cluster.node(VICTIM).start();
        cluster.timeline.await(cluster.state::isServing, "the broker returns");
    }

    private void moveOnlyReplica() {
        impaired.createTopic(1, VICTIM);
        cluster.cut(VICTIM, 2);
        topics.admin.reassign(TOPIC, 0, List.of(2));
        cluster.timeline.await(
                () -> impaired.all(PartitionRegistration::isReassigning), "the move starts");
        cluster.timeline.runFor(1_000);
        impaired.expectWrites(MOVES_KEEP_WRITES, REACTION_MS);
    }

    /// Stops further moves, so that the final reads find each replica in its place.
    @Override
    public void settle() {
        mayBeOff = true;
        impaired.expect(
                Timeline.PROGRESS,
                MINUTE_MS,
                "the balancer is turned off",
                () -> {
                    topics.admin.alterCluster(Map.of("odradek.balancer.mode", "off"));
                    return !impaired.status().settings().mode().acts();
                });
    }
}
