package dev.odradek.controller.spi;

import java.util.List;
import java.util.Map;

/// A custom policy for new topics. It is called for topics that passed all other checks, even for
/// validate-only requests. Source: Kafka CreateTopicPolicy.
@FunctionalInterface
public interface TopicPolicy {
    /// Allows every topic.
    TopicPolicy NONE = _ -> ApiError.NONE;

    /// A topic that is about to be created.
    ///
    /// @param assignments the replicas of each partition if the client assigned them, otherwise
    ///   empty
    /// @param configs the configs that the client specified
    record NewTopic(
            String name,
            int partitions,
            short replicationFactor,
            Map<Integer, List<Integer>> assignments,
            Map<String, String> configs) {}

    /// Called on the controller's task queue. Must not throw.
    ///
    /// @return [ApiError#NONE] if the topic may be created
    ApiError check(NewTopic topic);
}
