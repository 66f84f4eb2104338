package dev.odradek.groups.consumer;

import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.heartbeat.HeartbeatTimes;
import java.util.List;
import java.util.function.Function;

/// The broker settings that apply to consumer groups.
///
/// @param maxSize `group.consumer.max.size`
/// @param assignors `group.consumer.assignors`; the first is the default if no member requests one
/// @param migrationPolicy `group.consumer.migration.policy`
/// @param regexRefreshMs `group.consumer.regex.refresh.interval.ms`
/// @param perGroup the settings that can be overridden per group; called on each use
public record ConsumerGroupSettings(
        int maxSize,
        List<Assignor> assignors,
        MigrationPolicy migrationPolicy,
        long regexRefreshMs,
        Function<String, HeartbeatTimes> perGroup) {

    HeartbeatTimes of(String groupId) {
        return perGroup.apply(groupId);
    }

    /// Returns the member's session timeout: the value that a classic member sent in JoinGroup,
    /// otherwise the group's setting.
    int sessionTimeoutMs(ConsumerGroup group, ConsumerMember member) {
        var classic = member.profile().classic();
        return classic == null
                ? of(group.groupId()).sessionTimeoutMs()
                : classic.sessionTimeoutMs();
    }
}
