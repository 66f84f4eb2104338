package dev.odradek.broker.share.deadletter;

import dev.odradek.broker.share.deadletter.DeadLetterRoute.Destination;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// The dead-letter topics of the cluster. No method blocks or retries.
public interface DeadLetterTopics {
    /// Receives the result of a request, at most once and on any thread.
    interface Callback {
        void onResult(ErrorCode error, @Nullable String message);
    }

    /// Returns the current route for one partition of a topic that a group consumes.
    DeadLetterRoute route(String groupId, int sourcePartition);

    /// Whether groups may write dead-letter records to a topic.
    boolean isDeadLetterTopic(String topic);

    /// Creates a dead-letter topic.
    void create(String topic, Callback callback);

    /// Produces a batch with acks=all.
    ///
    /// @param batch an unpooled buffer that the caller no longer uses
    void produce(Destination destination, ByteBuf batch, Callback callback);
}
