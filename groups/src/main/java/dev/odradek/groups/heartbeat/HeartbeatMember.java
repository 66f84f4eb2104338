package dev.odradek.groups.heartbeat;

/// A member of a [HeartbeatGroup], as its timers and the checks of its offset requests see it.
public interface HeartbeatMember {
    String memberId();

    int epoch();

    String clientHost();

    /// Whether it must confirm within its rebalance timeout that it has revoked partitions or
    /// tasks.
    default boolean isRevoking() {
        return false;
    }

    /// How long it may take to revoke or to rejoin; -1 if unknown, or if it never has to.
    default int rebalanceTimeoutMs() {
        return -1;
    }

    /// Whether it uses the classic protocol, which members of consumer groups may.
    default boolean speaksClassic() {
        return false;
    }
}
