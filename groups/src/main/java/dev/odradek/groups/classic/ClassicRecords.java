package dev.odradek.groups.classic;

import dev.odradek.base.check.Invariant;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.coordinator.GroupMetadataValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts between classic groups and records of `__consumer_offsets`.
///
/// Source: Kafka 4.3.1 GroupCoordinatorRecordHelpers and GroupMetadataManager.replay.
public final class ClassicRecords {
    /// The version of GroupMetadataValue that Kafka 4.3.1 writes, regardless of metadata.version.
    private static final int VALUE_VERSION = 3;

    private ClassicRecords() {}

    /// Returns the record for the group's current state with the given assignments.
    ///
    /// @param assignments assignments by member ID, with an entry for every member
    static CoordinatorRecord group(ClassicGroup group, Map<String, byte[]> assignments) {
        var value = baseValue(group).protocol(group.protocolName()).leader(group.leaderId());
        value.generation(group.generation());
        for (ClassicMember member : group.members()) {
            String protocolName = group.protocolName();
            byte[] assignment = assignments.get(member.memberId());
            Invariant.check(
                    protocolName != null && assignment != null,
                    "group %s has no protocol or no assignment for member %s",
                    group.groupId(),
                    member.memberId());
            if (protocolName == null || assignment == null) {
                continue;
            }
            var identity = member.identity();
            value.members()
                    .add(
                            new GroupMetadataValue.MemberMetadata()
                                    .memberId(identity.memberId())
                                    .groupInstanceId(identity.instanceId())
                                    .clientId(identity.clientId())
                                    .clientHost(identity.clientHost())
                                    .rebalanceTimeout(member.joinOptions().rebalanceTimeoutMs())
                                    .sessionTimeout(member.joinOptions().sessionTimeoutMs())
                                    .subscription(member.metadata(protocolName))
                                    .assignment(assignment));
        }
        return record(group.groupId(), value);
    }

    /// Returns the record for a new group, written when its first member joins.
    static CoordinatorRecord empty(ClassicGroup group) {
        return record(
                group.groupId(),
                baseValue(group).protocolType("").protocol(null).leader(null).generation(0));
    }

    static CoordinatorRecord tombstone(String groupId) {
        return CoordinatorRecord.tombstone(new GroupMetadataKey().group(groupId));
    }

    /// Rebuilds a group from its record. The group is either empty or stable.
    public static ClassicGroup restore(String groupId, GroupMetadataValue value) {
        var group = new ClassicGroup(groupId, value.currentStateTimestamp());
        String protocolType = value.protocolType().isEmpty() ? null : value.protocolType();
        group.restore(
                value.generation(),
                protocolType,
                value.protocol(),
                value.leader(),
                !value.members().isEmpty());
        String protocolName = value.protocol() == null ? "" : value.protocol();
        // If the record lists an instance ID twice, the last member keeps it. The others are
        // fenced, and their partitions are reassigned when their sessions expire.
        var holders = new HashMap<@Nullable String, String>();
        value.members().forEach(stored -> holders.put(stored.groupInstanceId(), stored.memberId()));
        for (var stored : value.members()) {
            boolean isHolder = stored.memberId().equals(holders.get(stored.groupInstanceId()));
            var identity =
                    new ClassicMember.Identity(
                            stored.memberId(),
                            isHolder ? stored.groupInstanceId() : null,
                            stored.clientId(),
                            stored.clientHost());
            int rebalanceTimeoutMs =
                    stored.rebalanceTimeout() == -1
                            ? stored.sessionTimeout()
                            : stored.rebalanceTimeout();
            var joinOptions =
                    new ClassicMember.JoinOptions(
                            rebalanceTimeoutMs,
                            stored.sessionTimeout(),
                            List.of(new AssignmentProtocol(protocolName, stored.subscription())));
            var member = new ClassicMember(identity, joinOptions);
            member.assignment(stored.assignment());
            group.add(member, value.protocolType(), null);
        }
        group.computeSubscribedTopics();
        return group;
    }

    private static GroupMetadataValue baseValue(ClassicGroup group) {
        return new GroupMetadataValue()
                .protocolType(group.protocolType())
                .currentStateTimestamp(group.stateSinceMs());
    }

    private static CoordinatorRecord record(String groupId, GroupMetadataValue value) {
        return CoordinatorRecord.of(new GroupMetadataKey().group(groupId), value, VALUE_VERSION);
    }
}
