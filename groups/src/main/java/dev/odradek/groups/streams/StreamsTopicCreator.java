package dev.odradek.groups.streams;

import dev.odradek.groups.shard.ClientContext;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import java.util.Collection;
import java.util.function.Consumer;

/// Creates the repartition and changelog topics of streams groups.
@FunctionalInterface
public interface StreamsTopicCreator {
    /// Starts creating topics with the permissions of a group member.
    ///
    /// @param topics the missing topics, which may include topics whose creation is already in
    ///   progress
    /// @param heartbeatIntervalMs the interval after which the member's next heartbeat repeats this
    ///   call
    /// @param onStarted called on any thread with the reason that the topics cannot be created, or
    ///   with an empty string if no reason is known; the reason is passed to the member, which logs
    ///   it
    void create(
            ClientContext member,
            Collection<CreatableTopic> topics,
            int heartbeatIntervalMs,
            Consumer<String> onStarted);
}
