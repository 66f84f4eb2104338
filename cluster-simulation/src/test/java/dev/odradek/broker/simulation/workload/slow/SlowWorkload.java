package dev.odradek.broker.simulation.workload.slow;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.SimDevice;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FindCoordinatorRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Applies a [Slowdown] to a cluster that has no other fault. Nothing else costs time, so it can
/// check that a slow disk, follower or client delays only the requests that need it.
public final class SlowWorkload implements Workload {
    // More than the number of threads in a pool.
    private static final int EXTRA_SLOW_CONNECTIONS = 6;
    private static final int FIRST_PROBE_PRODUCER = 10_000;
    private static final long CHECK_MS = 100;
    private static final long SETTLE_MS = 500;

    private final SimCluster cluster;
    private final Topics topics;
    private final Slowdown slowdown;
    private final SplittableRandom random;
    private final List<LatencyProbe> probes = new ArrayList<>();
    private int probeRecords = FIRST_PROBE_PRODUCER;

    public static Factory plan(Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        // Without a directory of its own, the metadata log is in the first log directory.
        var slowdown =
                Slowdown.draw(
                        random,
                        setup.layout,
                        setup.logDirs().subList(scenario.has(Trait.METADATA_DIR) ? 0 : 1, 2));
        setup.faultsMs = slowdown.durationMs() + 1;
        setup.topicConfigs.put("internal.segment.bytes", random.nextBoolean() ? "400" : "1000000");
        Map<String, String> settings = setup.settings;
        settings.remove("replica.socket.timeout.ms");
        settings.put(
                "log.dir.failure.timeout.ms", Long.toString(IsolationChecks.FAILURE_TIMEOUT_MS));
        settings.put("log.initial.task.delay.ms", "500");
        settings.put("log.retention.check.interval.ms", "1000");
        // A few blocked tasks exhaust these pools.
        settings.put("num.io.threads", "2");
        settings.put("group.coordinator.threads", "1");
        settings.put("offsets.topic.num.partitions", Integer.toString(CoordinatorProbe.SHARDS));
        return (cluster, topics) -> new SlowWorkload(cluster, topics, slowdown);
    }

    private SlowWorkload(SimCluster cluster, Topics topics, Slowdown slowdown) {
        this.cluster = cluster;
        this.topics = topics;
        this.slowdown = slowdown;
        this.random = cluster.newRandom();
    }

    @Override
    public void prepare() {
        topics.awaitReady();
        if (random.nextInt(3) == 0) {
            startCoordinators();
        }
    }

    private void startCoordinators() {
        var request = new FindCoordinatorRequest().coordinatorKeys(List.of("group"));
        topics.readers.send(
                topics.readers.anyBroker(), Apis.FIND_COORDINATOR, _ -> request, _ -> {});
        cluster.timeline.await(
                () -> cluster.state.image().topics().topic(InternalTopics.GROUP_OFFSETS) != null,
                "the offsets topic is created");
        cluster.timeline.runFor(SETTLE_MS);
    }

    @Override
    public void begin() {
        List<PartitionHealth> health = health();
        health.forEach(this::addProbe);
        List<PartitionHealth> slow =
                health.stream().filter(each -> !each.hasHealthyLeader()).toList();
        for (int i = 0; i < EXTRA_SLOW_CONNECTIONS && !slow.isEmpty(); i++) {
            addProbe(slow.get(i % slow.size()));
        }
        probes.forEach(LatencyProbe::begin);

        // Lets the slowdown begin at any stage of a write or flush.
        cluster.timeline.runFor(random.nextLong(400));
        cluster.note(slowdown + " begins: " + health);
        applySlowdown();
        cluster.scheduleUnlessHealed(
                random.nextLong(2 * slowdown.durationMs()),
                () -> topics.admin.createTopic(ClusterPlan.TOPICS.get(1), 2));
        scheduleCheck(new IsolationChecks(cluster.state, health, slowdown), CHECK_MS);
    }

    private void scheduleCheck(IsolationChecks checks, long elapsedMs) {
        cluster.scheduleUnlessHealed(
                CHECK_MS,
                () -> {
                    checks.check(elapsedMs);
                    scheduleCheck(checks, elapsedMs + CHECK_MS);
                });
    }

    private void addProbe(PartitionHealth target) {
        ClusterClient own = cluster.newClient();
        probes.add(
                target.partition().topic().equals(Topics.FIRST)
                        ? new DataProbe(
                                target, own, () -> History.value(++probeRecords, 0), random.split())
                        : new CoordinatorProbe(
                                target,
                                own,
                                Topics.FIRST,
                                topics.readers.topicId(Topics.FIRST),
                                random.split()));
    }

    private List<PartitionHealth> health() {
        List<PartitionHealth> health = new ArrayList<>();
        for (String name : List.of(Topics.FIRST, InternalTopics.GROUP_OFFSETS)) {
            TopicImage topic = cluster.state.image().topics().topic(name);
            for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
                PartitionRegistration registration = requireNonNull(topic.partition(i));
                health.add(
                        PartitionHealth.of(
                                new TopicPartition(name, i),
                                topic.id(),
                                registration,
                                cluster.state.nodes(),
                                slowdown));
            }
        }
        return health;
    }

    private void applySlowdown() {
        topics.readers.machine().host().readDelayMs(slowdown.readDelayMs());
        if (slowdown.follower() != Slowdown.NO_BROKER) {
            cluster.node(slowdown.follower()).machine.host().readDelayMs(slowdown.readDelayMs());
        }
        Slowdown.Directory directory = slowdown.directory();
        if (directory != null) {
            SimMachine machine = cluster.node(directory.broker()).machine;
            SimDevice device = machine.device(directory.path());
            if (random.nextBoolean()
                    && !Exemption.COLD_REPLICA_FETCH.appliesIf(hasUnreplicatedRecords())) {
                machine.disk().evictAll(directory.path());
            }
            if (directory.isStalled()) {
                device.stall();
            } else {
                device.slowDown(directory.callMs(), directory.flushMs());
            }
        }
    }

    @Override
    public void end() {
        for (LatencyProbe probe : probes) {
            probe.end();
            cluster.events.count(ClientEvent.HEALTHY_REQUEST_TIMED, probe.served());
        }
    }

    @Override
    public void check() {
        ViolationException.check(
                cluster.timeline.runUntil(
                        () ->
                                cluster.state.nodes().stream()
                                        .noneMatch(node -> node.memory().hasRetainedFrames()),
                        cluster.setup.timeoutMs),
                IsolationChecks.REQUEST_MEMORY_RELEASED,
                "a frame is still referenced after all writes have returned");
    }

    /// Whether a follower has yet to fetch records from the slow directory.
    private boolean hasUnreplicatedRecords() {
        return cluster.state.nodes().stream()
                .flatMap(node ->
                        node.partitions().stream().filter(each -> slowdown.affects(node.id, each)))
                .anyMatch(each ->
                        each.isLeader() && each.log().highWatermark() < each.log().logEndOffset());
    }
}
