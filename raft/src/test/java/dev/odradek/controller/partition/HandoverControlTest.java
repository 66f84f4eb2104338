package dev.odradek.controller.partition;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ElectLeadersRequest;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests planned leader changes. Brokers 1 and 2 cooperate, and broker 3 behaves like Kafka.
class HandoverControlTest {
    private static final RawTaggedField TAG = PrivateTag.HANDOVER.field(new byte[0]);

    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3);
    private Uuid topicId = Uuid.ZERO;

    private void create(Integer... replicas) {
        topicId = cluster.create(assigned("t", assignment(0, replicas))).topicId();
        advance(1_000);
    }

    private void configure(String name, String value) {
        cluster.alterConfig(ConfigResource.Type.TOPIC, "t", name, 0, value);
    }

    private List<PartitionId> heartbeat(int broker) {
        return requests(broker).stream().map(HandoverTag.Request::partition).toList();
    }

    private List<HandoverTag.Request> requests(int broker) {
        var response = cluster.heartbeat(broker, q -> q.unknownTaggedFields(List.of(TAG)));
        return HandoverTag.read(PrivateTag.HANDOVER.find(response.unknownTaggedFields()));
    }

    private void advance(long ms) {
        for (long left = ms; left > 0; left -= 1_000) {
            cluster.advanceWith(1_000, 3);
            heartbeat(1);
            heartbeat(2);
        }
    }

    private PartitionRegistration partition() {
        return cluster.partition("t", 0);
    }

    private void handOver(Integer... isr) {
        cluster.expandIsr(topicId, 0, partition(), List.of(isr), TAG);
    }

    @Test
    void removesLeaderOnlyWhenItIsReady() {
        create(1, 2);
        cluster.reassign("t", List.of(2));
        advance(60_000);
        assertThat(partition().leader()).isEqualTo(1);

        handOver(1, 2);
        assertThat(partition().replicas()).containsExactly(2);
    }

    @Test
    void replacesFencedLeaderWithoutHandover() {
        create(1, 2);
        cluster.reassign("t", List.of(2));
        cluster.heartbeat(1, q -> q.wantFence(true));

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().isReassigning()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancellationKeepsAddedLeaderUntilOriginalReplicaTakesOver(boolean isOriginalInSync) {
        create(3);
        configure("unclean.leader.election.enable", "true");
        cluster.reassign("t", List.of(1, 2));
        cluster.expandIsr(topicId, 0, partition(), List.of(3, 1));
        cluster.elect(0, "t", 0);
        if (!isOriginalInSync) {
            cluster.expandIsr(topicId, 0, partition(), List.of(1));
        }

        assertThat(cluster.reassign("t", null)).isZero();
        assertThat(partition().leader()).isEqualTo(1);

        handOver(1, 3);
        assertThat(partition().replicas()).containsExactly(3);
        assertThat(partition().isReassigning()).isFalse();
    }

    @Test
    void leaderRebalanceWaitsForLeader() {
        create(1, 2);
        cluster.reassign("t", List.of(2, 1));
        advance(TestCluster.LEADER_IMBALANCE_CHECK_MS);
        assertThat(heartbeat(1)).containsExactly(new PartitionId(topicId, 0));
        assertThat(partition().leader()).isEqualTo(1);

        handOver(1, 2);
        assertThat(partition().leader()).isEqualTo(2);
        assertThat(heartbeat(1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestedElectionRespondsAfterHandoverOrTimeout(boolean leaderResponds) {
        create(1, 2);
        cluster.reassign("t", List.of(2, 1));
        var response =
                cluster.submit(
                        Apis.ELECT_LEADERS, 2, new ElectLeadersRequest().topicPartitions(null));
        advance(1_000);
        assertThat(response.get()).isNull();
        assertThat(partition().leader()).isEqualTo(1);

        if (leaderResponds) {
            handOver(1, 2);
        }
        advance(leaderResponds ? 1_000 : RequestedElections.HANDOVER_MS_MAX);

        assertThat(partition().leader()).isEqualTo(2);
        var topic = Objects.requireNonNull(response.get()).replicaElectionResults().getFirst();
        assertThat(topic.partitionResult().getFirst().errorCode()).isZero();
    }

    @Test
    void requestedElectionWaitsAgainIfPreferredReplicaChanges() {
        create(1, 2, 3);
        cluster.reassign("t", List.of(2, 1, 3));
        var response =
                cluster.submit(
                        Apis.ELECT_LEADERS, 2, new ElectLeadersRequest().topicPartitions(null));

        cluster.reassign("t", List.of(3, 1, 2));
        advance(3_000);
        assertThat(partition().leader()).isEqualTo(1);

        handOver(1, 2, 3);
        assertThat(partition().leader()).isEqualTo(3);
        advance(1_000);
        assertThat(response.get()).isNotNull();
    }

    @Test
    void electionThatTimesOutCompletesWaitingReassignment() {
        create(1, 2, 3);
        cluster.reassign("t", List.of(2, 3));
        var _ =
                cluster.submit(
                        Apis.ELECT_LEADERS, 2, new ElectLeadersRequest().topicPartitions(null));

        advance(RequestedElections.HANDOVER_MS_MAX + 1_000);

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().replicas()).containsExactly(2, 3);
    }

    @Test
    void newControllerWaitsForHandoverBeforeFirstHeartbeat() {
        create(1, 2);
        cluster.reassign("t", List.of(2, 1));
        cluster.loseLeadership(2);
        cluster.lead(3);

        var _ =
                cluster.submit(
                        Apis.ELECT_LEADERS, 2, new ElectLeadersRequest().topicPartitions(null));

        assertThat(heartbeat(1)).containsExactly(new PartitionId(topicId, 0));
        handOver(1, 2);
        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void newControllerStopsWaitingForALeaderThatTurnsOutNotToCooperate() {
        create(3, 2);
        cluster.reassign("t", List.of(2, 3));
        cluster.loseLeadership(2);
        cluster.lead(3);
        var _ =
                cluster.submit(
                        Apis.ELECT_LEADERS, 2, new ElectLeadersRequest().topicPartitions(null));
        assertThat(partition().leader()).isEqualTo(3);

        cluster.heartbeat(3, _ -> {});

        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void replacesKafkaLeaderAtOnceIfItsHighWatermarkAdvances() {
        create(3);
        cluster.reassign("t", List.of(1));
        cluster.expandIsr(topicId, 0, partition());

        assertThat(partition().replicas()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicaThatJoinedAtStalledHighWatermarkMustStayInSync(boolean controllerChanges) {
        create(3);
        configure("min.insync.replicas", "2");
        cluster.reassign("t", List.of(1));
        cluster.expandIsr(topicId, 0, partition());
        advance(15_000);
        cluster.expandIsr(topicId, 0, partition(), List.of(3));
        cluster.expandIsr(topicId, 0, partition());
        if (controllerChanges) {
            cluster.loseLeadership(2);
            cluster.lead(3);
        }

        advance(29_000);
        assertThat(partition().leader()).isEqualTo(3);
        advance(2_000);
        assertThat(partition().replicas()).containsExactly(1);
    }

    @Test
    void duplicateOfDeclinedProposalElectsNoLeader() {
        create(1, 2);
        cluster.reassign("t", List.of(2, 1));
        PartitionRegistration declined = partition();
        handOver(1, 2);
        handOver(1, 2);
        assertThat(partition()).isEqualTo(declined);
        advance(TestCluster.LEADER_IMBALANCE_CHECK_MS);

        cluster.expandIsr(topicId, 0, declined, List.of(1, 2), TAG);
        cluster.expandIsr(topicId, 0, declined, List.of(1, 2), TAG);
        assertThat(partition().leader()).isEqualTo(1);

        handOver(1, 2);
        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void onlyRequestedElectionIsUrgent() {
        create(1, 2);
        cluster.reassign("t", List.of(2, 1));
        advance(TestCluster.LEADER_IMBALANCE_CHECK_MS);
        assertThat(requests(1)).extracting(HandoverTag.Request::isUrgent).containsExactly(false);

        var _ =
                cluster.submit(
                        Apis.ELECT_LEADERS, 2, new ElectLeadersRequest().topicPartitions(null));
        assertThat(requests(1)).extracting(HandoverTag.Request::isUrgent).containsExactly(true);
    }

    @Test
    void urgencyFollowsTheListThatEarlierReleasesRead() {
        var id = new PartitionId(topicId, 7);
        byte[] plain = HandoverTag.write(List.of(new HandoverTag.Request(id, false)));

        assertThat(plain).hasSize(1 + 16 + 4);
        assertThat(HandoverTag.write(List.of(new HandoverTag.Request(id, true)))).startsWith(plain);
    }
}
