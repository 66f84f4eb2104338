package dev.odradek.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredTopicsTest {
    private static final TopicRestore RESTORE =
            new TopicRestore(false, new Uuid(5, 6), 1_007, 1_000_042);
    private static final int SET = 0;
    private static final int DELETE = 1;

    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3);

    private static CreatableTopic topic(String name, Object restore) {
        return new CreatableTopic()
                .name(name)
                .numPartitions(2)
                .replicationFactor((short) 3)
                .configs(
                        List.of(
                                new CreatableTopicConfig()
                                        .name(TopicRestore.CONFIG)
                                        .value(restore.toString())));
    }

    private ErrorCode create(String name, Object restore) {
        return ErrorCode.of(cluster.create(topic(name, restore)).errorCode());
    }

    private ErrorCode alter(String name, int operation, Object value) {
        return ErrorCode.of(
                cluster.alterConfig(
                        ConfigResource.Type.TOPIC,
                        name,
                        TopicRestore.CONFIG,
                        operation,
                        value.toString()));
    }

    @Test
    void createsTheTopicWithItsOldIdAndOnlyTheLeaderInTheIsr() {
        assertThat(cluster.create(topic("t", RESTORE)).topicId()).isEqualTo(RESTORE.topicId());

        PartitionRegistration partition = cluster.partition("t", 1);
        assertThat(partition.replicas()).hasSize(3);
        assertThat(partition.isr()).containsExactly(partition.leader());
        assertThat(partition.leaderEpoch()).isEqualTo(1_007);
        assertThat(TopicRestore.of(cluster.image(), "t")).isEqualTo(RESTORE);
    }

    @Test
    void onlyEverAdvancesTheProducerIds() {
        assertThat(create("t", RESTORE)).isEqualTo(ErrorCode.NONE);
        assertThat(create("u", new TopicRestore(false, new Uuid(7, 8), 0, 17)))
                .isEqualTo(ErrorCode.NONE);

        assertThat(cluster.image().nextProducerId()).isEqualTo(1_000_042);
    }

    @Test
    void neverGivesTwoTopicsOneId() {
        var both =
                new CreateTopicsRequest().topics(List.of(topic("t", RESTORE), topic("u", RESTORE)));
        assertThat(cluster.call(Apis.CREATE_TOPICS, both).topics())
                .allMatch(result -> result.errorCode() == ErrorCode.INVALID_REQUEST.code());

        assertThat(create("t", RESTORE)).isEqualTo(ErrorCode.NONE);
        assertThat(create("u", RESTORE)).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true",
                "recorded:AAAAAAAAAAUAAAAAAAAABg:1:1",
                "recording:AAAAAAAAAAAAAAAAAAAAAA:1:1",
                "recording:AAAAAAAAAAAAAAAAAAAAAQ:1:1",
                "recording:AAAAAAAAAAUAAAAAAAAABg:-1:1",
                "recording:AAAAAAAAAAUAAAAAAAAABg:2147483647:1",
                "recording:AAAAAAAAAAUAAAAAAAAABg:1:9223372036854775807",
                "recording:id:1:1"
            })
    void rejectsInvalidValues(String value) {
        assertThat(create("t", value)).isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    @Test
    void theConfigOnlyPassesThroughItsStages() {
        cluster.create("ordinary", 1, 1);
        assertThat(alter("ordinary", SET, RESTORE)).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(create("t", RESTORE)).isEqualTo(ErrorCode.NONE);

        assertThat(alter("t", DELETE, "")).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(alter("t", SET, new TopicRestore(true, RESTORE.topicId(), 1_007, 9_000_000)))
                .isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(alter("t", SET, RESTORE.recorded())).isEqualTo(ErrorCode.NONE);
        assertThat(alter("t", SET, RESTORE)).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(alter("t", DELETE, "")).isEqualTo(ErrorCode.NONE);
        assertThat(TopicRestore.of(cluster.image(), "t")).isNull();
    }
}
