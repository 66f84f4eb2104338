package dev.odradek.controller.topic;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsRequest.CreatePartitionsAssignment;
import dev.odradek.wire.message.CreatePartitionsRequest.CreatePartitionsTopic;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TopicControlTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3, 4);

    private static short code(ErrorCode code) {
        return code.code();
    }

    private short create(CreatableTopic topic) {
        return cluster.create(topic).errorCode();
    }

    private static CreatableTopic topic(String name) {
        return new CreatableTopic().name(name).numPartitions(1).replicationFactor((short) 1);
    }

    @Test
    void responseContainsTopicIdCountsAndConfigs() {
        var result = cluster.create("t", 3, 2);

        assertThat(result.errorCode()).isZero();
        assertThat(result.errorMessage()).isNull();
        assertThat(result.numPartitions()).isEqualTo(3);
        assertThat(result.replicationFactor()).isEqualTo((short) 2);
        assertThat(Objects.requireNonNull(result.configs())).hasSize(1);
        var topic = Objects.requireNonNull(cluster.image().topics().topic(result.topicId()));
        assertThat(topic.partitions()).hasSize(3);
        assertThat(topic.partitions().values())
                .allMatch(p ->
                        p.replicas().equals(p.isr())
                                && p.leader() == p.replicas().getFirst()
                                && p.leaderEpoch() == 0
                                && p.partitionEpoch() == 0
                                && p.directories()
                                        .equals(
                                                p.replicas().stream()
                                                        .map(TestCluster::directory)
                                                        .toList()));
    }

    private List<Short> addPartitions(CreatePartitionsTopic... topics) {
        var request = new CreatePartitionsRequest().validateOnly(true).topics(List.of(topics));
        return cluster.call(Apis.CREATE_PARTITIONS, request).results().stream()
                .map(result -> result.errorCode())
                .toList();
    }

    private static CreatePartitionsTopic increaseTo(String name, int count) {
        return new CreatePartitionsTopic().name(name).count(count).assignments(null);
    }

    @Test
    void rejectsPartitionWhoseDirectoryNameWouldBeTooLong() {
        String name = "t".repeat(249);
        cluster.create(name, 1, 1);
        for (int count = 10_000; count <= 100_000; count += 10_000) {
            assertThat(grow(increaseTo(name, count))).isZero();
        }

        assertThat(grow(increaseTo(name, 100_001))).isEqualTo(code(ErrorCode.INVALID_PARTITIONS));
    }

    @Test
    void partitionAddedDuringAReassignmentGetsTheTargetReplicationFactor() {
        cluster.create(TestCluster.assigned("t", TestCluster.assignment(0, 1, 2)));
        cluster.reassign("t", List.of(3, 4));

        assertThat(grow(increaseTo("t", 2))).isZero();

        assertThat(cluster.partition("t", 1).replicas()).hasSize(2);
        for (List<Integer> brokers : List.of(List.of(1, 2), List.of(1, 2, 3, 4))) {
            var manual =
                    new CreatePartitionsRequest.CreatePartitionsAssignment().brokerIds(brokers);
            assertThat(addPartitions(increaseTo("t", 3).assignments(List.of(manual))))
                    .containsExactly(code(ErrorCode.NONE));
        }
    }

    private short grow(CreatePartitionsTopic topic) {
        var request = new CreatePartitionsRequest().topics(List.of(topic));
        return cluster.call(Apis.CREATE_PARTITIONS, request).results().getFirst().errorCode();
    }

    @Test
    void limitsNewPartitionsAcrossAllTopicsOfARequest() {
        cluster.create("a", 1, 1);
        cluster.create("b", 1, 1);

        assertThat(
                        addPartitions(
                                increaseTo("a", 5_001),
                                increaseTo("b", 5_001),
                                increaseTo("absent", 50_000)))
                .containsExactly((short) 0, (short) 0, code(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(addPartitions(increaseTo("a", 5_001), increaseTo("b", 5_002)))
                .containsExactly(
                        code(ErrorCode.POLICY_VIOLATION), code(ErrorCode.POLICY_VIOLATION));
    }

    @Test
    void rejectsManualAssignmentToFullyCordonedBroker() {
        short invalid = code(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        create(assigned("t", assignment(0, 1)));
        cluster.heartbeat(2, beat -> beat.cordonedLogDirs(List.of(TestCluster.directory(2))));
        var onCordoned = new CreatePartitionsAssignment().brokerIds(List.of(2));

        assertThat(create(assigned("new", assignment(0, 1, 2)))).isEqualTo(invalid);
        assertThat(addPartitions(increaseTo("t", 2).assignments(List.of(onCordoned))))
                .containsExactly(invalid);
        assertThat(cluster.reassign("t", List.of(2))).isEqualTo(invalid);

        cluster.heartbeat(2, beat -> beat.cordonedLogDirs(List.of()));
        assertThat(cluster.reassign("t", List.of(2))).isZero();
    }

    @Test
    void findsACollisionAmongSimilarNames() {
        List.of("_a.b.c", "_a.b_c.d", "_a_b.c_", ".a_b_cc")
                .forEach(name -> cluster.create(name, 1, 1));

        for (String name : List.of(".a_b_c", ".a_b.c_d", "_a.b.c.")) {
            assertThat(create(topic(name)))
                    .as(name)
                    .isEqualTo(code(ErrorCode.INVALID_TOPIC_EXCEPTION));
        }
        assertThat(create(topic("_a_b"))).isEqualTo(code(ErrorCode.NONE));
    }

    @Test
    void rejectsInvalidTopicsWithKafkaErrorCodes() {
        cluster.create("a.b", 1, 1);

        assertThat(create(topic("a.b"))).isEqualTo(code(ErrorCode.TOPIC_ALREADY_EXISTS));
        assertThat(create(topic("a_b"))).isEqualTo(code(ErrorCode.INVALID_TOPIC_EXCEPTION));
        assertThat(create(topic("a b"))).isEqualTo(code(ErrorCode.INVALID_TOPIC_EXCEPTION));
        assertThat(create(topic(""))).isEqualTo(code(ErrorCode.INVALID_TOPIC_EXCEPTION));
        assertThat(create(topic(".."))).isEqualTo(code(ErrorCode.INVALID_TOPIC_EXCEPTION));
        assertThat(create(topic("x".repeat(250))))
                .isEqualTo(code(ErrorCode.INVALID_TOPIC_EXCEPTION));
        assertThat(create(topic("__cluster_metadata"))).isEqualTo(code(ErrorCode.INVALID_REQUEST));
        assertThat(create(topic("t").numPartitions(0)))
                .isEqualTo(code(ErrorCode.INVALID_PARTITIONS));
        assertThat(create(topic("t").numPartitions(-2)))
                .isEqualTo(code(ErrorCode.INVALID_PARTITIONS));
        assertThat(create(topic("t").replicationFactor((short) 0)))
                .isEqualTo(code(ErrorCode.INVALID_REPLICATION_FACTOR));
        assertThat(create(topic("t").replicationFactor((short) 5)))
                .isEqualTo(code(ErrorCode.INVALID_REPLICATION_FACTOR));
        assertThat(create(topic("t").numPartitions(10_001)))
                .isEqualTo(code(ErrorCode.POLICY_VIOLATION));
        var bad = topic("t");
        bad.configs().add(new CreatableTopicConfig().name("k").value("bad"));
        assertThat(create(bad)).isEqualTo(code(ErrorCode.INVALID_CONFIG));
        var without = topic("t");
        without.configs().add(new CreatableTopicConfig().name("k").value(null));
        assertThat(create(without)).isEqualTo(code(ErrorCode.INVALID_CONFIG));
        assertThat(cluster.image().topics().topic("t")).isNull();
    }

    @Test
    void rejectsInvalidAssignmentsWithKafkaErrorCodes() {
        short invalid = code(ErrorCode.INVALID_REPLICA_ASSIGNMENT);

        assertThat(create(assigned("t", assignment(0, 1), assignment(0, 2)))).isEqualTo(invalid);
        assertThat(create(assigned("t", assignment(1, 1)))).isEqualTo(invalid);
        assertThat(create(assigned("t", assignment(0)))).isEqualTo(invalid);
        assertThat(create(assigned("t", assignment(0, 1, 1)))).isEqualTo(invalid);
        assertThat(create(assigned("t", assignment(0, 17)))).isEqualTo(invalid);
        assertThat(create(assigned("t", assignment(0, 1, 2), assignment(1, 1)))).isEqualTo(invalid);
        assertThat(create(assigned("t", assignment(0, 1)).numPartitions(1)))
                .isEqualTo(code(ErrorCode.INVALID_REQUEST));
        assertThat(create(assigned("t", assignment(0, 1)).replicationFactor((short) 1)))
                .isEqualTo(code(ErrorCode.INVALID_REQUEST));
        assertThat(create(assigned("t", assignment(0, 2, 1), assignment(1, 1, 3)))).isZero();
        var partition = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(partition.replicas()).containsExactly(2, 1);
    }

    @Test
    void rejectsOnlyDuplicateTopicsInRequest() {
        var request = new CreateTopicsRequest();
        request.topics().addAll(List.of(topic("twice"), topic("once"), topic("twice")));

        var results = cluster.call(Apis.CREATE_TOPICS, request).topics();

        assertThat(results).hasSize(2);
        assertThat(results)
                .anyMatch(r -> r.name().equals("once") && r.errorCode() == 0)
                .anyMatch(r ->
                        r.name().equals("twice")
                                && r.errorCode() == code(ErrorCode.INVALID_REQUEST));
    }

    @Test
    void validateOnlyChangesNothing() {
        var request = new CreateTopicsRequest().validateOnly(true);
        request.topics().add(topic("t"));

        assertThat(cluster.call(Apis.CREATE_TOPICS, request).topics().getFirst().errorCode())
                .isZero();
        assertThat(cluster.image().topics().topic("t")).isNull();
    }

    @Test
    void spreadsReplicasOverRacksAndLeadersOverBrokers() {
        cluster.create("t", 40, 2);

        var leaders = new HashMap<Integer, Integer>();
        var topic = Objects.requireNonNull(cluster.image().topics().topic("t"));
        for (var partition : topic.partitions().values()) {
            leaders.merge(partition.leader(), 1, Integer::sum);
            var racks = new HashSet<Integer>();
            partition.replicas().forEach(id -> racks.add(id % 2));
            assertThat(racks).hasSize(2);
        }
        assertThat(leaders.keySet()).containsExactlyInAnyOrder(1, 2, 3, 4);
    }

    @Test
    void usesFencedBrokersOnlyAsLastResortAndNeverAsLeaders() {
        cluster.register(5);
        cluster.create("narrow", 8, 4);
        cluster.create("wide", 8, 5);

        var narrow = Objects.requireNonNull(cluster.image().topics().topic("narrow"));
        assertThat(narrow.partitions().values()).noneMatch(p -> p.replicas().contains(5));
        var wide = Objects.requireNonNull(cluster.image().topics().topic("wide"));
        assertThat(wide.partitions().values())
                .allMatch(p -> p.replicas().contains(5) && !p.isr().contains(5) && p.leader() != 5);
    }

    @Test
    void partitionCountCanOnlyIncrease() {
        cluster.create("t", 2, 2);

        assertThat(grow("t", 2)).isEqualTo(code(ErrorCode.INVALID_PARTITIONS));
        assertThat(grow("t", 1)).isEqualTo(code(ErrorCode.INVALID_PARTITIONS));
        assertThat(grow("nobody", 3)).isEqualTo(code(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(grow("t", 5)).isZero();
        assertThat(Objects.requireNonNull(cluster.image().topics().topic("t")).partitions())
                .hasSize(5)
                .allSatisfy((_, p) -> assertThat(p.replicas()).hasSize(2));
    }

    private short grow(String name, int count) {
        var request = new CreatePartitionsRequest();
        request.topics()
                .add(
                        new CreatePartitionsRequest.CreatePartitionsTopic()
                                .name(name)
                                .count(count)
                                .assignments(null));
        return cluster.call(Apis.CREATE_PARTITIONS, request).results().getFirst().errorCode();
    }

    @Test
    void deletesTopicsAndTheirConfigsByNameOrId() {
        var a = cluster.create("a", 1, 1);
        cluster.create("b", 1, 1);
        cluster.alterConfig(ConfigResource.Type.TOPIC, "b", "retention.ms", 0, "5");
        var request = new DeleteTopicsRequest();
        request.topics()
                .add(new DeleteTopicsRequest.DeleteTopicState().name(null).topicId(a.topicId()));
        request.topics().add(new DeleteTopicsRequest.DeleteTopicState().name("b"));
        request.topics().add(new DeleteTopicsRequest.DeleteTopicState().name("c"));
        request.topics()
                .add(new DeleteTopicsRequest.DeleteTopicState().name(null).topicId(new Uuid(1, 2)));
        request.topics()
                .add(new DeleteTopicsRequest.DeleteTopicState().name("d").topicId(new Uuid(1, 2)));

        var results = cluster.call(Apis.DELETE_TOPICS, request).responses();

        assertThat(results).hasSize(5);
        assertThat(results.stream().map(r -> r.errorCode()))
                .containsExactlyInAnyOrder(
                        (short) 0,
                        (short) 0,
                        code(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
                        code(ErrorCode.UNKNOWN_TOPIC_ID),
                        code(ErrorCode.INVALID_REQUEST));
        assertThat(cluster.image().topics().size()).isZero();
        assertThat(cluster.image().configs().ofTopic("b")).isEmpty();
    }

    @Test
    void setsAppendsAndSubtractsConfigs() {
        cluster.create("t", 1, 1);
        var topic = ConfigResource.Type.TOPIC;

        assertThat(cluster.alterConfig(topic, "t", "cleanup.policy", 2, "compact")).isZero();
        assertThat(cluster.image().configs().ofTopic("t"))
                .containsEntry("cleanup.policy", "delete,compact");
        assertThat(cluster.alterConfig(topic, "t", "cleanup.policy", 3, "delete")).isZero();
        assertThat(cluster.image().configs().ofTopic("t"))
                .containsEntry("cleanup.policy", "compact");
        assertThat(cluster.alterConfig(topic, "t", "retention.ms", 2, "1"))
                .isEqualTo(code(ErrorCode.INVALID_CONFIG));
        assertThat(cluster.alterConfig(topic, "t", "k", 0, "bad"))
                .isEqualTo(code(ErrorCode.INVALID_CONFIG));
        assertThat(cluster.alterConfig(topic, "nobody", "k", 0, "v"))
                .isEqualTo(code(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(cluster.alterConfig(ConfigResource.Type.BROKER, "77", "k", 0, "v"))
                .isEqualTo(code(ErrorCode.BROKER_ID_NOT_REGISTERED));
        assertThat(
                        cluster.alterConfig(
                                ConfigResource.Type.BROKER, "1", "min.insync.replicas", 0, "2"))
                .isEqualTo(code(ErrorCode.INVALID_CONFIG));
        assertThat(cluster.alterConfig(ConfigResource.Type.UNKNOWN, "x", "k", 0, "v"))
                .isEqualTo(code(ErrorCode.UNSUPPORTED_VERSION));
    }

    @Test
    void trimsWhitespaceInConfigValues() {
        cluster.create("t", 1, 1);
        var topic = ConfigResource.Type.TOPIC;

        assertThat(cluster.alterConfig(topic, "t", "min.insync.replicas", 0, " 1")).isZero();
        assertThat(cluster.image().configs().ofTopic("t"))
                .containsEntry("min.insync.replicas", "1");

        cluster.alterConfig(topic, "t", "cleanup.policy", 0, "compact , delete");
        assertThat(cluster.alterConfig(topic, "t", "cleanup.policy", 3, "delete,")).isZero();
        assertThat(cluster.image().configs().ofTopic("t"))
                .containsEntry("cleanup.policy", "compact");
    }

    @Test
    void onlyLeaderCanAlterIsr() {
        var result = cluster.create("t", 1, 3);
        var before = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        int leader = before.leader();

        assertThat(alterIsr(result.topicId(), before.replicas().get(1), 0, leader))
                .isEqualTo(code(ErrorCode.INVALID_REQUEST));
        assertThat(alterIsr(result.topicId(), leader, 0, 17))
                .isEqualTo(code(ErrorCode.INVALID_REQUEST));
        assertThat(alterIsr(result.topicId(), leader, 9, leader))
                .isEqualTo(code(ErrorCode.NOT_CONTROLLER));
        assertThat(alterIsr(result.topicId(), leader, 0, leader)).isZero();

        var after = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(after.isr()).containsExactly(leader);
        assertThat(after.partitionEpoch()).isEqualTo(1);
        assertThat(after.leaderEpoch()).isZero();
        assertThat(alterIsr(result.topicId(), leader, 0, leader))
                .isEqualTo(code(ErrorCode.INVALID_UPDATE_VERSION));
    }

    private short alterIsr(Uuid topicId, int brokerId, int partitionEpoch, int... isr) {
        var known = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        var partition =
                new AlterPartitionRequest.PartitionData()
                        .partitionIndex(0)
                        .leaderEpoch(known.leaderEpoch())
                        .partitionEpoch(partitionEpoch);
        for (int member : isr) {
            partition
                    .newIsrWithEpochs()
                    .add(new AlterPartitionRequest.BrokerState().brokerId(member).brokerEpoch(-1));
        }
        var topic = new AlterPartitionRequest.TopicData().topicId(topicId);
        topic.partitions().add(partition);
        var request =
                new AlterPartitionRequest()
                        .brokerId(brokerId)
                        .brokerEpoch(cluster.epochs.getOrDefault(brokerId, -1L));
        request.topics().add(topic);
        return cluster.call(Apis.ALTER_PARTITION, request)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode();
    }

    @Test
    void startsListsAndCancelsReassignment() {
        create(assigned("t", assignment(0, 1, 2)));
        var topic = Objects.requireNonNull(cluster.image().topics().topic("t"));

        assertThat(cluster.reassign("t", List.of(3, 4))).isZero();
        var reassigning = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(reassigning.replicas()).containsExactly(3, 4, 1, 2);
        assertThat(reassigning.addingReplicas()).containsExactly(3, 4);
        assertThat(reassigning.removingReplicas()).containsExactly(1, 2);
        var ongoing =
                cluster.call(
                        Apis.LIST_PARTITION_REASSIGNMENTS,
                        new ListPartitionReassignmentsRequest().topics(null));
        assertThat(ongoing.topics()).hasSize(1);

        assertThat(cluster.reassign("t", null)).isZero();
        var reverted = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(reverted.replicas()).containsExactly(1, 2);
        assertThat(reverted.isReassigning()).isFalse();
        assertThat(cluster.reassign("t", null))
                .isEqualTo(code(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS));
        assertThat(topic.id()).isNotEqualTo(Uuid.ZERO);
    }

    @Test
    void cancelingReassignmentRemovesAddedReplicasFromIsrAndLeadership() {
        Uuid topicId = cluster.create(assigned("t", assignment(0, 1, 2))).topicId();
        cluster.reassign("t", List.of(3, 4));
        int epoch = cluster.partition("t", 0).partitionEpoch();
        assertThat(alterIsr(topicId, 1, epoch, 1, 2, 3)).isZero();
        cluster.heartbeat(1, q -> q.wantFence(true));
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(3);

        assertThat(cluster.reassign("t", null)).isZero();

        var reverted = cluster.partition("t", 0);
        assertThat(reverted.replicas()).containsExactly(1, 2);
        assertThat(reverted.isr()).containsExactly(2);
        assertThat(reverted.leader()).isEqualTo(2);
    }

    @Test
    void rejectsCancellationThatNeedsUncleanElection() {
        Uuid topicId = cluster.create(assigned("t", assignment(0, 1))).topicId();
        cluster.reassign("t", List.of(3, 4));
        int epoch = cluster.partition("t", 0).partitionEpoch();
        assertThat(alterIsr(topicId, 1, epoch, 1, 3)).isZero();
        cluster.heartbeat(1, q -> q.wantFence(true));
        cluster.heartbeat(1, _ -> {});

        assertThat(cluster.reassign("t", null))
                .isEqualTo(code(ErrorCode.INVALID_REPLICA_ASSIGNMENT));
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(3);

        cluster.alterConfig(
                ConfigResource.Type.TOPIC, "t", "unclean.leader.election.enable", 0, "true");
        assertThat(cluster.reassign("t", null)).isZero();
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(3);

        cluster.expandIsr(topicId, 0, cluster.partition("t", 0));
        assertThat(cluster.partition("t", 0).replicas()).containsExactly(1);
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(1);
    }

    /// If the adding and removing lists only compared the last two assignments, the reassignment
    /// would wait for replicas that are being removed.
    @Test
    void replacedReassignmentCompletesOrRevertsToOriginalReplicas() {
        create(assigned("t", assignment(0, 1)));

        assertThat(cluster.reassign("t", List.of(2, 3))).isZero();
        assertThat(cluster.reassign("t", List.of(3))).isZero();
        var reassigning = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(reassigning.replicas()).containsExactly(3, 1, 2);
        assertThat(reassigning.addingReplicas()).containsExactly(2, 3);
        assertThat(reassigning.removingReplicas()).containsExactly(1, 2);
        assertThat(cluster.reassign("t", null)).isZero();
        var reverted = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(reverted.replicas()).containsExactly(1);

        assertThat(cluster.reassign("t", List.of(2, 3))).isZero();
        assertThat(cluster.reassign("t", List.of(3))).isZero();
        Uuid topicId = Objects.requireNonNull(cluster.image().topics().topic("t")).id();
        int epoch =
                Objects.requireNonNull(cluster.image().topics().partition("t", 0)).partitionEpoch();
        alterIsr(topicId, 1, epoch, 1, 3);
        var moved = Objects.requireNonNull(cluster.image().topics().partition("t", 0));
        assertThat(moved.replicas()).containsExactly(3);
        assertThat(moved.isReassigning()).isFalse();
    }

    @Test
    void recordVersionsFollowMetadataVersion() {
        var old = TestCluster.at(MetadataVersion.MINIMUM).brokers(1);
        old.create("t", 1, 1);
        old.advance(11_000);

        assertThat(
                        old.log.records.stream()
                                .map(r -> r.message().getClass().getSimpleName() + r.version()))
                .contains("RegisterBrokerRecord1", "PartitionRecord0", "PartitionChangeRecord0");

        cluster.create("t", 1, 1);
        assertThat(
                        cluster.log.records.stream()
                                .map(r -> r.message().getClass().getSimpleName() + r.version()))
                .contains(
                        "RegisterBrokerRecord4",
                        "BrokerRegistrationChangeRecord0",
                        "TopicRecord0",
                        "PartitionRecord2");
    }
}
