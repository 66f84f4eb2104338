package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.IdempotentProducer;
import dev.odradek.broker.simulation.client.PartitionReader;
import dev.odradek.broker.simulation.client.RequestedMoves;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.DeletedPrefix;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.Lineage;
import dev.odradek.broker.simulation.invariant.ReplicaTail;
import dev.odradek.broker.simulation.invariant.ReplicationLedger;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.workload.balancer.BalancerLedger;
import dev.odradek.broker.simulation.workload.balancer.BalancerPlan;
import dev.odradek.broker.simulation.workload.balancer.BrokerStates;
import dev.odradek.broker.simulation.workload.balancer.DemotionChecks;
import dev.odradek.broker.simulation.workload.balancer.HealedBalance;
import dev.odradek.broker.simulation.workload.balancer.RequestedBalance;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Changes the state of a healthy cluster behind its brokers' backs. The checks must notice.
class TamperedClusterTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int LEADER = 2;
    private static final int FOLLOWER = 1;
    private static final int RECORDS = 3;

    private final SimCluster cluster =
            SimCluster.started(
                    new ClusterSetup(new ClusterPlan(1, true, 2, 2, 1, true, 30_000))
                            .with(Map.of("log.dirs", "/disk0,/disk1")),
                    1);
    private final ClusterClient client = cluster.newClient();
    private final History history = new History();

    @BeforeEach
    void writeRecords() {
        cluster.timeline.afterEachStep(cluster.ledger::inspect);
        cluster.newAdmin(_ -> {}).createTopic(ORDERS.topic(), List.of(List.of(LEADER, FOLLOWER)));
        var producer = new IdempotentProducer(0, client, history, cluster.state::isNewestLeader);
        producer.begin();
        producer.write(ORDERS, RECORDS);
        cluster.timeline.await(() -> history.acknowledged() == RECORDS, "the records are written");
        cluster.timeline.runFor(2_000);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void detectsFallingHighWatermark() {
        ReplicationLedger.HIGH_WATERMARK_MONOTONE.assertViolatedBy(
                () -> tamper(FOLLOWER, log -> forceHighWatermark(log, 1L)));
    }

    @Test
    void detectsHighWatermarkBeyondTheLog() {
        ReplicationLedger.LOG_REACHES_HIGH_WATERMARK.assertViolatedBy(
                () -> tamper(FOLLOWER, log -> forceHighWatermark(log, RECORDS + 1L)));
    }

    @Test
    void detectsCommitWithoutFollower() {
        ReplicationLedger.COMMITTED_ON_ALL_IN_SYNC.assertViolatedBy(
                () -> tamper(LEADER, log -> commit(log, RECORDS)));
    }

    @Test
    void detectsCommitWithoutDamagedFollower() {
        cluster.durability.of(ORDERS).orElseThrow().exposure.onDamaged(FOLLOWER, 0, 0);

        ReplicationLedger.COMMITTED_ON_ALL_IN_SYNC.assertViolatedBy(
                () -> tamper(LEADER, log -> commit(log, RECORDS)));
    }

    @Test
    void detectsHighWatermarkThatFallsBelowTheSuccessorsOfLostRecords() {
        var loss = new Lineage.Loss(0, RECORDS, 0, true);
        cluster.durability.of(ORDERS).orElseThrow().losses.add(loss);

        ReplicationLedger.HIGH_WATERMARK_MONOTONE.assertViolatedBy(
                () -> tamper(FOLLOWER, log -> forceHighWatermark(log, 1L)));
    }

    @Test
    void detectsCommitBeforeRequiredFlush() {
        Consumer<PartitionLog> commitOnBoth =
                log -> {
                    append(logOf(FOLLOWER), RECORDS);
                    commit(log, RECORDS);
                };

        ReplicationLedger.COMMITTED_IS_FLUSHED.assertViolatedBy(() -> tamper(LEADER, commitOnBoth));
    }

    @Test
    void detectsRecordThatOnlyAFollowerCommits() {
        ReplicationLedger.COMMITTED_EPOCHS_AGREE.assertViolatedBy(
                () -> tamper(FOLLOWER, log -> commit(log, RECORDS)));
    }

    @Test
    void detectsSecondLeaderInEpoch() {
        lineage().begin(0, FOLLOWER, 0, -1, Long.MAX_VALUE);

        ReplicationLedger.ONE_LEADER_PER_EPOCH.assertViolatedBy(
                () -> tamper(LEADER, log -> append(log, RECORDS)));
    }

    @Test
    void detectsLeaderWithoutCommittedRecord() {
        lineage().commit(requireNonNull(lineage().newest()), RECORDS + 1);

        ReplicationLedger.LEADER_COMPLETENESS.assertViolatedBy(() -> {
            cluster.node(LEADER).stop();
            cluster.timeline.runFor(10_000);
        });
    }

    @Test
    void detectsFollowerThatDeletesMoreThanRequested() {
        Runnable _ = cluster.durability.onDeleteRecords(ORDERS, 1);
        tamper(FOLLOWER, log -> log.deleteRecordsBefore(1));

        DeletedPrefix.LOG_START_JUSTIFIED.assertViolatedBy(
                () -> tamper(FOLLOWER, log -> log.deleteRecordsBefore(2)));
    }

    @Test
    void detectsTruncationOfUncommittedRecordThatTheLeaderHas() {
        cluster.cut(LEADER, FOLLOWER);
        tamper(
                LEADER,
                log -> {
                    append(log, RECORDS);
                    append(logOf(FOLLOWER), RECORDS);
                });

        ReplicaTail.NO_NEEDLESS_TRUNCATION.assertViolatedBy(
                () -> tamper(FOLLOWER, log -> log.truncateTo(RECORDS)));
    }

    @Test
    void detectsGapInOffsets() {
        new PartitionReader(ORDERS, client, history, false).read();

        PartitionReader.NO_OFFSET_SKIPPED.assertViolatedBy(
                () -> tamper(LEADER, log -> append(log, RECORDS + 1)));
    }

    @Test
    void detectsDemotionOfHealthyBroker() {
        var checks = new DemotionChecks(balancerPlan(FOLLOWER), cluster.events);
        cluster.newAdmin(_ -> {}).alterCluster(Map.of("odradek.balancer.mode", "heal"));
        cluster.timeline.runFor(2_000);
        ClusterImage image = cluster.state.image();
        var states = new BrokerStates(image, RequestedBalance.of(image), Map.of(), 60_000);
        PartitionRegistration before = requireNonNull(image.topics().partition(ORDERS.topic(), 0));
        PartitionRegistration after =
                ImageDelta.changed(before, new PartitionChangeRecord().leader(FOLLOWER));

        DemotionChecks.ONLY_SLOW_BROKERS_DEMOTED.assertViolatedBy(
                () -> checks.onPartitionChange(ORDERS, before, after, states));
    }

    @Test
    void detectsMoveAfterRecovery() {
        var operator = new RequestedMoves();
        var ledger =
                new BalancerLedger(
                        balancerPlan(BalancerPlan.NO_BROKER),
                        cluster.fleet,
                        operator,
                        cluster.clock,
                        cluster.events,
                        _ -> {});
        cluster.timeline.afterEachStep(ledger::inspect);
        cluster.timeline.runFor(10_000);
        Runnable check =
                () -> new HealedBalance(cluster.fleet, ledger, operator).check(cluster.events);
        check.run();

        // The ledger attributes this move to the balancer, because its operator has not requested
        // it.
        ClusterAdmin stranger = cluster.newAdmin(_ -> {});
        cluster.setup.logDirs().forEach(target -> stranger.move(ORDERS, FOLLOWER, target));
        cluster.timeline.runFor(1_000);

        HealedBalance.BALANCER_RESTS.assertViolatedBy(check::run);
    }

    private BalancerPlan balancerPlan(int slowBroker) {
        return new BalancerPlan(cluster.setup.layout, 0, false, false, slowBroker, 9_000, 0);
    }

    private PartitionLog logOf(int brokerId) {
        return cluster.node(brokerId).partitions().iterator().next().log();
    }

    private Lineage lineage() {
        return cluster.durability.of(ORDERS).orElseThrow().lineage;
    }

    /// Runs the change as one step of a broker, and lets the cluster continue.
    private void tamper(int brokerId, Consumer<PartitionLog> change) {
        ClusterNode node = cluster.node(brokerId);

        node.machine.process().queue("tampering", 1).execute(() -> change.accept(logOf(brokerId)));
        cluster.timeline.runFor(3_000);
    }

    private void commit(PartitionLog log, long offset) {
        append(log, offset);
        log.highWatermark(offset + 1);
    }

    private void append(PartitionLog log, long offset) {
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            batch.baseOffset(offset).leaderEpoch(0);
            batch.append(cluster.clock.wallMs(), null, Unpooled.copyLong(History.value(1, offset)));
            batch.finish();
        }
        log.appendAsFollower(bytes);
    }

    /// The log's own methods reject such values.
    private static void forceHighWatermark(PartitionLog log, long value) {
        try {
            Field stateField = PartitionLog.class.getDeclaredField("state");
            stateField.setAccessible(true);
            Field field = stateField.getType().getDeclaredField("highWatermark");
            field.setAccessible(true);
            field.setLong(stateField.get(log), value);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The fields of the log have changed", e);
        }
    }
}
