package dev.odradek.broker.coordinator.cluster;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.registration;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.ShardState;
import dev.odradek.broker.coordinator.TestFeatures;
import dev.odradek.broker.coordinator.TestGroups;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A shard exists exactly while this broker leads its partition and has the log.
class CoordinatorElectionsTest {
    private static final String TOPIC = InternalTopics.GROUP_OFFSETS;
    private static final List<Integer> REPLICAS = List.of(BROKER, 2);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    @AutoClose private final TestLogs logs = TestLogs.inMemory(tasks);
    private final Partition partition = logs.partition(TOPIC, 0, LogConfig.defaults());
    private final Partitions partitions = new Partitions();
    private final CoordinatorRuntime<?> groups =
            TestGroups.open(
                    BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of())),
                    clock,
                    tasks,
                    1);
    private final CoordinatorElections elections =
            new CoordinatorElections(
                    BROKER,
                    partitions,
                    List.of(groups),
                    tasks.queue("metadata", 10),
                    TestFeatures::latest);
    private ClusterImage image = ClusterImage.EMPTY;

    @BeforeEach
    void lead() {
        partitions.add(partition);
        partition.apply(registration(BROKER, 0, REPLICAS, REPLICAS));
        publish(
                new TopicRecord().name(TOPIC).topicId(TOPIC_ID),
                new PartitionRecord()
                        .partitionId(0)
                        .topicId(TOPIC_ID)
                        .replicas(REPLICAS)
                        .isr(REPLICAS)
                        .leader(BROKER)
                        .leaderEpoch(0)
                        .partitionEpoch(0));
        assertThat(groups.count(ShardState.ACTIVE)).isOne();
    }

    @Test
    void takesThePartitionCountFromTheTopic() {
        assertThat(groups.partitionCount()).isOne();
    }

    @Test
    void resignsWhenAnotherBrokerIsElected() {
        elect(2);

        assertThat(groups.partitions()).isEmpty();
    }

    @Test
    void resignsWhenTheReplicaIsRemoved() {
        publish(change().replicas(List.of(2)).isr(List.of(2)).leader(2));

        assertThat(groups.partitions()).isEmpty();
    }

    @Test
    void resignsWhenTheTopicIsDeleted() {
        publish(new RemoveTopicRecord().topicId(TOPIC_ID));

        assertThat(groups.partitions()).isEmpty();
    }

    @Test
    void deletesTheCommittedOffsetsOfADeletedTopic() {
        var orders = new Uuid(5, 6);
        publish(new TopicRecord().name("orders").topicId(orders));
        var topic =
                new OffsetCommitRequest.OffsetCommitRequestTopic()
                        .name("orders")
                        .partitions(
                                List.of(new OffsetCommitRequest.OffsetCommitRequestPartition()));
        groups.submitLocal(
                Apis.OFFSET_COMMIT,
                9,
                new OffsetCommitRequest().groupId("g").topics(List.of(topic)),
                _ -> {});
        tasks.runDue();
        assertThat(partition.log().logEndOffset()).isOne();

        publish(new RemoveTopicRecord().topicId(orders));

        assertThat(partition.log().logEndOffset()).as("the offset and its tombstone").isEqualTo(2);
    }

    @Test
    void resignsWhenTheLogIsOffline() {
        partitions.remove(partition.topicPartition());

        publish(change().isr(List.of(BROKER)));

        assertThat(groups.partitions()).isEmpty();
    }

    @Test
    void loadsAfterTheWriteThatDelaysTheLeaderEpoch() {
        elect(2);

        partition.writeAsFollower(
                1,
                0,
                _ -> {
                    elect(BROKER);
                    assertThat(groups.partitions()).isEmpty();
                    return true;
                });
        tasks.runDue();

        assertThat(groups.count(ShardState.ACTIVE)).isOne();
    }

    @Test
    void queriesOnlyLoadedShards() {
        var all = groups.queryAll(_ -> "state");
        var absent = groups.query(1, _ -> "state");
        tasks.runDue();

        assertThat(all).isCompletedWithValue(List.of("state"));
        assertThat(absent).isCompletedWithValue(Optional.empty());
    }

    private void elect(int leader) {
        int epoch = requireNonNull(image.topics().partition(TOPIC, 0)).leaderEpoch() + 1;
        partition.apply(registration(leader, epoch, REPLICAS, REPLICAS));
        publish(change().leader(leader));
    }

    private static PartitionChangeRecord change() {
        return new PartitionChangeRecord().partitionId(0).topicId(TOPIC_ID);
    }

    private void publish(Message... records) {
        var delta = new ImageDelta(image);
        for (Message record : records) {
            delta.replay(VersionedRecord.of(record, 0));
        }
        image = delta.apply(Provenance.NONE);
        elections.onImage(delta, image);
        tasks.runDue();
    }
}
