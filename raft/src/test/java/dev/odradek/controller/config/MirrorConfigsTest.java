package dev.odradek.controller.config;

import static dev.odradek.metadata.TopicMirror.CONFIG;
import static dev.odradek.metadata.TopicMirror.SIZE_LIMIT;
import static dev.odradek.wire.ErrorCode.INVALID_CONFIG;
import static dev.odradek.wire.ErrorCode.NONE;
import static dev.odradek.wire.ErrorCode.POLICY_VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsRequest.CreatePartitionsTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirrorConfigsTest {
    private static final TopicMirror MIRROR =
            TopicMirror.copying("old:1", Uuid.ZERO, 5_000_000, 7, 1_000);
    private static final int SET = 0;
    private static final int DELETE = 1;

    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2, 3);

    @BeforeEach
    void createMirror() {
        assertThat(create("t", MIRROR, 0)).isEqualTo(NONE);
    }

    private ErrorCode create(String name, Object mirror, int sizeLimit) {
        var configs =
                List.of(
                        new CreatableTopicConfig().name(CONFIG).value(mirror.toString()),
                        new CreatableTopicConfig()
                                .name(SIZE_LIMIT)
                                .value(Integer.toString(sizeLimit)));
        return ErrorCode.of(
                cluster.create(
                                new CreatableTopic()
                                        .name(name)
                                        .numPartitions(1)
                                        .replicationFactor((short) 3)
                                        .configs(configs))
                        .errorCode());
    }

    private ErrorCode alter(int operation, String key, Object value) {
        return ErrorCode.of(
                cluster.alterConfig(
                        ConfigResource.Type.TOPIC, "t", key, operation, value.toString()));
    }

    @Test
    void createsOnlyReadOnlyMirrorsInTheFirstStage() {
        assertThat(create("u", MIRROR, 1)).isEqualTo(INVALID_CONFIG);
        assertThat(create("u", MIRROR.closing(), 0)).isEqualTo(INVALID_CONFIG);
        assertThat(create("u", "true", 0)).isEqualTo(INVALID_CONFIG);
        assertThat(create("u", TopicMirror.copying("old", Uuid.ZERO, 1, 1, Integer.MAX_VALUE), 0))
                .isEqualTo(INVALID_CONFIG);
        assertThat(create("__consumer_offsets", MIRROR, 0)).isEqualTo(INVALID_CONFIG);
    }

    @Test
    void startsAllPartitionsAtTheFirstEpoch() {
        var added = new CreatePartitionsTopic().name("t").count(2).assignments(null);
        cluster.call(Apis.CREATE_PARTITIONS, new CreatePartitionsRequest().topics(List.of(added)));

        assertThat(cluster.partition("t", 0).leaderEpoch()).isEqualTo(1_000);
        assertThat(cluster.partition("t", 1).leaderEpoch()).isEqualTo(1_000);
    }

    @Test
    void stagesOnlyAdvance() {
        TopicMirror halted = MIRROR.caughtUp(5).withMaxMessageBytes(9).halted("t-0: a gap");
        assertThat(alter(SET, CONFIG, halted)).isEqualTo(NONE);
        assertThat(TopicMirror.of(cluster.image(), "t")).isEqualTo(halted);
        assertThat(alter(SET, CONFIG, MIRROR)).isEqualTo(INVALID_CONFIG);
        assertThat(alter(SET, CONFIG, MIRROR.closing())).isEqualTo(INVALID_CONFIG);
        assertThat(alter(SET, CONFIG, halted.closing())).isEqualTo(NONE);
        assertThat(alter(SET, CONFIG, halted)).isEqualTo(INVALID_CONFIG);
    }

    @Test
    void rejectsTheStateOfAnotherCopy() {
        assertThat(alter(SET, CONFIG, TopicMirror.copying("old:1", Uuid.ZERO, 5_000_000, 8, 1_000)))
                .isEqualTo(INVALID_CONFIG);
    }

    @Test
    void staysReadOnlyUntilTheStop() {
        assertThat(alter(SET, SIZE_LIMIT, 100)).isEqualTo(POLICY_VIOLATION);
        assertThat(alter(DELETE, SIZE_LIMIT, "")).isEqualTo(POLICY_VIOLATION);
        assertThat(alter(DELETE, CONFIG, "")).isEqualTo(POLICY_VIOLATION);
        assertThat(alter(SET, "retention.ms", 100)).isEqualTo(NONE);
    }

    @Test
    void rejectsLateChangeAfterTheStop() {
        assertThat(alter(SET, CONFIG, MIRROR.closing())).isEqualTo(NONE);
        assertThat(alter(DELETE, CONFIG, "")).isEqualTo(NONE);

        assertThat(alter(SET, CONFIG, MIRROR.caughtUp(5))).isEqualTo(INVALID_CONFIG);
        assertThat(alter(SET, SIZE_LIMIT, 100)).isEqualTo(NONE);
    }
}
