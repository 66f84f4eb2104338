package dev.odradek.raft.core;

import java.util.List;

/// The progress of a replica, as the leader sees it. Times are in milliseconds on the core's clock,
/// and -1 means never. Source: Kafka class LeaderState.ReplicaState.
public final class ReplicaState {
    /// Whether the replica has reached the leader at its advertised address.
    enum LeaderAddress {
        UNKNOWN,
        REACHED,
        MISSED
    }

    LeaderAddress leaderAddress = LeaderAddress.UNKNOWN;
    // The arrival of the last request. In contrast, `lastFetchMs` also advances when a delayed
    // fetch completes, although its sender may be down by then.
    long lastRequestMs = -1;

    private ReplicaKey key;
    private List<QuorumEndpoint> endpoints;
    private long endOffset = -1;
    private long lastFetchMs = -1;
    private long lastCaughtUpMs = -1;
    private long leaderEndAtLastFetch = -1;

    ReplicaState(ReplicaKey key, List<QuorumEndpoint> endpoints) {
        this.key = key;
        this.endpoints = endpoints;
    }

    public ReplicaKey key() {
        return key;
    }

    public List<QuorumEndpoint> endpoints() {
        return endpoints;
    }

    /// Returns the offset up to which the replica's log is known to be durable, or -1 if unknown.
    public long endOffset() {
        return endOffset;
    }

    public long lastFetchMs() {
        return lastFetchMs;
    }

    /// Returns the last time at which the replica had all of the leader's records, or -1 if it
    /// never had.
    public long lastCaughtUpMs() {
        return lastCaughtUpMs;
    }

    void describe(ReplicaKey key, List<QuorumEndpoint> endpoints) {
        this.key = key;
        this.endpoints = endpoints;
    }

    void leaderFlushed(long endOffset) {
        this.endOffset = endOffset;
    }

    void fetched(long offset, long leaderEnd, long nowMs) {
        if (offset >= leaderEnd) {
            lastCaughtUpMs = Math.max(lastCaughtUpMs, nowMs);
        } else if (leaderEndAtLastFetch > 0 && offset >= leaderEndAtLastFetch) {
            // The replica now has all records that the leader had at the time of the replica's
            // previous fetch, so it counts as caught up at that time.
            lastCaughtUpMs = Math.max(lastCaughtUpMs, lastFetchMs);
        }
        leaderEndAtLastFetch = leaderEnd;
        lastFetchMs = Math.max(lastFetchMs, nowMs);
        endOffset = offset;
    }
}
