package dev.odradek.controller.partition;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.AssignReplicasToDirsResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests AssignReplicasToDirs (KIP-858), by which a broker reports the log directory of each
/// replica.
class ReplicaDirectoriesTest {
    private static final Uuid SECOND = new Uuid(3000, 3000);

    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2);
    private Uuid topicId = Uuid.ZERO;

    /// Creates one partition on brokers 3 and 1. Broker 3 is the leader and has two log
    /// directories.
    @BeforeEach
    void createTopic() {
        var request = cluster.registration(3, new Uuid(50, 3));
        request.logDirs().add(SECOND);
        cluster.epochs.put(3, cluster.call(Apis.BROKER_REGISTRATION, request).brokerEpoch());
        cluster.heartbeat(3, _ -> {});
        topicId = cluster.create(assigned("t", assignment(0, 3, 1))).topicId();
        assertThat(cluster.partition("t", 0).directories())
                .containsExactly(DirectoryId.UNASSIGNED, TestCluster.directory(1));
    }

    private AssignReplicasToDirsResponse assign(int broker, Uuid directory, Uuid id, int... all) {
        var topic = new AssignReplicasToDirsRequest.TopicData().topicId(id);
        for (int partition : all) {
            topic.partitions()
                    .add(new AssignReplicasToDirsRequest.PartitionData().partitionIndex(partition));
        }
        var wanted = new AssignReplicasToDirsRequest.DirectoryData().id(directory);
        wanted.topics().add(topic);
        var request =
                new AssignReplicasToDirsRequest()
                        .brokerId(broker)
                        .brokerEpoch(cluster.epochs.getOrDefault(broker, -1L));
        request.directories().add(wanted);
        return cluster.call(Apis.ASSIGN_REPLICAS_TO_DIRS, request);
    }

    private static List<Short> codes(AssignReplicasToDirsResponse response) {
        return response.directories().getFirst().topics().getFirst().partitions().stream()
                .map(p -> p.errorCode())
                .toList();
    }

    @Test
    void recordsAssignedDirectory() {
        assertThat(codes(assign(3, SECOND, topicId, 0))).containsExactly((short) 0);

        var partition = cluster.partition("t", 0);
        assertThat(partition.directories()).containsExactly(SECOND, TestCluster.directory(1));
        assertThat(partition.leader()).isEqualTo(3);
    }

    @Test
    void directoryFailureAffectsOnlyItsReplicas() {
        cluster.create(assigned("u", assignment(0, 3, 1)));
        assign(3, SECOND, topicId, 0);

        cluster.heartbeat(3, q -> q.offlineLogDirs().add(SECOND));

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(1);
        assertThat(cluster.partition("t", 0).isr()).containsExactly(1);
        assertThat(cluster.partition("u", 0).leader()).isEqualTo(3);
    }

    @Test
    void replicaInLostDirectoryLosesLeadershipAndLeavesIsr() {
        assertThat(codes(assign(3, DirectoryId.LOST, topicId, 0))).containsExactly((short) 0);

        var partition = cluster.partition("t", 0);
        assertThat(partition.directories())
                .containsExactly(DirectoryId.LOST, TestCluster.directory(1));
        assertThat(partition.leader()).isEqualTo(1);
        assertThat(partition.isr()).containsExactly(1);
    }

    @Test
    void electsTheLastLeaderOnceItIsAssignedToAnOnlineDirectory() {
        Uuid alone = cluster.create(assigned("u", assignment(0, 3))).topicId();
        assign(3, DirectoryId.LOST, alone, 0);
        assertThat(cluster.partition("u", 0).hasLeader()).isFalse();

        assign(3, SECOND, alone, 0);

        assertThat(cluster.partition("u", 0).leader()).isEqualTo(3);
    }

    @Test
    void rejectsUnknownReplicasAndStaleBrokerEpoch() {
        assertThat(codes(assign(2, TestCluster.directory(2), topicId, 0, 7)))
                .containsExactly(
                        ErrorCode.NOT_LEADER_OR_FOLLOWER.code(),
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(codes(assign(3, SECOND, new Uuid(1, 2), 0)))
                .containsExactly(ErrorCode.UNKNOWN_TOPIC_ID.code());
        cluster.epochs.put(3, 0L);
        assertThat(assign(3, SECOND, topicId, 0).errorCode())
                .isEqualTo(ErrorCode.STALE_BROKER_EPOCH.code());
        assertThat(cluster.partition("t", 0).directories().getFirst())
                .isEqualTo(DirectoryId.UNASSIGNED);
    }
}
