package dev.odradek.groups.consumer;

import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.heartbeat.HeartbeatTimes;
import java.util.List;
import java.util.function.Function;

/// What the broker's settings say about consumer groups.
///
/// @param maxSize `group.consumer.max.size`
/// @param assignors `group.consumer.assignors`; the first is used where members want none
/// @param migrationPolicy `group.consumer.migration.policy`
/// @param regexRefreshMs `group.consumer.regex.refresh.interval.ms`
/// @param ofGroup what may differ from group to group; asked again each time
public record ConsumerGroupSettings(
        int maxSize,
        List<Assignor> assignors,
        MigrationPolicy migrationPolicy,
        long regexRefreshMs,
        Function<String, HeartbeatTimes> ofGroup) {

    HeartbeatTimes of(String groupId) {
        return ofGroup.apply(groupId);
    }

    /// A member of the classic protocol chooses its own session timeout.
    int sessionTimeoutMs(ConsumerGroup group, ConsumerMember member) {
        var classic = member.profile().classic();
        return classic == null
                ? of(group.groupId()).sessionTimeoutMs()
                : classic.sessionTimeoutMs();
    }
}
