package dev.odradek.controller.partition;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests ISR eligibility (KIP-841, KIP-903) and the effects of ISR changes.
class InSyncReplicasTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3, 4);

    @BeforeEach
    void createTopicLedByBroker1() {
        cluster.create(assigned("t", assignment(0, 1, 2, 3)));
    }

    /// Requests, as the leader, that all replicas join the ISR.
    private short expand() {
        var topic = Objects.requireNonNull(cluster.image().topics().topic("t"));
        return cluster.expandIsr(topic.id(), 0, cluster.partition("t", 0))
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode();
    }

    @Test
    void rejectsFencedReplicaUntilUnfenced() {
        cluster.heartbeat(3, q -> q.wantFence(true));

        assertThat(expand()).isEqualTo(ErrorCode.INELIGIBLE_REPLICA.code());
        assertThat(cluster.partition("t", 0).isr()).containsExactly(1, 2);

        cluster.heartbeat(3, _ -> {});
        assertThat(expand()).isZero();
        assertThat(cluster.partition("t", 0).isr()).containsExactly(1, 2, 3);
    }

    @Test
    void rejectsReplicaInControlledShutdown() {
        cluster.heartbeat(3, q -> q.wantShutDown(true));

        assertThat(expand()).isEqualTo(ErrorCode.INELIGIBLE_REPLICA.code());
    }

    @Test
    void rejectsReplicaWithStaleBrokerEpoch() {
        long before = cluster.broker(3).epoch();
        cluster.restart(3, -1);
        long now = cluster.epochs.getOrDefault(3, -1L);
        cluster.epochs.put(3, before);

        assertThat(expand()).isEqualTo(ErrorCode.INELIGIBLE_REPLICA.code());

        cluster.epochs.put(3, now);
        assertThat(expand()).isZero();
    }

    @Test
    void returnsNewLeaderElectedWhenExpansionCompletesReassignment() {
        cluster.reassign("t", List.of(4, 2, 3));
        assertThat(cluster.partition("t", 0).replicas()).containsExactly(4, 2, 3, 1);

        assertThat(expand()).isEqualTo(ErrorCode.NEW_LEADER_ELECTED.code());

        var moved = cluster.partition("t", 0);
        assertThat(moved.replicas()).containsExactly(4, 2, 3);
        assertThat(moved.isr()).containsExactlyInAnyOrder(4, 2, 3);
        assertThat(moved.leader()).isEqualTo(4);
        assertThat(moved.isReassigning()).isFalse();
    }

    /// Any other response would tell the leader that the ISR is what this deposed controller knows.
    @Test
    void returnsNotControllerToLeaderWithNewerPartitionState() {
        var topic = Objects.requireNonNull(cluster.image().topics().topic("t"));
        var known = cluster.partition("t", 0);
        var newer =
                new PartitionRegistration(
                        known.replicas(),
                        known.directories(),
                        List.of(1),
                        List.of(),
                        List.of(),
                        1,
                        LeaderRecoveryState.RECOVERED,
                        known.leaderEpoch(),
                        known.partitionEpoch() + 1,
                        List.of(),
                        List.of());

        var response = cluster.expandIsr(topic.id(), 0, newer);

        assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(ErrorCode.NOT_CONTROLLER.code());
    }

    @Test
    void reassignmentToFewerReplicasWaitsForLaggingTarget() {
        cluster.heartbeat(3, q -> q.wantFence(true));

        cluster.reassign("t", List.of(1, 3));
        assertThat(cluster.partition("t", 0).isr()).containsExactly(1, 2);

        cluster.heartbeat(3, _ -> {});
        assertThat(expand()).isZero();
        assertThat(cluster.partition("t", 0).replicas()).containsExactly(1, 3);
    }
}
