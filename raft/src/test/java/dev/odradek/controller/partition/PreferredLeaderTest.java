package dev.odradek.controller.partition;

import static dev.odradek.controller.TestCluster.LEADER_IMBALANCE_CHECK_MS;
import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableReplicaAssignment;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests preferred leader election, both automatic (`auto.leader.rebalance.enable`) and on request.
class PreferredLeaderTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2);

    /// Moves leadership of all partitions to broker 2 by fencing and unfencing the preferred
    /// replica, broker 1. Broker 1 then rejoins the ISR of the first `rejoined` partitions.
    private static void moveLeadershipToBroker2(TestCluster cluster, int partitions, int rejoined) {
        var assignments =
                IntStream.range(0, partitions)
                        .mapToObj(id -> assignment(id, 1, 2))
                        .toArray(CreatableReplicaAssignment[]::new);
        var topicId = cluster.create(assigned("t", assignments)).topicId();
        cluster.heartbeat(1, q -> q.wantFence(true));
        cluster.heartbeat(1, _ -> {});
        for (int id = 0; id < rejoined; id++) {
            cluster.expandIsr(topicId, id, cluster.partition("t", id));
        }
        assertThat(ledBy(cluster, 2)).isEqualTo(partitions);
    }

    private static long ledBy(TestCluster cluster, int broker) {
        var topic = Objects.requireNonNull(cluster.image().topics().topic("t"));
        return topic.partitions().values().stream().filter(p -> p.leader() == broker).count();
    }

    @Test
    void periodicCheckElectsPreferredReplicaInIsr() {
        moveLeadershipToBroker2(cluster, 2, 1);
        int epoch = cluster.partition("t", 0).leaderEpoch();

        cluster.advanceWith(LEADER_IMBALANCE_CHECK_MS - 1, 1, 2);
        assertThat(ledBy(cluster, 2)).isEqualTo(2);
        cluster.advanceWith(1, 1, 2);

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(1);
        assertThat(cluster.partition("t", 0).isr()).containsExactlyInAnyOrder(1, 2);
        assertThat(cluster.partition("t", 0).leaderEpoch()).isEqualTo(epoch + 1);
        assertThat(cluster.partition("t", 1).leader()).isEqualTo(2);
    }

    @Test
    void oneCheckElectsMoreThanOneBatchOfPartitions() {
        int partitions = PartitionControl.ELECTIONS_MAX + 1;
        moveLeadershipToBroker2(cluster, partitions, partitions);

        cluster.advanceWith(LEADER_IMBALANCE_CHECK_MS, 1, 2);

        assertThat(ledBy(cluster, 1)).isEqualTo(partitions);
    }

    @Test
    void doesNotElectWhenAutoRebalanceIsDisabled() {
        var disabled = TestCluster.withoutLeaderRebalance().brokers(1, 2);
        moveLeadershipToBroker2(disabled, 1, 1);

        disabled.advanceWith(3 * LEADER_IMBALANCE_CHECK_MS, 1, 2);

        assertThat(ledBy(disabled, 2)).isEqualTo(1);
    }

    @Test
    void electsPreferredReplicaInIsrOnRequest() {
        moveLeadershipToBroker2(cluster, 2, 1);

        assertThat(cluster.elect(0, "t", 0)).isZero();
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(1);
        assertThat(cluster.elect(0, "t", 0)).isEqualTo(ErrorCode.ELECTION_NOT_NEEDED.code());
        assertThat(cluster.elect(0, "t", 1))
                .isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE.code());
        assertThat(cluster.elect(0, "t", 7)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(cluster.partition("t", 1).leader()).isEqualTo(2);
    }
}
