package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.ClientKeys;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The metadata that a member reports about itself.
///
/// @param instanceId the `group.instance.id` of a static member, otherwise null
/// @param clientHost in Kafka's format, such as `/127.0.0.1`
/// @param rebalanceTimeoutMs how long the member may take to revoke tasks, or -1 if unknown
/// @param topologyEpoch the epoch of the member's topology, or -1 if unknown
/// @param processId the ID of the Streams client in which the member runs as a thread
/// @param endpoint the member's endpoint for interactive queries
record StreamsMemberProfile(
        @Nullable String instanceId,
        @Nullable String rackId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        int topologyEpoch,
        String processId,
        @Nullable Endpoint endpoint,
        Map<String, String> clientTags) {
    record Endpoint(String host, int port) {}

    /// The profile of a member that has not reported anything yet.
    static final StreamsMemberProfile UNKNOWN =
            new StreamsMemberProfile(null, null, "", "", -1, -1, "", null, Map.of());

    StreamsMemberProfile {
        clientTags = ClientKeys.freeze(clientTags);
    }

    /// Returns whether the two profiles are equal in everything that can affect an assignment.
    boolean isAssignedLike(StreamsMemberProfile other) {
        return topologyEpoch == other.topologyEpoch
                && Objects.equals(rackId, other.rackId)
                && processId.equals(other.processId)
                && clientTags.equals(other.clientTags);
    }
}
