package dev.odradek.controller;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataWeight;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsResponse.CreatableTopicResult;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest.DeleteTopicState;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class MetadataLimitTest {
    private static final long LIMIT_BYTES = 100_000;
    private static final short REJECTED = ErrorCode.POLICY_VIOLATION.code();

    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2);

    @Test
    void rejectsTopicsAtTheLimitUntilSomeAreDeleted() {
        int created = 0;
        while (create("t" + created, 2).errorCode() == 0) {
            assertThat(MetadataWeight.of(cluster.image())).isLessThanOrEqualTo(LIMIT_BYTES);
            created++;
        }
        assertThat(MetadataWeight.of(cluster.image())).isGreaterThan(LIMIT_BYTES * 9 / 10);
        assertThat(create("next", 2).errorMessage())
                .contains("odradek.metadata.max.bytes is 100000");
        assertThat(cluster.image().topics().size()).isEqualTo(created);

        var deletion = new DeleteTopicsRequest().topics(List.of(new DeleteTopicState().name("t0")));
        call("alice", Apis.DELETE_TOPICS, deletion);

        assertThat(create("next", 2).errorCode()).isZero();
    }

    @Test
    void countsWhatUnlimitedUsersCreateButDoesNotLimitThem() {
        assertThat(create("first", 1).errorCode()).isZero();

        assertThat(cluster.create("large", 100, 1).errorCode()).isZero();

        assertThat(create("second", 1).errorCode()).isEqualTo(REJECTED);
    }

    @Test
    void configsCanBeChangedButNotGrownAtTheLimit() {
        create("t", 1);
        assertThat(configure("1")).isZero();
        cluster.create("large", 100, 1);

        assertThat(configure("604800000")).isZero();
        assertThat(configure("x".repeat(1_000))).isEqualTo(REJECTED);
    }

    @Test
    void tokensOfOneUserLeaveRoomForOthers() {
        int created = 0;
        while (createToken("alice") == 0) {
            assertThat(++created).isLessThan(10);
        }

        assertThat(created).isPositive();
        assertThat(createToken("alice")).isEqualTo(REJECTED);
        assertThat(createToken("bob")).isZero();
        assertThat(create("t", 1).errorCode()).isZero();
    }

    private CreatableTopicResult create(String name, int partitions) {
        var topic =
                new CreatableTopic()
                        .name(name)
                        .numPartitions(partitions)
                        .replicationFactor((short) 1);
        return call("alice", Apis.CREATE_TOPICS, new CreateTopicsRequest().topics(List.of(topic)))
                .topics()
                .getFirst();
    }

    private short configure(String value) {
        var resource =
                new AlterConfigsResource()
                        .resourceType(ConfigResource.Type.TOPIC.code())
                        .resourceName("t")
                        .configs(List.of(new AlterableConfig().name("k").value(value)));
        return call(
                        "alice",
                        Apis.INCREMENTAL_ALTER_CONFIGS,
                        new IncrementalAlterConfigsRequest().resources(List.of(resource)))
                .responses()
                .getFirst()
                .errorCode();
    }

    private short createToken(String user) {
        var request =
                new CreateDelegationTokenRequest()
                        .ownerPrincipalType("User")
                        .ownerPrincipalName(user);
        return call(user, Apis.CREATE_DELEGATION_TOKEN, request).errorCode();
    }

    private <Q extends Message, R extends Message> R call(String user, Api<Q, R> api, Q request) {
        var response = new AtomicReference<R>();
        var context =
                new ControllerContext(
                        api.highestVersion(), new Principal("User", user), "", true, false);
        cluster.controller.submit(api, context.limitedTo(LIMIT_BYTES), request, response::set);
        cluster.settle();
        return requireNonNull(response.get());
    }
}
