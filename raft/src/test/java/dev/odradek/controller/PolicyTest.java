package dev.odradek.controller;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.TopicPolicy.NewTopic;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests when the topic and config policies are called, which arguments they receive, and how their
/// results are applied.
class PolicyTest {
    private static final ApiError VIOLATION = new ApiError(ErrorCode.POLICY_VIOLATION, "no");
    private static final byte TOPIC = ConfigResource.Type.TOPIC.code();

    private record ConfigPolicyCall(
            ConfigResource resource, Map<String, Optional<String>> changes) {}

    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2);
    private final List<NewTopic> topics = new ArrayList<>();
    private final List<ConfigPolicyCall> configs = new ArrayList<>();

    private void installPolicies(ApiError error) {
        cluster.topicPolicy =
                topic -> {
                    topics.add(topic);
                    return error;
                };
        cluster.configPolicy =
                (resource, changes) -> {
                    configs.add(new ConfigPolicyCall(resource, Map.copyOf(changes)));
                    return error;
                };
    }

    private static CreatableTopic topic(String name, String key, String value) {
        var topic = new CreatableTopic().name(name).numPartitions(-1).replicationFactor((short) 2);
        topic.configs().add(new CreatableTopicConfig().name(key).value(value));
        return topic;
    }

    @Test
    void passesPartitionCountsOrAssignmentsToPolicy() {
        installPolicies(ApiError.NONE);

        assertThat(cluster.create(topic("t", "k", "v")).errorCode()).isZero();
        assertThat(cluster.create(assigned("a", assignment(0, 2, 1))).errorCode()).isZero();

        assertThat(topics)
                .containsExactly(
                        new NewTopic("t", 1, (short) 2, Map.of(), Map.of("k", "v")),
                        new NewTopic("a", 1, (short) 2, Map.of(0, List.of(2, 1)), Map.of()));
        assertThat(configs)
                .containsExactly(
                        new ConfigPolicyCall(
                                ConfigResource.topic("t"), Map.of("k", Optional.of("v"))));
    }

    @Test
    void returnsPolicyErrorAndCreatesNothing() {
        installPolicies(VIOLATION);

        var result = cluster.create("t", 1, 1);

        assertThat(result.errorCode()).isEqualTo(ErrorCode.POLICY_VIOLATION.code());
        assertThat(result.errorMessage()).isEqualTo("no");
        assertThat(cluster.image().topics().size()).isZero();
    }

    @Test
    void callsPolicyForValidateOnlyRequest() {
        installPolicies(VIOLATION);
        var request = new CreateTopicsRequest().validateOnly(true);
        request.topics().add(topic("t", "k", "v"));

        assertThat(cluster.call(Apis.CREATE_TOPICS, request).topics().getFirst().errorCode())
                .isEqualTo(ErrorCode.POLICY_VIOLATION.code());
    }

    @Test
    void doesNotCallPolicyForInvalidRequest() {
        installPolicies(VIOLATION);

        cluster.create("t", 1, 3);
        cluster.alterConfig(ConfigResource.Type.TOPIC, "nobody", "k", 0, "v");
        cluster.alterConfig(ConfigResource.Type.BROKER, "1", "k", 0, "bad");

        assertThat(topics).isEmpty();
        assertThat(configs).isEmpty();
    }

    @Test
    void passesExplicitChangesButNotImplicitDeletionsToPolicy() {
        cluster.create(topic("t", "old", "1"));
        cluster.alterConfig(ConfigResource.Type.TOPIC, "t", "same", 0, "2");
        installPolicies(ApiError.NONE);
        var requested = new AlterConfigsRequest.AlterConfigsResource();
        requested.resourceType(TOPIC).resourceName("t");
        requested.configs().add(new AlterConfigsRequest.AlterableConfig().name("same").value("2"));
        requested.configs().add(new AlterConfigsRequest.AlterableConfig().name("new").value("3"));
        var request = new AlterConfigsRequest();
        request.resources().add(requested);

        cluster.call(Apis.ALTER_CONFIGS, request);
        cluster.alterConfig(ConfigResource.Type.TOPIC, "t", "new", 1, "");

        var topic = ConfigResource.topic("t");
        assertThat(configs)
                .containsExactly(
                        new ConfigPolicyCall(topic, Map.of("new", Optional.of("3"))),
                        new ConfigPolicyCall(topic, Map.of("new", Optional.empty())));
        assertThat(cluster.image().configs().ofTopic("t")).containsOnlyKeys("same");
    }
}
