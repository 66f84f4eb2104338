package dev.odradek.broker.simulation.workload.partition;

import static dev.odradek.broker.partition.TestLogs.batchAt;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Gives all topics log append times, and checks those of every replica.
///
/// Validation takes no virtual time, so the clients' appends hardly ever overtake each other. One
/// more partition is therefore written from inside its leader's process, by threads that pause
/// after the validation as if they had decompressed a large batch.
public final class AppendTimeWorkload implements Workload {
    /// No batch has an earlier log append time than the batch before it.
    public static final NamedInvariant APPEND_TIMES_NEVER_FALL =
            NamedInvariant.of("AppendTimesNeverFall");

    private static final TopicPartition CONTENDED = new TopicPartition("contended", 0);
    private static final int WRITERS = 2;
    private static final long GAP_MS_MAX = 200;
    private static final long VALIDATION_MS_MAX = 200;

    private final SimCluster cluster;
    private final Topics topics;
    private final SplittableRandom random;
    private final ClockHistory clocks;

    private record Stamp(long offset, long timeMs) {}

    private AppendTimeWorkload(SimCluster cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
        this.random = cluster.newRandom();
        this.clocks =
                new ClockHistory(
                        cluster.clock,
                        cluster.fleet.all().stream().map(node -> node.machine.clock()).toList());
        cluster.timeline.afterEachStep(clocks::inspect);
    }

    public static Workload.Factory plan(ClusterSetup setup) {
        setup.settings.put("log.message.timestamp.type", "LogAppendTime");
        return AppendTimeWorkload::new;
    }

    @Override
    public void prepare() {
        topics.admin.createTopic(CONTENDED.topic(), 1);
    }

    @Override
    public void begin() {
        new BrokerProcesses(cluster, this::startWriters).watch();
    }

    private void startWriters(ClusterNode node) {
        node.machine.allowBlocking();
        writeLater(node, node.machine.process().pool("contending-writer", WRITERS));
    }

    private void writeLater(ClusterNode node, WorkerPool writers) {
        cluster.scheduleUnlessHealed(
                random.nextLong(GAP_MS_MAX),
                () -> {
                    if (writers.tryExecute(() -> writeIfLeader(node))) {
                        writeLater(node, writers);
                    }
                });
    }

    private void writeIfLeader(ClusterNode node) {
        node.partitions().stream()
                .filter(each -> each.isLeader() && each.topicPartition().equals(CONTENDED))
                .findAny()
                .filter(_ -> !cluster.isHealed())
                .ifPresent(leader -> write(node, leader));
    }

    private void write(ClusterNode node, Partition leader) {
        SimProcess process = node.machine.process();
        Clock clock = node.machine.clock();
        new BatchAppender(clock, UnpooledByteBufAllocator.DEFAULT, () -> true)
                .append(
                        leader,
                        batchAt(clock.wallMs(), -1, -1, "value"),
                        false,
                        true,
                        VerificationGuard.NONE,
                        clock.nanoTime(),
                        _ -> process.waitForService(random.nextLong(1, VALIDATION_MS_MAX)));
    }

    @Override
    public void check() {
        for (ClusterNode node : cluster.state.nodes()) {
            node.partitions().forEach(replica -> check(node, replica));
        }
    }

    private void check(ClusterNode node, Partition replica) {
        List<Stamp> stamps = new ArrayList<>();
        ReplicaFiles.scan(
                node.machine.disk(),
                replica.log(),
                replica.log().localStartOffset(),
                replica.log().logEndOffset(),
                batch -> {
                    if (batch.isLogAppendTime() && batch.isCrcValid()) {
                        stamps.add(new Stamp(batch.baseOffset(), batch.maxTimestamp()));
                    }
                });
        for (int i = 1; i < stamps.size(); i++) {
            Stamp first = stamps.get(i - 1);
            Stamp second = stamps.get(i);
            ViolationException.check(
                    first.timeMs() <= second.timeMs()
                            || Exemption.APPEND_TIME_FOLLOWS_CLOCK.appliesIf(
                                    clocks.hasShownInOrder(first.timeMs(), second.timeMs())),
                    APPEND_TIMES_NEVER_FALL,
                    "%s has %s after %s in %s",
                    node,
                    second,
                    first,
                    replica.topicPartition());
        }
    }
}
