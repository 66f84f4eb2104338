package dev.odradek.groups.share;

import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.heartbeat.HeartbeatTimes;
import java.util.function.Function;

/// The broker settings that apply to share groups.
///
/// @param maxSize `group.share.max.size`
/// @param initializeRetryMs `group.share.initialize.retry.interval.ms`: the interval after which a
///   state initialization is retried
/// @param assignor `group.share.assignors`
/// @param perGroup the settings that can be overridden per group; called on each use
public record ShareSettings(
        int maxSize,
        long initializeRetryMs,
        ShareAssignor assignor,
        Function<String, HeartbeatTimes> perGroup) {
    HeartbeatTimes of(String groupId) {
        return perGroup.apply(groupId);
    }
}
