package dev.odradek.controller.partition;

import static dev.odradek.controller.TestCluster.UNCLEAN_ELECTION_CHECK_MS;
import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that a replica that may lack acknowledged records is elected only if unclean election is
/// enabled or requested.
class UncleanElectionTest {
    private static final String ENABLE = "unclean.leader.election.enable";

    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2);
    private Uuid topicId = Uuid.ZERO;

    /// Fences both brokers. Broker 1 is the last to leave the ISR.
    @BeforeEach
    void loseTheLeader() {
        topicId = cluster.create(assigned("t", assignment(0, 1, 2))).topicId();
        cluster.heartbeat(2, q -> q.wantFence(true));
        cluster.heartbeat(1, q -> q.wantFence(true));
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
    }

    private void enable(ConfigResource.Type type, String name, boolean value) {
        assertThat(cluster.alterConfig(type, name, ENABLE, 0, Boolean.toString(value))).isZero();
    }

    private void assertLedUncleanlyBy2() {
        var partition = cluster.partition("t", 0);
        assertThat(partition.leader()).isEqualTo(2);
        assertThat(partition.isr()).containsExactly(2);
        assertThat(partition.leaderRecoveryState()).isEqualTo(LeaderRecoveryState.RECOVERING);
    }

    @Test
    void staysLeaderlessWhenTopicDisablesUncleanElection() {
        enable(ConfigResource.Type.BROKER, "", true);
        enable(ConfigResource.Type.TOPIC, "t", false);

        cluster.advanceWith(2 * UNCLEAN_ELECTION_CHECK_MS, 2);
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();

        cluster.heartbeat(1, _ -> {});
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(1);
        assertThat(cluster.partition("t", 0).leaderRecoveryState())
                .isEqualTo(LeaderRecoveryState.RECOVERED);
    }

    @Test
    void electsUnfencedReplicaImmediatelyWhenEnabledForCluster() {
        enable(ConfigResource.Type.BROKER, "", true);

        cluster.heartbeat(2, _ -> {});

        assertLedUncleanlyBy2();
    }

    @Test
    void electsAtNextCheckAfterTopicEnablesUncleanElection() {
        cluster.heartbeat(2, _ -> {});
        enable(ConfigResource.Type.TOPIC, "t", true);

        cluster.advanceWith(UNCLEAN_ELECTION_CHECK_MS, 2);

        assertLedUncleanlyBy2();
    }

    @Test
    void electsImmediatelyOnRequest() {
        assertThat(cluster.elect(1, "t", 0))
                .isEqualTo(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE.code());
        cluster.heartbeat(2, _ -> {});
        assertThat(cluster.elect(0, "t", 0))
                .isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE.code());

        assertThat(cluster.elect(1, "t", 0)).isZero();

        assertLedUncleanlyBy2();
        assertThat(cluster.elect(1, "t", 0)).isEqualTo(ErrorCode.ELECTION_NOT_NEEDED.code());
    }

    @Test
    void alterPartitionMarksLeaderRecovered() {
        cluster.heartbeat(2, _ -> {});
        cluster.elect(1, "t", 0);
        cluster.heartbeat(1, _ -> {});
        assertLedUncleanlyBy2();

        cluster.expandIsr(topicId, 0, cluster.partition("t", 0));

        assertThat(cluster.partition("t", 0).isr()).containsExactlyInAnyOrder(1, 2);
        assertThat(cluster.partition("t", 0).leaderRecoveryState())
                .isEqualTo(LeaderRecoveryState.RECOVERED);
    }
}
