package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.metadata.ConfigRecord;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Broker 3 is added to partitions that broker 1 leads.
class PacedReassignmentTest {
    private static final int RATE = 200_000;
    private static final int BATCH_BYTES = 10_000;

    private ReplicaCluster cluster;

    /// The brokers that pace. The others behave like Apache Kafka.
    enum Side {
        LEADER(List.of(1)),
        FOLLOWER(List.of(3)),
        BOTH(List.of(1, 3));

        @SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
        final List<Integer> brokers;

        Side(List<Integer> brokers) {
            this.brokers = brokers;
        }
    }

    @BeforeEach
    void createCluster() throws IOException {
        cluster = new ReplicaCluster(1);
        cluster.unreachable.addAll(List.of(2, 3));
    }

    private void configure(Side side, BalancerMode mode, long bytesPerSecond) {
        cluster.oneRequestAtATime = side == Side.FOLLOWER;
        BalancerSettings defaults = BalancerSettings.DEFAULTS;
        for (int id : side.brokers) {
            cluster.node(id).balancer =
                    new BalancerSettings(
                            mode,
                            defaults.drain(),
                            defaults.isExcluded(),
                            defaults.deadMs(),
                            defaults.diskPercent(),
                            bytesPerSecond,
                            defaults.frozenMs());
        }
        cluster.publish(
                new ConfigRecord()
                        .resourceType(ConfigResource.Type.BROKER.code())
                        .resourceName("")
                        .name("odradek.balancer.bytes.per.second")
                        .value(String.valueOf(bytesPerSecond)));
        cluster.tasks.runDue();
    }

    private void addReplica(int partition, int batches, int batchBytes) {
        cluster.create(partition, 1, 1);
        for (int i = 0; i < batches; i++) {
            cluster.append(1, partition, "x".repeat(batchBytes));
        }
        cluster.publish(ReplicaCluster.isr(partition, 1).addingReplicas(List.of(3)));
        cluster.tasks.runDue();
    }

    /// Connects broker 3, and runs until it has copied its first records.
    private void startCopying() {
        cluster.tasks.runForMs(10);
        cluster.unreachable.remove(3);
        for (int ms = 0; ms < 2_000 && copiedBytes() == 0; ms++) {
            cluster.tasks.runForMs(1);
        }
    }

    private long copiedBytes() {
        return cluster.node(3).partitions.all().stream()
                .mapToLong(partition -> partition.log().sizeBytes())
                .sum();
    }

    private long bytesCopiedWithin(long ms) {
        long before = copiedBytes();
        cluster.tasks.runForMs(ms);
        return copiedBytes() - before;
    }

    private boolean hasJoined(int partition) {
        return cluster.registration(partition).isr().contains(3);
    }

    @ParameterizedTest
    @EnumSource
    void copiesSmoothlyAtOneRateForAllPartitions(Side side) {
        configure(side, BalancerMode.HEAL, RATE);
        IntStream.range(0, 3).forEach(partition -> addReplica(partition, 70, BATCH_BYTES));
        startCopying();

        for (int second = 0; second < 8; second++) {
            assertThat(bytesCopiedWithin(1_000)).isBetween(RATE / 2L, RATE * 3 / 2L);
        }
        for (int partition = 0; partition < 3; partition++) {
            assertThat(cluster.replica(3, partition).log().sizeBytes()).isGreaterThan(RATE);
        }
        cluster.tasks.runForMs(4_000);

        for (int partition = 0; partition < 3; partition++) {
            assertThat(hasJoined(partition)).isTrue();
            assertThat(cluster.contents(3, partition)).isEqualTo(cluster.contents(1, partition));
        }
        assertThat(cluster.connections(3)).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void catchesUpWithPartitionThatIsWrittenFasterThanTheRate(Side side) {
        configure(side, BalancerMode.HEAL, RATE / 4);
        addReplica(0, 50, BATCH_BYTES);
        startCopying();

        int elapsedMs = 0;
        for (; elapsedMs < 30_000 && !hasJoined(0); elapsedMs += 50) {
            cluster.append(1, 0, "x".repeat(BATCH_BYTES));
            cluster.tasks.runForMs(50);
        }

        // The backlog alone takes ten seconds.
        assertThat(elapsedMs).isBetween(7_000, 18_000);
    }

    @ParameterizedTest
    @EnumSource
    void copiesBatchesThatExceedTheAllowanceOfMinutes(Side side) {
        configure(side, BalancerMode.HEAL, 1);
        addReplica(0, 3, 200_000);
        startCopying();

        assertThat(bytesCopiedWithin(9_000)).isZero();
        cluster.tasks.runForMs(13_000);

        assertThat(hasJoined(0)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void neverDelaysInSyncReplicas(Side side) {
        configure(side, BalancerMode.HEAL, 1_000);
        addReplica(0, 100, BATCH_BYTES);
        cluster.create(1, 1, 1, 3);
        startCopying();
        cluster.tasks.runForMs(1_000);
        PartitionLog inSync = cluster.replica(1, 1).log();

        for (int i = 0; i < 100; i++) {
            cluster.append(1, 1, "x".repeat(1_000));
            cluster.tasks.runForMs(5);
            assertThat(inSync.highWatermark()).isEqualTo(inSync.logEndOffset());
            cluster.tasks.runForMs(120);
        }
        assertThat(hasJoined(0)).isFalse();
    }

    /// The leader waits for a replica as soon as it has caught up.
    @ParameterizedTest
    @EnumSource
    void neverDelaysReplicaThatHasCaughtUp(Side side) {
        configure(side, BalancerMode.HEAL, 1_000);
        addReplica(0, 100, BATCH_BYTES);
        addReplica(1, 0, 0);
        startCopying();
        cluster.tasks.runForMs(1_000);

        cluster.append(1, 1, "x");
        cluster.tasks.runForMs(5);

        assertThat(hasJoined(1)).isTrue();
        assertThat(cluster.replica(1, 1).log().highWatermark()).isOne();
    }

    /// The replica receives the whole log, but a write overtakes its next fetch. It is then below
    /// the high watermark, which nevertheless waits for it.
    @ParameterizedTest
    @EnumSource
    void neverDelaysReplicaThatWasCaughtUpAtItsPreviousFetch(Side side) {
        configure(side, BalancerMode.HEAL, 1_000);
        addReplica(0, 1, BATCH_BYTES);
        startCopying();
        cluster.append(1, 0, "overtakes the next fetch");
        cluster.tasks.runForMs(20);

        cluster.append(1, 0, "x");
        cluster.tasks.runForMs(5);

        assertThat(cluster.replica(1, 0).log().highWatermark()).isEqualTo(3);
        assertThat(hasJoined(0)).isTrue();
    }

    /// The high watermark waits for broker 2, as after a restart of the leader, so the empty
    /// replica has reached it.
    @ParameterizedTest
    @EnumSource
    void pacesReplicaAgainWhenTheHighWatermarkLeavesItBehind(Side side) {
        configure(side, BalancerMode.HEAL, RATE);
        cluster.create(0, 1, 1, 2);
        IntStream.range(0, 1_000).forEach(_ -> cluster.append(1, 0, "x".repeat(BATCH_BYTES)));
        cluster.publish(ReplicaCluster.isr(0, 1, 2).addingReplicas(List.of(3)));
        startCopying();
        for (int ms = 0; ms < 2_000 && copiedBytes() < 10 * RATE; ms++) {
            cluster.tasks.runForMs(1);
        }

        cluster.publish(ReplicaCluster.isr(0, 1));
        for (int ms = 0; ms < 50; ms++) {
            cluster.tasks.runForMs(1);
            cluster.append(1, 0, "x");
        }

        assertThat(bytesCopiedWithin(2_000)).isBetween(RATE * 1L, RATE * 3L);
        cluster.tasks.runForMs(60_000);
        assertThat(hasJoined(0)).isTrue();
        assertThat(cluster.connections(3)).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "BOTH"})
    void pacesRecordsAboveAnOldHighWatermark(Side side) {
        configure(side, BalancerMode.HEAL, RATE);
        cluster.create(0, 1, 1, 2);
        IntStream.range(0, 500).forEach(_ -> cluster.append(1, 0, "x".repeat(BATCH_BYTES)));
        cluster.publish(ReplicaCluster.isr(0, 1, 2).addingReplicas(List.of(3)));
        startCopying();

        assertThat(bytesCopiedWithin(2_000)).isBetween(RATE * 1L, RATE * 3L);
        assertThat(cluster.replica(1, 0).log().highWatermark()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void followsNewRateAtOnce(Side side) {
        configure(side, BalancerMode.HEAL, 1);
        addReplica(0, 200, BATCH_BYTES);
        startCopying();

        configure(side, BalancerMode.HEAL, RATE);

        assertThat(bytesCopiedWithin(2_000)).isBetween(RATE * 3 / 2L, RATE * 5 / 2L);
    }

    @ParameterizedTest
    @EnumSource
    void keepsPacingRunningReassignmentsAfterOff(Side side) {
        configure(side, BalancerMode.BALANCE, RATE);
        addReplica(0, 200, BATCH_BYTES);
        startCopying();

        configure(side, BalancerMode.OFF, RATE);
        assertThat(bytesCopiedWithin(2_000)).isBetween(RATE * 3 / 2L, RATE * 5 / 2L);

        addReplica(1, 200, BATCH_BYTES);
        cluster.tasks.runForMs(1_000);
        assertThat(hasJoined(0)).isFalse();
        assertThat(hasJoined(1)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"OFF", "ADVISE"})
    void pacesNothingUnlessTheBalancerActs(BalancerMode mode) {
        configure(Side.BOTH, mode, 1);
        addReplica(0, 200, BATCH_BYTES);
        startCopying();

        cluster.tasks.runForMs(100);

        assertThat(hasJoined(0)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void pacesReassignmentThatStartedBeforeTheBalancer(Side side) {
        addReplica(0, 200, BATCH_BYTES);
        configure(side, BalancerMode.HEAL, RATE);
        startCopying();

        assertThat(bytesCopiedWithin(2_000)).isBetween(RATE * 3 / 2L, RATE * 5 / 2L);
    }

    @Test
    void doesNotPaceReplicaThatRejoinsTheIsr() {
        configure(Side.BOTH, BalancerMode.HEAL, 1);
        addReplica(0, 200, BATCH_BYTES);

        cluster.unreachable.remove(2);
        cluster.tasks.runForMs(1_500);

        assertThat(cluster.registration(0).isr()).contains(2);
    }

    @Test
    void throttleOfTheOperatorReplacesThePace() {
        configure(Side.BOTH, BalancerMode.HEAL, 1);
        addReplica(0, 200, BATCH_BYTES);
        startCopying();

        cluster.node(1).leaderBytesPerSecond = 100_000_000;
        cluster.node(3).followerBytesPerSecond = 100_000_000;
        cluster.throttle("leader.replication.throttled.replicas", "0:1");
        cluster.throttle("follower.replication.throttled.replicas", "0:3");
        cluster.tasks.runForMs(1_000);

        assertThat(hasJoined(0)).isTrue();
    }

    /// Cruise Control issue 2078: a throttle in the properties file hung the rebalance. A rate
    /// without throttled replicas applies to nothing, so it neither slows nor replaces the pace.
    @Test
    void finishesDespiteThrottleRateInThePropertiesFile() {
        cluster.node(1).leaderBytesPerSecond = 1;
        cluster.node(3).followerBytesPerSecond = 1;

        assertPacedToTheEnd();
    }

    @Test
    void pacesReplicasThatAreListedAsThrottledWithoutRate() {
        cluster.throttle("leader.replication.throttled.replicas", "*");
        cluster.throttle("follower.replication.throttled.replicas", "*");

        assertPacedToTheEnd();
    }

    private void assertPacedToTheEnd() {
        configure(Side.BOTH, BalancerMode.HEAL, RATE);
        addReplica(0, 100, BATCH_BYTES);
        startCopying();

        cluster.tasks.runForMs(4_000);
        assertThat(hasJoined(0)).isFalse();
        cluster.tasks.runForMs(2_000);
        assertThat(hasJoined(0)).isTrue();
    }
}
