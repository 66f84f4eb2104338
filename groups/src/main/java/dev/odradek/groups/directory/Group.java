package dev.odradek.groups.directory;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Set;

/// The protocol-independent view of a group.
public interface Group {
    String groupId();

    GroupType type();

    /// Returns the state as ListGroups and DescribeGroups report it, such as `Stable` or `Empty`.
    String stateName();

    /// Returns the protocol type as ListGroups reports it, or an empty string if the group has
    /// none.
    String protocolType();

    /// Returns whether the group has no members.
    boolean isEmpty();

    /// Returns the number of members, or 0 if the group type does not track them.
    default int memberCount() {
        return 0;
    }

    /// @return [ErrorCode#NONE] if the caller may commit offsets now
    ErrorCode checkCommit(ClaimedMember caller);

    /// Called when `memberId` commits offsets, which counts as a heartbeat.
    default void onCommit(String memberId, CoordinatorResult result) {}

    /// Called when a mirror has committed offsets. Their retention must start now, as if the
    /// consumers that committed them in the source had just left this group.
    default void onCopiedCommit(CoordinatorResult result) {}

    /// @return [ErrorCode#NONE] if the caller, which passed the group-level check, may commit for
    ///   the partition
    default ErrorCode checkCommit(ClaimedMember caller, Uuid topicId, int partition) {
        return ErrorCode.NONE;
    }

    /// @return [ErrorCode#NONE] if the caller may fetch offsets now
    ErrorCode checkFetch(ClaimedMember caller);

    /// @return [ErrorCode#NONE] if the offsets of unsubscribed topics may be deleted
    ErrorCode checkOffsetDelete();

    /// @return [ErrorCode#NONE] if the group may be deleted
    ErrorCode checkDelete();

    /// Returns the point from which the retention of committed offsets is measured.
    RetentionStart retentionStart();

    /// Returns whether any member subscribes to `topic`. The offsets of such a topic are neither
    /// expired nor deleted.
    boolean isSubscribedTo(String topic);

    /// Returns the topics in which the members are expected to commit offsets, as far as they are
    /// known.
    default Set<String> consumedTopics() {
        return Set.of();
    }

    /// Returns the tombstones that delete the group itself, excluding its offsets.
    List<CoordinatorRecord> tombstones();

    /// Called before the group is deleted, to cancel its timers.
    default void onDelete(CoordinatorResult result) {}

    /// Returns whether the group is deleted automatically once it is empty and its last offset has
    /// expired.
    boolean expires();
}
