package dev.odradek.controller.spi;

import java.util.List;
import java.util.Map;

/// A rule of the user's own for new topics. It is asked about those with which nothing else is
/// wrong, also when the client only wants to know whether it could create them. Source: Kafka
/// CreateTopicPolicy.
@FunctionalInterface
public interface TopicPolicy {
    /// Refuses nothing.
    TopicPolicy NONE = _ -> ApiError.NONE;

    /// A topic that could be created.
    ///
    /// @param assignments the brokers of each partition where the client chose them, else empty
    /// @param configs those that the client gave
    record NewTopic(
            String name,
            int partitions,
            short replicationFactor,
            Map<Integer, List<Integer>> assignments,
            Map<String, String> configs) {}

    /// Called on the controller's queue; throws nothing.
    ///
    /// @return [ApiError#NONE] when the topic may be created
    ApiError check(NewTopic topic);
}
