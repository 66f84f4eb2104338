package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.AppendOutcome;
import dev.odradek.log.AppendOutcome.Rejected;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ErrorCode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests replication when the disks of brokers are full.
@SuppressWarnings("NullAway.Init") // initialized in open()
class FullDirectoryTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final long LARGE_CAPACITY_BYTES = 1L << 40;

    private ReplicaCluster cluster;

    @BeforeEach
    void open() throws IOException {
        cluster = new ReplicaCluster(SEED);
        cluster.create(0, 1, 1, 2, 3);
        cluster.append(1, 0, "a");
        cluster.tasks.runForMs(2_000);
    }

    private void fill(int broker) {
        var disk = cluster.node(broker).disk;
        disk.capacityBytes(disk.usedBytes());
    }

    private AppendOutcome tryAppend(int leader) {
        return cluster.replica(leader, 0).append(batch("b"), AppendOrigin.CLIENT, false);
    }

    private void freeSpaceAndAssertRecovered(long offset) {
        cluster.nodes.values().forEach(node -> node.disk.capacityBytes(LARGE_CAPACITY_BYTES));
        cluster.tasks.runForMs(5_000);
        assertThat(cluster.registration(0).isr()).containsExactlyInAnyOrder(1, 2, 3);
        for (int id = 1; id <= 3; id++) {
            assertThat(cluster.replica(id, 0).log().highWatermark()).isEqualTo(offset);
        }
    }

    @Test
    void movesLeadershipWhileDiskIsFull() {
        fill(1);
        assertThat(tryAppend(1)).isInstanceOf(Rejected.class);
        cluster.tasks.runForMs(1_500);

        assertThat(cluster.registration(0).leader()).isEqualTo(2);
        cluster.append(2, 0, "b");
        cluster.tasks.runForMs(10);
        assertThat(cluster.replica(2, 0).log().highWatermark()).isEqualTo(2);
        cluster.tasks.runForMs(5_000);
        assertThat(cluster.registration(0).isr()).containsExactly(2, 3);

        freeSpaceAndAssertRecovered(2);
    }

    @Test
    void fullFollowerLeavesIsrBeforeLagTimeout() {
        fill(3);
        cluster.append(1, 0, "b");

        assertThat(
                        cluster.tasks.runUntil(
                                () -> cluster.replica(1, 0).log().highWatermark() == 2,
                                ReplicaNode.LAG_MS / 2))
                .isTrue();
        assertThat(cluster.registration(0).isr()).containsExactly(1, 2);

        freeSpaceAndAssertRecovered(2);
    }

    /// The follower's replica of an idle partition is caught up, although it cannot copy new
    /// records.
    @Test
    void fullFollowerDoesNotRejoinIsrOfIdlePartition() {
        cluster.create(1, 1, 1, 2, 3);
        cluster.append(1, 1, "a");
        cluster.tasks.runForMs(1_000);
        fill(3);
        cluster.append(1, 0, "b");
        cluster.tasks.runForMs(2 * ReplicaNode.LAG_MS);

        assertThat(cluster.registration(1).isr()).containsExactly(1, 2);
        cluster.append(1, 1, "b");
        cluster.tasks.runForMs(100);
        assertThat(cluster.replica(1, 1).log().highWatermark()).isEqualTo(2);

        freeSpaceAndAssertRecovered(2);
    }

    @Test
    void createsReplicaOnceSpaceIsAvailable() {
        fill(1);
        cluster.create(1, 1, 1, 2, 3);
        cluster.tasks.runForMs(3_000);

        int leader = cluster.registration(1).leader();
        assertThat(leader).isNotEqualTo(1);
        cluster.append(leader, 1, "a");
        cluster.tasks.runForMs(1_000);

        freeSpaceAndAssertRecovered(1);
        assertThat(cluster.registration(1).isr()).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(cluster.replica(1, 1).log().highWatermark()).isEqualTo(1);
    }

    /// Reads continue, and appends resume as soon as one broker has space.
    @Test
    void keepsLeaderWhenAllReplicasAreFull() {
        List.of(1, 2, 3).forEach(this::fill);
        for (int i = 0; i < 20; i++) {
            int leader = cluster.registration(0).leader();
            assertThat(leader).isPositive();
            assertThat(tryAppend(leader))
                    .isInstanceOfSatisfying(
                            Rejected.class,
                            rejected ->
                                    assertThat(rejected.error())
                                            .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR));
            cluster.tasks.runForMs(1_000);
        }

        freeSpaceAndAssertRecovered(1);
    }
}
