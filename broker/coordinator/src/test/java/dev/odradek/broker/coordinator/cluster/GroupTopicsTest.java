package dev.odradek.broker.coordinator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.heartbeat.TopicHashCache;
import dev.odradek.groups.heartbeat.TopicsHash;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import dev.odradek.wire.metadata.UnfenceBrokerRecord;
import dev.odradek.wire.metadata.UnregisterBrokerRecord;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupTopicsTest {
    private static final Uuid ID = new Uuid(1, 1);

    private final GroupTopics topics = new GroupTopics(true);
    private ClusterImage image = ClusterImage.EMPTY;

    private boolean changesContent(Message record) {
        var delta = new ImageDelta(image);
        delta.replay(VersionedRecord.of(record, 0));
        image = delta.apply(new Provenance(image.provenance().offset() + 2, 0, 0));
        topics.onImage(delta, image);
        return topics.get().contentVersion() == topics.get().version();
    }

    @Test
    void groupsRecheckOnlyWhatTheirAssignmentsDependOn() {
        assertThat(changesContent(new RegisterBrokerRecord().brokerId(1).rack("a"))).isTrue();
        assertThat(changesContent(new TopicRecord().name("t").topicId(ID))).isTrue();
        assertThat(
                        changesContent(
                                new PartitionRecord()
                                        .topicId(ID)
                                        .replicas(List.of(1, 2))
                                        .isr(List.of(1, 2))
                                        .leader(1)))
                .isTrue();

        assertThat(
                        changesContent(
                                new PartitionChangeRecord().topicId(ID).isr(List.of(2)).leader(2)))
                .isFalse();
        assertThat(changesContent(new UnfenceBrokerRecord().id(1))).isFalse();

        assertThat(changesContent(new PartitionChangeRecord().topicId(ID).replicas(List.of(2, 3))))
                .isTrue();
        assertThat(changesContent(new RegisterBrokerRecord().brokerId(1).rack("b"))).isTrue();
        assertThat(changesContent(new RemoveTopicRecord().topicId(ID))).isTrue();
    }

    @Test
    void cachedHashEqualsComputedHash() {
        var random = new Random(1);
        var hashes = new TopicHashCache();
        Set<String> names = Set.of("t0", "t1");
        for (int step = 0; step < 500; step++) {
            Message change = random.nextInt(3) == 0 ? brokerChange(random) : topicChange(random);
            changesContent(change);

            assertThat(hashes.of(names, topics.get()))
                    .as("step %d: %s", step, change)
                    .isEqualTo(TopicsHash.of(names, topics.get()));
        }
    }

    private Message brokerChange(Random random) {
        int id = random.nextInt(3);
        return image.broker(id) != null && random.nextBoolean()
                ? new UnregisterBrokerRecord().brokerId(id)
                : new RegisterBrokerRecord()
                        .brokerId(id)
                        .rack(random.nextInt(4) == 0 ? null : "rack" + random.nextInt(3));
    }

    private Message topicChange(Random random) {
        String name = "t" + random.nextInt(2);
        TopicImage topic = image.topics().topic(name);
        if (topic == null) {
            return new TopicRecord().name(name).topicId(new Uuid(1, random.nextLong()));
        }
        if (random.nextInt(10) == 0) {
            return new RemoveTopicRecord().topicId(topic.id());
        }
        int index = random.nextInt(topic.partitions().size() + 1);
        int leader = random.nextInt(3);
        List<Integer> replicas = List.of(leader, (leader + 1) % 3);
        return topic.partition(index) == null
                ? new PartitionRecord()
                        .topicId(topic.id())
                        .partitionId(index)
                        .replicas(replicas)
                        .isr(replicas)
                        .leader(leader)
                : new PartitionChangeRecord()
                        .topicId(topic.id())
                        .partitionId(index)
                        .replicas(replicas)
                        .isr(replicas)
                        .leader(leader);
    }

    @ParameterizedTest
    @CsvSource({
        "true, V3_9_IV0, false",
        "true, V4_0_IV0, true",
        "false, V3_4_IV0, false",
        "false, V3_9_IV0, true"
    })
    void offsetsCarryTopicIdsOnlyIfAllReadersKnowThem(
            boolean servesOldClients, MetadataVersion level, boolean expected) {
        var configured = new GroupTopics(servesOldClients);
        var delta = new ImageDelta(image);
        delta.replay(
                VersionedRecord.of(
                        new FeatureLevelRecord()
                                .name(MetadataVersion.FEATURE_NAME)
                                .featureLevel(level.level()),
                        0));

        configured.onImage(delta, delta.apply(new Provenance(1, 0, 0)));

        assertThat(configured.get().offsetsCarryTopicIds()).isEqualTo(expected);
    }
}
