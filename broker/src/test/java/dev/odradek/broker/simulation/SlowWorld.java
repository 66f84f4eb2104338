package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDevice;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FindCoordinatorRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A small cluster whose brokers have two log directories, and whose only fault is a [Slowdown].
/// Nothing else costs time, so the run can check that a slow disk, follower or client delays only
/// the requests that need it. Afterwards the cluster must recover and have lost nothing.
final class SlowWorld implements SimulatedRun {
    private static final List<Path> LOG_DIRS = List.of(Path.of("/disk0"), Path.of("/disk1"));
    private static final String TOPIC = "topic";
    private static final String LATE_TOPIC = "late";
    private static final int MAX_LAG_MS = 1_500;
    // More than the number of threads in a pool.
    private static final int EXTRA_SLOW_CONNECTIONS = 6;
    private static final long CHECK_MS = 100;
    private static final long SETTLE_MS = 500;
    private static final long WRITE_GAP_MS_MAX = 300;
    private static final long PROGRESS_TIMEOUT_MS = 30_000;

    private final SplittableRandom random;
    private final SimClock clock = new SimClock();
    private final SimTasks tasks;
    private final SimNetwork network;
    private final ClusterPlan plan;
    private final Slowdown slowdown;
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final ClusterState cluster = new ClusterState(nodes);
    private final ReplicationLedger ledger = new ReplicationLedger(nodes);
    private final History history = new History();
    private final ClusterClient client;
    private final SimMachine slowMachine;
    private final ClusterClient slowClient;
    private final ClusterAdmin admin;
    private final IdempotentProducer producer;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<LatencyProbe> probes = new ArrayList<>();
    private Consumer<String> notes = _ -> {};
    private int probeRecords;
    private boolean writes = true;
    private @Nullable Throwable failure;

    SlowWorld(long seed) {
        this.random = new SplittableRandom(seed);
        this.tasks = new SimTasks(clock, random.split());
        this.network = new SimNetwork(tasks, random.split());
        int brokers = random.nextInt(4) == 0 ? 3 : 2;
        int replicas = random.nextInt(5) == 0 ? 1 : 2;
        this.plan =
                new ClusterPlan(1, true, brokers, replicas, 1, random.nextBoolean(), MAX_LAG_MS);
        // Without a directory of its own, the metadata log is in the first log directory.
        boolean hasMetadataDir = random.nextBoolean();
        this.slowdown = Slowdown.draw(random, plan, LOG_DIRS.subList(hasMetadataDir ? 0 : 1, 2));
        TaskQueue operator = tasks.queue("operator", Integer.MAX_VALUE);
        for (int id : plan.brokerIds()) {
            nodes.add(
                    new ClusterNode(
                            id,
                            machine(ClusterPlan.host(id)),
                            plan.config(id, settings(hasMetadataDir)),
                            random.split(),
                            operator,
                            plan.flushes(),
                            cause -> failure = failure == null ? cause : failure));
        }
        this.client = client(machine("client"));
        this.slowMachine = machine("slow-client");
        this.slowClient = client(slowMachine);
        this.admin = new ClusterAdmin(client, plan, random.split(), true, this::onPartition);
        this.producer = new IdempotentProducer(0, client, history, cluster::isNewestLeader);
    }

    /// Short timeouts keep a run short, and small pools are exhausted by a few blocked tasks.
    private static Map<String, String> settings(boolean hasMetadataDir) {
        var values = new HashMap<String, String>();
        values.put(
                "log.dirs", LOG_DIRS.stream().map(Path::toString).collect(Collectors.joining(",")));
        if (hasMetadataDir) {
            values.put("metadata.log.dir", "/metadata");
        }
        values.put("log.dir.failure.timeout.ms", Long.toString(IsolationChecks.FAILURE_TIMEOUT_MS));
        values.put("broker.heartbeat.interval.ms", "400");
        values.put("broker.session.timeout.ms", "1200");
        values.put("replica.fetch.backoff.ms", "200");
        values.put("odradek.flush.window.ms", "300");
        values.put("log.initial.task.delay.ms", "500");
        values.put("log.retention.check.interval.ms", "1000");
        values.put("num.io.threads", "2");
        values.put("group.coordinator.threads", "1");
        values.put("offsets.topic.num.partitions", Integer.toString(CoordinatorProbe.SHARDS));
        return values;
    }

    private SimMachine machine(String name) {
        return new SimMachine(tasks, network, name, random.split(), MetadataOrder.JOURNALLED);
    }

    private ClusterClient client(SimMachine machine) {
        return new ClusterClient(machine, plan.bootstrap(), random.split(), VersionCap.STABLE);
    }

    @Override
    public void trace(Consumer<String> lines) {
        lines.accept(plan + " " + slowdown);
        notes = line -> lines.accept("---- " + clock.monotonicMs() + " ms: " + line);
        if (Boolean.getBoolean("frames")) {
            network.trace(lines);
        }
    }

    @Override
    public void run() {
        try {
            start();
            slowDown();
            recover();
            history.check();
            new ReplicaContents().check(nodes);
        } finally {
            tasks.endBlockedTasks();
        }
    }

    private void start() {
        nodes.forEach(node -> node.format((short) 0, false, false));
        nodes.forEach(ClusterNode::start);
        await(cluster::isServing, "the brokers start");
        int count = plan.brokers() * 2 + random.nextInt(2);
        String segmentBytes = random.nextBoolean() ? "400" : "1000000";
        admin.createTopic(TOPIC, count, Map.of("internal.segment.bytes", segmentBytes));
        producer.begin();
        await(() -> partitions.size() == count, "the topic is created");
        // A committed record in each partition shows that all its replicas are running.
        partitions.forEach(partition -> producer.write(partition, 1));
        await(() -> producer.isDone() && cluster.isInSync(), "the first records are replicated");
        if (random.nextInt(3) == 0) {
            startCoordinators();
        }
    }

    private void startCoordinators() {
        var request = new FindCoordinatorRequest().coordinatorKeys(List.of("group"));
        client.send(client.anyBroker(), Apis.FIND_COORDINATOR, _ -> request, _ -> {});
        await(
                () -> cluster.image().topics().topic(InternalTopics.GROUP_OFFSETS) != null,
                "the offsets topic is created");
        runFor(SETTLE_MS);
    }

    private void slowDown() {
        List<PartitionHealth> health = health();
        health.forEach(this::addProbe);
        List<PartitionHealth> slow =
                health.stream().filter(each -> !each.hasHealthyLeader()).toList();
        for (int i = 0; i < EXTRA_SLOW_CONNECTIONS && !slow.isEmpty(); i++) {
            addProbe(slow.get(i % slow.size()));
        }
        probes.forEach(LatencyProbe::begin);
        scheduleWrite();
        // Lets the slowdown begin at any stage of a write or flush.
        runFor(random.nextLong(400));
        notes.accept("slowdown begins: " + health);
        applySlowdown();
        client.loop()
                .schedule(
                        random.nextLong(2 * slowdown.durationMs()),
                        () -> {
                            if (writes) {
                                admin.createTopic(LATE_TOPIC, 2);
                            }
                        });
        var checks = new IsolationChecks(cluster, health, slowdown);
        long startMs = clock.monotonicMs();
        while (clock.monotonicMs() - startMs < slowdown.durationMs()) {
            runFor(CHECK_MS);
            checks.check(clock.monotonicMs() - startMs);
        }
    }

    private void addProbe(PartitionHealth target) {
        ClusterClient own = client(machine("probe" + probes.size()));
        probes.add(
                target.partition().topic().equals(TOPIC)
                        ? new DataProbe(
                                target, own, () -> History.value(++probeRecords, 0), random.split())
                        : new CoordinatorProbe(
                                target, own, TOPIC, client.topicId(TOPIC), random.split()));
    }

    private List<PartitionHealth> health() {
        List<PartitionHealth> health = new ArrayList<>();
        for (String name : List.of(TOPIC, InternalTopics.GROUP_OFFSETS)) {
            TopicImage topic = cluster.image().topics().topic(name);
            for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
                PartitionRegistration registration = requireNonNull(topic.partition(i));
                health.add(
                        PartitionHealth.of(
                                new TopicPartition(name, i),
                                topic.id(),
                                registration,
                                nodes,
                                slowdown));
            }
        }
        return health;
    }

    private void applySlowdown() {
        slowMachine.host().readDelayMs(slowdown.readDelayMs());
        if (slowdown.follower() != Slowdown.NO_BROKER) {
            node(slowdown.follower()).machine.host().readDelayMs(slowdown.readDelayMs());
        }
        Slowdown.Directory directory = slowdown.directory();
        if (directory != null) {
            SimMachine machine = node(directory.broker()).machine;
            SimDevice device = machine.device(directory.path());
            if (random.nextBoolean()) {
                machine.disk().evictAll(directory.path());
            }
            if (directory.isStalled()) {
                device.stall();
            } else {
                device.slowDown(directory.callMs(), directory.flushMs());
            }
        }
    }

    private ClusterNode node(int id) {
        return nodes.get(id - 1);
    }

    private void recover() {
        notes.accept("slowdown ends");
        writes = false;
        probes.forEach(LatencyProbe::end);
        slowMachine.host().readDelayMs(0);
        for (ClusterNode node : nodes) {
            node.machine.host().readDelayMs(0);
            node.machine.recoverDevices();
        }
        await(() -> isRecovered() || hasFailedDirectory(), "the cluster recovers");
        if (hasFailedDirectory()) {
            // A failed directory stays offline until its broker restarts.
            notes.accept("restart");
            node(requireNonNull(slowdown.directory()).broker()).restart();
            await(this::isRecovered, "the cluster recovers after a restart");
        }
        ViolationException.check(
                runUntil(
                        () -> nodes.stream().noneMatch(node -> node.memory().hasRetainedFrames()),
                        PROGRESS_TIMEOUT_MS),
                IsolationChecks.REQUEST_MEMORY_RELEASED,
                "a frame is still referenced after all writes have returned");
    }

    private boolean isRecovered() {
        return producer.isDone()
                && history.isAllRead()
                && cluster.isServing()
                && cluster.isInSync();
    }

    private boolean hasFailedDirectory() {
        return nodes.stream().anyMatch(cluster::hasFailedDirectory);
    }

    private void onPartition(TopicPartition partition) {
        partitions.add(partition);
        new PartitionReader(partition, slowClient, history, false).read();
    }

    private void scheduleWrite() {
        client.loop()
                .schedule(
                        random.nextLong(WRITE_GAP_MS_MAX),
                        () -> {
                            if (writes) {
                                producer.write(
                                        partitions.get(random.nextInt(partitions.size())), 2);
                                scheduleWrite();
                            }
                        });
    }

    private void await(BooleanSupplier condition, String goal) {
        ViolationException.check(
                runUntil(condition, PROGRESS_TIMEOUT_MS),
                ClusterWorld.PROGRESS,
                "timed out after %d ms waiting until %s: %s, %s",
                PROGRESS_TIMEOUT_MS,
                goal,
                producer,
                cluster.notInSync());
    }

    private void runFor(long durationMs) {
        long endMs = clock.monotonicMs() + durationMs;
        client.loop().schedule(durationMs, () -> {});
        runUntil(() -> clock.monotonicMs() >= endMs, durationMs);
    }

    private boolean runUntil(BooleanSupplier condition, long withinMs) {
        boolean met =
                tasks.runUntil(
                        () -> {
                            ledger.inspect();
                            return failure != null || condition.getAsBoolean();
                        },
                        withinMs);
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
        return met;
    }

    /// Returns the number of healthy requests that succeeded in time.
    long served() {
        return probes.stream().mapToLong(LatencyProbe::served).sum();
    }

    @Override
    public long traceHash() {
        return (network.traceHash() * 31 + cluster.diskHash()) * 31 + tasks.steps();
    }
}
