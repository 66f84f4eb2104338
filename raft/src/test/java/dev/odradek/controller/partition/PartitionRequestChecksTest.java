package dev.odradek.controller.partition;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the less common cases of AlterPartition and of reassignments.
class PartitionRequestChecksTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3);
    private final Uuid topicId = cluster.create(assigned("t", assignment(0, 1, 2))).topicId();

    private PartitionRegistration partition() {
        return cluster.partition("t", 0);
    }

    private void fence(int... brokers) {
        for (int broker : brokers) {
            cluster.heartbeat(broker, request -> request.wantFence(true));
        }
    }

    /// Sends AlterPartition in version 2, which has no broker epochs.
    private ErrorCode propose(int recoveryState, Integer... isr) {
        var requested =
                new AlterPartitionRequest.PartitionData()
                        .leaderEpoch(partition().leaderEpoch())
                        .partitionEpoch(partition().partitionEpoch())
                        .leaderRecoveryState((byte) recoveryState)
                        .newIsr(List.of(isr));
        int leader = partition().leader();
        var request =
                new AlterPartitionRequest()
                        .brokerId(leader)
                        .brokerEpoch(cluster.broker(leader).epoch())
                        .topics(
                                List.of(
                                        new AlterPartitionRequest.TopicData()
                                                .topicId(topicId)
                                                .partitions(List.of(requested))));
        var response = requireNonNull(cluster.submit(Apis.ALTER_PARTITION, 2, request).get());
        return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    @Test
    void leaderMayStayInRecoveryOnlyWhileItIsAloneInTheIsr() {
        fence(2, 1);
        cluster.heartbeat(2, _ -> {});
        cluster.elect(1, "t", 0);
        cluster.heartbeat(1, _ -> {});

        assertThat(propose(1, 2)).isEqualTo(ErrorCode.NONE);
        assertThat(propose(1, 2, 1)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(propose(2, 2)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(propose(0, 2)).isEqualTo(ErrorCode.NONE);
        assertThat(propose(1, 2)).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @ParameterizedTest
    @CsvSource({"1, INVALID_REPLICATION_FACTOR", "2, NONE", "3, INVALID_REPLICATION_FACTOR"})
    void reassignmentCanBeRequiredToKeepTheReplicationFactor(int factor, ErrorCode expected) {
        var target =
                new AlterPartitionReassignmentsRequest.ReassignablePartition()
                        .replicas(List.of(3, 2, 1).subList(0, factor));
        var request =
                new AlterPartitionReassignmentsRequest()
                        .allowReplicationFactorChange(false)
                        .topics(
                                List.of(
                                        new AlterPartitionReassignmentsRequest.ReassignableTopic()
                                                .name("t")
                                                .partitions(List.of(target))));

        var response = cluster.call(Apis.ALTER_PARTITION_REASSIGNMENTS, request);

        assertThat(response.responses().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(expected.code());
    }

    @Test
    void listsTheReassignmentsOfTheRequestedTopicsThatExist() {
        cluster.reassign("t", List.of(3));
        var topics =
                Stream.of("unknown", "t")
                        .map(name ->
                                new ListPartitionReassignmentsRequest
                                                .ListPartitionReassignmentsTopics()
                                        .name(name)
                                        .partitionIndexes(List.of(0, 1)))
                        .toList();

        var response =
                cluster.call(
                        Apis.LIST_PARTITION_REASSIGNMENTS,
                        new ListPartitionReassignmentsRequest().topics(topics));

        assertThat(response.topics()).hasSize(1);
        assertThat(response.topics().getFirst().partitions().getFirst().addingReplicas())
                .containsExactly(3);
    }

    @Test
    void cancellationKeepsTheIsr() {
        cluster.reassign("t", List.of(3));

        cluster.reassign("t", null);

        assertThat(partition().isr()).containsExactly(1, 2);
    }

    @Test
    void cancellationDoesNotPresentALaggingReplicaAsComplete() {
        cluster.reassign("t", List.of(1, 2, 3));
        fence(1, 2);
        cluster.heartbeat(1, _ -> {});
        cluster.alterConfig(
                ConfigResource.Type.TOPIC, "t", "unclean.leader.election.enable", 0, "true");

        assertThat(cluster.reassign("t", null)).isZero();

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().leaderRecoveryState()).isEqualTo(LeaderRecoveryState.RECOVERING);
    }

    @Test
    void forcedElectionOfTheOnlyTargetCompletesTheReassignment() {
        cluster.reassign("t", List.of(3));
        fence(1, 2);

        assertThat(cluster.elect(1, "t", 0)).isZero();

        assertThat(partition().replicas()).containsExactly(3);
    }
}
