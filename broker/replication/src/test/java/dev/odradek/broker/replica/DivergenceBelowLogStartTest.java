package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests followers whose logs diverge among records that the leader has deleted.
@SuppressWarnings("NullAway.Init") // initialized in open()
class DivergenceBelowLogStartTest {
    private static final long SEED = Long.getLong("seed", 1);

    private ReplicaCluster cluster;

    @BeforeEach
    void open() throws IOException {
        cluster = new ReplicaCluster(SEED);
    }

    /// The leader has no epochs below its log start offset, 3, so it cannot report that the logs
    /// diverge at offset 1. The follower's log ends at or after offset 3.
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void divergedFollowerRejoinsIsrIfLeaderLogStartsWithinBatch(int divergedRecords) {
        cluster.createWithOneRecord();
        cluster.unreachable.add(1);
        for (int i = 0; i < divergedRecords; i++) {
            cluster.append(1, 0, "diverged");
        }
        cluster.elect(0, 2, 2, 3);
        cluster.tasks.runDue();
        cluster.append(2, 0, "b");
        cluster.replica(2, 0).append(batch("c", "d", "e"), AppendOrigin.CLIENT, false);

        deleteRecordsAndReconnect(3);

        cluster.awaitReplicated(0, 5);
        assertThat(cluster.registration(0).isr()).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(cluster.replica(1, 0).log().logStartOffset()).isEqualTo(3);
    }

    @Test
    void followerDiscardsTransactionThatDivergedBelowLeaderLogStartOffset() {
        cluster.createWithOneRecord();
        cluster.unreachable.add(1);
        ByteBuf transaction =
                transactional(7, 0, "diverged")
                        .setLong(BatchLayout.BASE_OFFSET_AT, 1)
                        .setInt(BatchLayout.LEADER_EPOCH_AT, 0);
        cluster.replica(1, 0).log().appendAsFollower(transaction);
        cluster.append(1, 0, "diverged");
        assertThat(cluster.logEndOffset(1, 0)).isEqualTo(3);
        cluster.elect(0, 2, 2, 3);
        cluster.tasks.runDue();
        cluster.append(2, 0, "b");
        cluster.append(2, 0, "c");

        deleteRecordsAndReconnect(2);

        cluster.awaitReplicated(0, 3);
        assertThat(cluster.replica(1, 0).log().lastStableOffset()).isEqualTo(3);
        assertThat(cluster.replica(1, 0).log().hasProducer(7)).isFalse();
    }

    @Test
    void followerKeepsCommittedProducerStateWhenTruncatingToLeaderLogStartOffset() {
        cluster.createWithOneRecord();
        cluster.replica(1, 0).append(batch(7, 0, "committed"), AppendOrigin.CLIENT, false);
        cluster.awaitReplicated(0, 2);
        cluster.unreachable.add(1);
        cluster.append(1, 0, "diverged");
        cluster.elect(0, 2, 2, 3);
        cluster.tasks.runDue();
        cluster.append(2, 0, "b");

        deleteRecordsAndReconnect(2);

        cluster.awaitReplicated(0, 3);
        assertThat(cluster.replica(1, 0).log().hasProducer(7)).isTrue();
    }

    /// Deletes the records before `offset` on broker 2, the leader, and then reconnects broker 1.
    private void deleteRecordsAndReconnect(long offset) {
        assertThat(cluster.tasks.runUntil(() -> cluster.highWatermark(2, 0) >= offset, 1_000))
                .isTrue();
        assertThat(cluster.replica(2, 0).log().deleteRecordsBefore(offset))
                .isEqualTo(ErrorCode.NONE);
        cluster.unreachable.clear();
        cluster.tasks.runForMs(3_000);
    }
}
