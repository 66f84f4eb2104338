package dev.odradek.broker.share.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.share.deadletter.DeadLetterRoute.Destination;
import dev.odradek.broker.share.deadletter.DeadLetterRoute.Unusable;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadLetterRouteTest {
    private static final Uuid ID = new Uuid(3, 4);
    private static final ConfigResource GROUP = ConfigResource.group("g");
    private static final String ENABLE = "errors.deadletterqueue.group.enable";
    private static final String NO_PREFIX = "errors.deadletterqueue.topic.name.prefix=";

    private ClusterImage image = ClusterImage.EMPTY;

    private void replay(Message record) {
        var delta = new ImageDelta(image);
        delta.replay(VersionedRecord.of(record, 0));
        image = delta.apply(new Provenance(0, 1, 0));
    }

    private void set(ConfigResource resource, String name, String value) {
        replay(
                new ConfigRecord()
                        .resourceType(resource.type().code())
                        .resourceName(resource.name())
                        .name(name)
                        .value(value));
    }

    private void select(String topic) {
        set(GROUP, "errors.deadletterqueue.topic.name", topic);
    }

    /// Creates and selects an enabled topic with one partition for each leader.
    private void create(String topic, int... leaders) {
        replay(new TopicRecord().name(topic).topicId(ID));
        for (int i = 0; i < leaders.length; i++) {
            List<Integer> replicas = List.of(1, 2);
            replay(
                    new PartitionRecord()
                            .topicId(ID)
                            .partitionId(i)
                            .leader(leaders[i])
                            .replicas(replicas)
                            .isr(replicas));
        }
        set(ConfigResource.topic(topic), ENABLE, "true");
        select(topic);
    }

    private static BrokerConfig broker(String... overrides) {
        return BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of(overrides)));
    }

    private DeadLetterRoute route(int partition, String... overrides) {
        return DeadLetterRoute.find(image, broker(overrides), "g", partition);
    }

    private static void assertUnusable(DeadLetterRoute route, String advice) {
        assertThat(route)
                .isInstanceOfSatisfying(
                        Unusable.class, each -> assertThat(each.problem()).contains(advice));
    }

    @Test
    void choosesSourcePartitionModuloPartitionCount() {
        create("dlq.t", 1, 2, PartitionRegistration.NO_LEADER);
        set(ConfigResource.topic("dlq.t"), "max.message.bytes", "5000");
        set(GROUP, "errors.deadletterqueue.copy.record.enable", "true");

        assertThat(route(4))
                .isEqualTo(new Destination(new TopicPartition("dlq.t", 1), ID, 2, 5000, true));
        assertThat(route(5))
                .isEqualTo(new DeadLetterRoute.Leaderless(new TopicPartition("dlq.t", 2)));
    }

    @Test
    void requiresEnabledTopic() {
        create("dlq.t", 1);
        set(ConfigResource.topic("dlq.t"), ENABLE, "false");

        assertUnusable(route(0), ENABLE + "=true");
    }

    @Test
    void requiresPrefixUnlessItIsEmpty() {
        create("failed", 1);

        assertUnusable(route(0), "does not begin with dlq.");
        assertThat(route(0, NO_PREFIX)).isInstanceOf(Destination.class);
    }

    @Test
    void neverUsesInternalTopic() {
        create("__consumer_offsets", 1);

        assertUnusable(route(0, NO_PREFIX), "not a valid name");
    }

    @Test
    void createsTopicOnlyIfAllowed() {
        select("dlq.t");

        assertUnusable(route(0), "does not exist");
        assertThat(route(0, "errors.deadletterqueue.auto.create.topics.enable=true"))
                .isEqualTo(new DeadLetterRoute.Missing("dlq.t"));
    }

    @Test
    void hasNoRouteWithoutNameOrWithNoOpManager() {
        assertThat(route(0)).isInstanceOf(DeadLetterRoute.None.class);

        create("dlq.t", 1);

        assertThat(
                        route(
                                0,
                                "group.share.dlq.manager.class.name="
                                        + ShareGroupSettings.NO_OP_DLQ_MANAGER))
                .isInstanceOf(DeadLetterRoute.None.class);
    }

    @Test
    void recordsEnterArchivingOnlyFromShareVersion2() {
        assertThat(usesDeadLetterTopic(2)).isFalse();

        select("dlq.t");

        assertThat(usesDeadLetterTopic(1)).isFalse();
        assertThat(usesDeadLetterTopic(2)).isTrue();
    }

    private boolean usesDeadLetterTopic(int shareVersion) {
        return ShareFetchConfig.of(broker(), image.configs().of(GROUP), shareVersion)
                .usesDeadLetterTopic();
    }

    @Test
    void rejectsMirror() {
        create("dlq.t", 1);
        set(
                ConfigResource.topic("dlq.t"),
                TopicMirror.CONFIG,
                TopicMirror.copying("old:1", Uuid.ZERO, 5_000_000, 7, 1_000).toString());

        assertUnusable(route(0), "read-only mirror");
    }
}
