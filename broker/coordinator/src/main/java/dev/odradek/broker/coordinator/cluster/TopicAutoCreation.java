package dev.odradek.broker.coordinator.cluster;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.ErrorCode;
import java.util.Set;

/// Creates topics automatically when clients request them.
public interface TopicAutoCreation {
    /// Returns the error for a topic that does not exist: INVALID_TOPIC_EXCEPTION if the name is
    /// illegal, otherwise UNKNOWN_TOPIC_OR_PARTITION, which clients retry.
    ErrorCode errorFor(String topic);

    /// Starts creating topics if auto-creation is enabled on this broker. The outcome is not
    /// reported.
    ///
    /// @param cause the request that names the topics
    /// @param topics the names of topics that do not exist
    void create(RequestContext cause, Set<String> topics);
}
