package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A leader disputes a follower's committed records, and cannot read its own copy of them.
class UnreadableLeaderTest {
    @Test
    void followerKeepsItsRecordsUntilItCanCompareThem() throws IOException {
        var cluster = new ReplicaCluster(1);
        cluster.createWithOneRecord();
        cluster.elect(0, 1, 1, 2, 3);
        cluster.tasks.runDue();
        cluster.append(1, 0, "committed");
        cluster.tasks.runForMs(2_000);
        PartitionLog follower = cluster.replica(2, 0).log();
        assertThat(follower.highWatermark()).isEqualTo(2);

        cluster.failsConsumerReads = true;
        cluster.replica(1, 0).log().assignEpoch(0, 0);
        cluster.elect(0, 1, 1, 2, 3);
        cluster.tasks.runDue();
        cluster.append(1, 0, "later");

        assertThat(cluster.tasks.runUntil(() -> follower.logEndOffset() < 2, 3_000)).isFalse();

        cluster.failsConsumerReads = false;

        assertThat(cluster.tasks.runUntil(() -> follower.logEndOffset() == 3, 5_000)).isTrue();
    }
}
