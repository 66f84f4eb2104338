package dev.odradek.broker.node;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends this broker's own CreateTopics requests to the controller.
@FunctionalInterface
public interface TopicCreationChannel {
    /// @param cause the client's request that makes the broker create the topics, for the audit
    ///   log; null if the broker itself needs them
    void createTopics(
            @Nullable RequestContext cause,
            CreateTopicsRequest request,
            Consumer<CreateTopicsResponse> onResponse);
}
