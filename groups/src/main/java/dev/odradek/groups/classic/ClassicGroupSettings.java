package dev.odradek.groups.classic;

/// The broker settings that apply to classic groups.
///
/// @param initialRebalanceDelayMs `group.initial.rebalance.delay.ms`: how long the first rebalance
///   of an empty group waits for more members
/// @param maxSize `group.max.size`
/// @param sessionTimeoutMinMs `group.min.session.timeout.ms`
/// @param sessionTimeoutMaxMs `group.max.session.timeout.ms`
public record ClassicGroupSettings(
        int initialRebalanceDelayMs,
        int maxSize,
        int sessionTimeoutMinMs,
        int sessionTimeoutMaxMs) {
    /// How long a new member's JoinGroup may stay pending. The member has not received its ID yet
    /// and cannot send heartbeats, so its session timeout does not apply. A dead client is
    /// therefore detected only when it fails to retry after this timeout. Source: Kafka 4.3.1
    /// GroupCoordinatorConfig.CLASSIC_GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS.
    static final int NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60 * 1000;
}
