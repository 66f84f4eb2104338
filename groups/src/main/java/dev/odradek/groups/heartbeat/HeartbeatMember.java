package dev.odradek.groups.heartbeat;

/// The view of a [HeartbeatGroup] member that timers and offset request validation need.
public interface HeartbeatMember {
    String memberId();

    int epoch();

    String clientHost();

    /// Returns whether the member must acknowledge the revocation of partitions or tasks within its
    /// rebalance timeout.
    default boolean isRevoking() {
        return false;
    }

    /// Returns how long the member may take to revoke or rejoin, or -1 if unknown or not
    /// applicable.
    default int rebalanceTimeoutMs() {
        return -1;
    }

    /// Returns whether the member uses the classic protocol. Only consumer groups can have such
    /// members.
    default boolean usesClassicProtocol() {
        return false;
    }
}
