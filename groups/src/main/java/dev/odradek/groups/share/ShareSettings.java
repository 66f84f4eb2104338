package dev.odradek.groups.share;

import dev.odradek.groups.heartbeat.HeartbeatTimes;
import java.util.function.Function;

/// What the broker's settings say about share groups.
///
/// @param maxSize `group.share.max.size`
/// @param initializeRetryMs `group.share.initialize.retry.interval.ms`: after how long the share
///   coordinators are asked again
/// @param ofGroup what may differ from group to group; asked again each time
public record ShareSettings(
        int maxSize, long initializeRetryMs, Function<String, HeartbeatTimes> ofGroup) {
    HeartbeatTimes of(String groupId) {
        return ofGroup.apply(groupId);
    }
}
