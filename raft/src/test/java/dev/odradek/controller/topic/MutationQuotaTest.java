package dev.odradek.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests topic requests from a client that has exceeded its controller mutation quota.
class MutationQuotaTest {
    private static final short EXCEEDED = ErrorCode.THROTTLING_QUOTA_EXCEEDED.code();

    private int remaining;

    private final MutationQuota quota =
            new MutationQuota() {
                @Override
                public ApiError take(int partitions) {
                    remaining -= partitions;
                    return remaining >= 0
                            ? ApiError.NONE
                            : new ApiError(ErrorCode.THROTTLING_QUOTA_EXCEEDED, null);
                }

                @Override
                public int throttleTimeMs() {
                    return remaining < 0 ? 77 : 0;
                }
            };
    private final TestCluster cluster = TestCluster.with((_, _) -> quota).brokers(1);

    private static CreateTopicsRequest.CreatableTopic topic(String name, int partitions) {
        return new CreateTopicsRequest.CreatableTopic()
                .name(name)
                .numPartitions(partitions)
                .replicationFactor((short) 1);
    }

    private void create(int allowed, List<CreateTopicsRequest.CreatableTopic> topics) {
        remaining = allowed;
        cluster.call(Apis.CREATE_TOPICS, new CreateTopicsRequest().topics(topics));
    }

    @Test
    void rejectsOnlyTopicsThatExceedQuota() {
        remaining = 5;
        var response =
                cluster.call(
                        Apis.CREATE_TOPICS,
                        new CreateTopicsRequest()
                                .topics(List.of(topic("a", 3), topic("b", 2), topic("c", 1))));

        assertThat(response.topics())
                .extracting(result -> result.errorCode())
                .containsExactly((short) 0, (short) 0, EXCEEDED);
        assertThat(response.throttleTimeMs()).isEqualTo(77);
        assertThat(cluster.image().topics().topic("b")).isNotNull();
        assertThat(cluster.image().topics().topic("c")).isNull();
    }

    @Test
    void createPartitionsChargesOnlyNewPartitions() {
        create(100, List.of(topic("a", 3), topic("b", 3)));
        remaining = 2;
        var response =
                cluster.call(
                        Apis.CREATE_PARTITIONS,
                        new CreatePartitionsRequest()
                                .topics(
                                        List.of(
                                                new CreatePartitionsRequest.CreatePartitionsTopic()
                                                        .name("a")
                                                        .count(5)
                                                        .assignments(null),
                                                new CreatePartitionsRequest.CreatePartitionsTopic()
                                                        .name("b")
                                                        .count(4)
                                                        .assignments(null))));

        assertThat(response.results())
                .extracting(result -> result.errorCode())
                .containsExactly((short) 0, EXCEEDED);
        assertThat(response.throttleTimeMs()).isEqualTo(77);
    }

    @Test
    void deleteTopicsChargesAllPartitions() {
        create(100, List.of(topic("a", 3), topic("b", 3)));
        remaining = 3;
        var response =
                cluster.call(
                        Apis.DELETE_TOPICS,
                        new DeleteTopicsRequest()
                                .topics(
                                        List.of(
                                                new DeleteTopicsRequest.DeleteTopicState()
                                                        .name("a"),
                                                new DeleteTopicsRequest.DeleteTopicState()
                                                        .name("b"))));

        assertThat(response.responses())
                .extracting(result -> result.errorCode())
                .containsExactly((short) 0, EXCEEDED);
        assertThat(response.throttleTimeMs()).isEqualTo(77);
        assertThat(cluster.image().topics().topic("b")).isNotNull();
    }
}
