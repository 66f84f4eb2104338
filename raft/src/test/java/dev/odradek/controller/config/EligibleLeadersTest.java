package dev.odradek.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests eligible leader replicas (KIP-966): a replica that can win a clean election has all
/// acknowledged records.
class EligibleLeadersTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3);

    // The leader and the two followers of partition t-0.
    private int leader;
    private int first;
    private int second;

    /// Creates one partition on all three brokers with `min.insync.replicas=2`.
    @BeforeEach
    void createTopic() {
        cluster.create("t", 1, 3);
        setMinIsr(ConfigResource.Type.TOPIC, "t", 2);
        leader = cluster.partition("t", 0).leader();
        first = leader % 3 + 1;
        second = 6 - leader - first;
    }

    private void setMinIsr(ConfigResource.Type type, String name, int minIsr) {
        String value = Integer.toString(minIsr);
        assertThat(cluster.alterConfig(type, name, "min.insync.replicas", 0, value)).isZero();
    }

    private void setElrVersion(int level) {
        var request = new UpdateFeaturesRequest();
        request.featureUpdates()
                .add(
                        new UpdateFeaturesRequest.FeatureUpdateKey()
                                .feature("eligible.leader.replicas.version")
                                .maxVersionLevel((short) level)
                                .upgradeType((byte) (level == 0 ? 2 : 1)));
        assertThat(cluster.call(Apis.UPDATE_FEATURES, request).errorCode()).isZero();
    }

    private void fence(int broker) {
        cluster.heartbeat(broker, q -> q.wantFence(true));
    }

    private void fenceFollowers() {
        fence(first);
        fence(second);
    }

    @Test
    void keepsElrWhenMinIsrChangesOnLeaderlessPartition() {
        fenceFollowers();
        fence(leader);
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
        var eligible = cluster.partition("t", 0).elr();
        assertThat(eligible).containsExactlyInAnyOrder(leader, second);

        setMinIsr(ConfigResource.Type.TOPIC, "t", 1);
        setMinIsr(ConfigResource.Type.BROKER, "", 2);

        assertThat(cluster.partition("t", 0).elr()).isEqualTo(eligible);
        cluster.heartbeat(first, _ -> {});
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
        cluster.heartbeat(second, _ -> {});
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(second);
        // The new leader can now commit alone, so the other eligible replica may fall behind.
        assertThat(cluster.partition("t", 0).elr()).isEmpty();
    }

    @Test
    void keepsElrAlthoughFirstPartitionHasOneReplica() {
        cluster.create("u", 2, 3);
        setMinIsr(ConfigResource.Type.TOPIC, "u", 2);
        cluster.reassign("u", List.of(cluster.partition("u", 0).leader()));
        assertThat(cluster.partition("u", 0).replicas()).hasSize(1);

        fenceFollowers();

        assertThat(cluster.partition("u", 1).elr()).containsExactly(second);
    }

    @Test
    void clearsElrWhenLowerMinIsrLetsLeaderCommitAlone() {
        fenceFollowers();
        assertThat(cluster.partition("t", 0).elr()).containsExactly(second);

        setMinIsr(ConfigResource.Type.TOPIC, "t", 3);
        assertThat(cluster.partition("t", 0).elr()).containsExactly(second);

        setMinIsr(ConfigResource.Type.TOPIC, "t", 1);
        assertThat(cluster.partition("t", 0).elr()).isEmpty();
    }

    @Test
    void lowerClusterMinIsrClearsElrOnlyForTopicsWithoutOverride() {
        setMinIsr(ConfigResource.Type.BROKER, "", 2);
        cluster.create("u", 2, 3);
        fenceFollowers();
        assertThat(cluster.partition("u", 0).elr()).hasSize(1);

        setMinIsr(ConfigResource.Type.BROKER, "", 1);

        assertThat(cluster.partition("u", 0).elr()).isEmpty();
        assertThat(cluster.partition("u", 1).elr()).isEmpty();
        assertThat(cluster.partition("t", 0).elr()).hasSize(1);
    }

    /// Simulates a replaced disk: the broker reports its previous epoch but starts with empty logs.
    @Test
    void removesReplicaWithMissingDirectoryFromElr() {
        fenceFollowers();
        long secondEpoch = cluster.broker(second).epoch();
        assertThat(cluster.partition("t", 0).elr()).containsExactly(second);

        cluster.restart(second, secondEpoch, new Uuid(3000, 3000));

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(leader);
        assertThat(cluster.partition("t", 0).elr()).isEmpty();
    }

    /// The replica's files may reappear in another directory.
    @Test
    void keepsLastEligibleReplicaWithMissingDirectory() {
        fenceFollowers();
        cluster.restart(second, -1);
        fence(second);
        fence(leader);
        assertThat(cluster.partition("t", 0).elr()).containsExactly(leader);

        cluster.restart(leader, cluster.broker(leader).epoch(), new Uuid(3000, 3000));

        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
        assertThat(cluster.partition("t", 0).elr()).containsExactly(leader);
    }

    @Test
    void prefersEligibleReplicaOverUncleanlyRestartedLeader() {
        fenceFollowers();
        fence(leader);
        long secondEpoch = cluster.broker(second).epoch();

        cluster.restart(leader, -1);
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
        assertThat(cluster.partition("t", 0).elr()).containsExactly(second);

        // Only the process crashed, so the broker reports its previous epoch.
        cluster.restart(second, secondEpoch);
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(second);
    }

    @Test
    void disablingFeatureKeepsElrOfLeaderlessPartitions() {
        fenceFollowers();
        cluster.create("led", 1, 1);
        fence(leader);
        setElrVersion(0);

        // The first broker to return is not eligible.
        cluster.heartbeat(first, _ -> {});
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
        cluster.heartbeat(second, _ -> {});

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(second);
        assertThat(cluster.partition("t", 0).isr()).containsExactly(second);
    }

    @Test
    void electsLastIsrMemberOfPartitionThatWasLeaderlessBeforeFeatureWasEnabled() {
        setElrVersion(0);
        fenceFollowers();
        fence(leader);
        setElrVersion(1);
        cluster.heartbeat(first, _ -> {});
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();

        cluster.restart(leader, -1);

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(leader);
    }

    /// The first restart is clean, and moves the replica from the ISR to the ELR.
    @Test
    void electsLastElrMemberOfPartitionThatWasLeaderlessBeforeFeatureWasEnabled() {
        setElrVersion(0);
        fenceFollowers();
        fence(leader);
        setElrVersion(1);
        cluster.restartFenced(leader, cluster.broker(leader).epoch());
        assertThat(cluster.partition("t", 0).elr()).containsExactly(leader);

        cluster.restart(leader, -1);

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(leader);
    }

    @Test
    void electsLastKnownLeaderAfterFeatureIsDisabled() {
        fenceFollowers();
        cluster.restart(second, -1);
        fence(leader);
        cluster.restartFenced(leader, -1);
        assertThat(cluster.partition("t", 0).elr()).isEmpty();
        setElrVersion(0);

        cluster.heartbeat(leader, _ -> {});

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(leader);
    }

    /// The earlier leader lacks everything that was written after its failure.
    @Test
    void forgetsLastKnownLeaderWhenAnotherIsElectedWhileFeatureIsDisabled() {
        fenceFollowers();
        fence(leader);
        setElrVersion(0);
        cluster.heartbeat(second, _ -> {});
        setElrVersion(1);
        cluster.heartbeat(leader, _ -> {});
        fence(second);

        cluster.restart(second, -1);

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(second);
    }

    @Test
    void doesNotElectLastKnownLeaderWhileItIsFenced() {
        fenceFollowers();
        cluster.restartFenced(second, -1);
        fence(leader);

        cluster.restartFenced(leader, -1);

        assertThat(cluster.partition("t", 0).elr()).isEmpty();
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
    }
}
