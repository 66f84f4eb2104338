package dev.odradek.broker.plugin.kafka;

import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ConfigPolicy;
import dev.odradek.controller.spi.TopicPolicy;
import dev.odradek.controller.spi.TopicPolicy.NewTopic;
import dev.odradek.wire.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls custom policies the way Kafka's controller does. Source: Kafka 4.3.1
/// ReplicationControlManager and ConfigurationControlManager.
final class Policies {
    private static final Logger log = LoggerFactory.getLogger(Policies.class);

    private Policies() {}

    static TopicPolicy forTopics(Plugin<CreateTopicPolicy> policy) {
        return topic -> evaluate(policy, instance -> instance.validate(metadata(topic)));
    }

    /// As in Kafka, the policy gets either the replica assignments or the partition count and
    /// replication factor.
    private static CreateTopicPolicy.RequestMetadata metadata(NewTopic topic) {
        boolean isAssigned = !topic.assignments().isEmpty();
        return new CreateTopicPolicy.RequestMetadata(
                topic.name(),
                isAssigned ? null : topic.partitions(),
                isAssigned ? null : topic.replicationFactor(),
                isAssigned ? topic.assignments() : null,
                topic.configs());
    }

    static ConfigPolicy forConfigs(Plugin<AlterConfigPolicy> policy) {
        return (resource, changes) -> {
            var type = ConfigResource.Type.forId(resource.type().code());
            Map<String, String> values = new HashMap<>();
            changes.forEach((key, value) -> values.put(key, value.orElse(null)));
            var metadata =
                    new AlterConfigPolicy.RequestMetadata(
                            new ConfigResource(type, resource.name()), values);
            return evaluate(
                    policy,
                    instance -> {
                        try {
                            instance.validate(metadata);
                        } catch (ConfigException e) {
                            throw new org.apache.kafka.common.errors.InvalidConfigurationException(
                                    e.getMessage());
                        }
                    });
        };
    }

    /// Runs a policy and returns its error for the client, or NONE if it accepts the request. If
    /// the policy fails unexpectedly, the cause is logged and the client gets UNKNOWN_SERVER_ERROR
    /// without details.
    private static <T> ApiError evaluate(Plugin<T> policy, Consumer<T> validation) {
        try {
            var _ =
                    policy.call(instance -> {
                        validation.accept(instance);
                        return true;
                    });
            return ApiError.NONE;
        } catch (Throwable thrown) {
            var error = org.apache.kafka.common.requests.ApiError.fromThrowable(thrown);
            if (error.is(Errors.UNKNOWN_SERVER_ERROR)) {
                log.error("Policy {} failed with an unexpected error", policy, thrown);
            }
            return new ApiError(ErrorCode.of(error.error().code()), error.message());
        }
    }
}
