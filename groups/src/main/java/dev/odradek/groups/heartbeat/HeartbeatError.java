package dev.odradek.groups.heartbeat;

import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The error with which a heartbeat is rejected. Source of the messages: Kafka 4.3.1
/// GroupMetadataManager.
///
/// @param message the error message returned to the client
public record HeartbeatError(ErrorCode error, String message) {
    /// Returns the error for a member that is not joining and whose group does not exist or has
    /// another type.
    ///
    /// @param known the group with that ID, or null if it does not exist
    public static HeartbeatError groupNotFound(
            GroupType type, @Nullable Group known, String groupId) {
        if (known != null) {
            return wrongType(type, groupId);
        }
        String name = type.wireName();
        return new HeartbeatError(
                ErrorCode.GROUP_ID_NOT_FOUND,
                Character.toUpperCase(name.charAt(0))
                        + name.substring(1)
                        + " group "
                        + groupId
                        + " not found.");
    }

    /// Like [#groupNotFound], with Kafka's message for a member that leaves.
    public static HeartbeatError groupNotFoundOnLeave(
            GroupType type, @Nullable Group known, String groupId) {
        return known != null
                ? wrongType(type, groupId)
                : new HeartbeatError(
                        ErrorCode.GROUP_ID_NOT_FOUND, "Group " + groupId + " not found.");
    }

    public static HeartbeatError wrongType(GroupType type, String groupId) {
        return new HeartbeatError(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "Group " + groupId + " is not a " + type.wireName() + " group.");
    }

    public static HeartbeatError unknownMember(String groupId, String memberId) {
        return new HeartbeatError(
                ErrorCode.UNKNOWN_MEMBER_ID,
                "Member " + memberId + " is not a member of group " + groupId + ".");
    }

    public static HeartbeatError unknownInstance(String instanceId) {
        return new HeartbeatError(
                ErrorCode.UNKNOWN_MEMBER_ID, "Instance id " + instanceId + " is unknown.");
    }

    /// Returns the error for a static member that joins while another member holds its instance ID.
    public static HeartbeatError unreleasedInstance(
            String memberId, String instanceId, String holderId) {
        return new HeartbeatError(
                ErrorCode.UNRELEASED_INSTANCE_ID,
                "Static member %s with instance id %s cannot join the group because the instance id is owned by %s member."
                        .formatted(memberId, instanceId, holderId));
    }

    /// Returns the error for a static member whose instance ID has passed to another member.
    public static HeartbeatError fencedInstance(
            String memberId, String instanceId, String holderId) {
        return new HeartbeatError(
                ErrorCode.FENCED_INSTANCE_ID,
                "Static member %s with instance id %s was fenced by member %s."
                        .formatted(memberId, instanceId, holderId));
    }

    public static HeartbeatError groupFull(GroupType type, int maxSize) {
        return new HeartbeatError(
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "The "
                        + type.wireName()
                        + " group has reached its maximum capacity of "
                        + maxSize
                        + " members.");
    }

    /// Returns the error for a member whose epoch differs from the coordinator's.
    public static HeartbeatError fencedEpoch(GroupType type, int received, int known) {
        return fencedEpoch(type, received, known, "");
    }

    /// @param detail text appended to the first sentence of the message
    public static HeartbeatError fencedEpoch(
            GroupType type, int received, int known, String detail) {
        return new HeartbeatError(
                ErrorCode.FENCED_MEMBER_EPOCH,
                "The "
                        + type.wireName()
                        + " group member has a "
                        + (received > known ? "greater" : "smaller")
                        + " member epoch ("
                        + received
                        + ") than the one known by the group coordinator ("
                        + known
                        + ")"
                        + detail
                        + ". The member must abandon all its partitions and rejoin.");
    }
}
