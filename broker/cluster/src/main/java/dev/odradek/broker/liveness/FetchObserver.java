package dev.odradek.broker.liveness;

import dev.odradek.wire.message.FetchResponse;

/// Observes the replica fetches between this broker and other brokers. The methods are called on
/// event loops, for every fetch, so they must be thread-safe and cheap.
public interface FetchObserver {
    /// This broker has sent a fetch to a leader.
    ///
    /// @param waitMs how long the leader may wait for records before it responds
    default void onFetchSent(int leaderId, int waitMs) {}

    /// A leader has responded to a fetch. Not called for a fetch that failed without a response.
    ///
    /// @param elapsedMs the time since the fetch was sent, including the leader's wait for records
    /// @param response valid only during the call
    default void onFetchResponse(
            int leaderId, int waitMs, long elapsedMs, FetchResponse response) {}

    /// A fetch from a follower has arrived.
    ///
    /// @param followerId the ID in the request, which need not belong to a registered broker
    default void onFollowerFetch(int followerId) {}

    /// This broker has responded to a follower's fetch.
    default void onFollowerResponse(int followerId) {}
}
