package dev.odradek.groups.consumer;

import dev.odradek.groups.heartbeat.ClientKeys;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The metadata that a member reports about itself.
///
/// @param instanceId the instance ID of a static member, or null for a dynamic member
/// @param clientHost in Kafka's format, such as `/127.0.0.1`
/// @param rebalanceTimeoutMs how long the member may take to revoke partitions, or -1 if unknown
/// @param topics the topics subscribed to by name
/// @param regex the regular expression for further topics; empty or null for none
/// @param serverAssignor the requested assignor, or null for no preference
/// @param classic the metadata of a classic member, or null for other members; must not be modified
record MemberProfile(
        @Nullable String instanceId,
        @Nullable String rackId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        Set<String> topics,
        @Nullable String regex,
        @Nullable String serverAssignor,
        @Nullable ClassicMemberMetadata classic) {
    /// The profile of a member that has not reported anything yet.
    static final MemberProfile UNKNOWN =
            new MemberProfile(null, null, "", "", -1, Set.of(), "", null, null);

    MemberProfile {
        topics = ClientKeys.freeze(topics);
    }

    boolean hasRegex() {
        return regex != null && !regex.isEmpty();
    }

    boolean usesClassicProtocol() {
        return classic != null;
    }
}
