package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// How far one follower is, as its fetches in this leader epoch told.
///
/// It has caught up to a moment when it has all that the leader had then. A follower at the log's
/// end need not fetch to stay there: the moment in which the leader goes on without it counts.
@OwnedBy("the partition's lock")
final class FollowerProgress {
    static final long UNKNOWN = -1;

    /// When those caught up who never were in sync.
    static final long LONG_AGO_MS = Long.MIN_VALUE / 2;

    // No fetch has told one; -1 is what old followers tell.
    private static final long NO_EPOCH = Long.MIN_VALUE;

    private final int brokerId;
    private long endOffset = UNKNOWN;
    private long startOffset = UNKNOWN;
    private long brokerEpoch = NO_EPOCH;
    private long caughtUpMs;
    private long fetchMs;
    private long leaderEndAtFetch = UNKNOWN;
    private @Nullable Uuid directory;

    /// @param caughtUpMs monotonic time up to which it counts as caught up before its first fetch
    FollowerProgress(int brokerId, long caughtUpMs) {
        this.brokerId = brokerId;
        this.caughtUpMs = caughtUpMs;
    }

    int brokerId() {
        return brokerId;
    }

    /// In which log directory its broker has it, as the controller knows.
    void liesIn(@Nullable Uuid directoryId) {
        directory = directoryId;
    }

    /// The end of its log; [#UNKNOWN] before its first fetch.
    long endOffset() {
        return endOffset;
    }

    /// The start of its log; [#UNKNOWN] before its first fetch.
    long startOffset() {
        return startOffset;
    }

    /// Monotonic time up to which it had all that the leader had.
    long caughtUpMs() {
        return caughtUpMs;
    }

    /// The incarnation that fetches; -1 when it does not say.
    long brokerEpoch() {
        return brokerEpoch == NO_EPOCH ? BrokerStates.UNKNOWN_EPOCH : brokerEpoch;
    }

    void onFetch(FollowerFetch fetch, long leaderEnd, long nowMs) {
        if (fetch.endOffset() >= leaderEnd) {
            caughtUpMs = Math.max(caughtUpMs, nowMs);
        } else if (leaderEndAtFetch != UNKNOWN && fetch.endOffset() >= leaderEndAtFetch) {
            caughtUpMs = Math.max(caughtUpMs, fetchMs);
        }
        endOffset = fetch.endOffset();
        startOffset = fetch.startOffset();
        brokerEpoch = fetch.brokerEpoch();
        leaderEndAtFetch = Math.max(leaderEndAtFetch, leaderEnd);
        fetchMs = nowMs;
    }

    /// The leader's log is about to grow beyond `leaderEnd`.
    void onAppend(long leaderEnd, long nowMs) {
        if (endOffset == leaderEnd) {
            caughtUpMs = Math.max(caughtUpMs, nowMs);
        }
    }

    /// That it had caught up counts no longer.
    void dismiss() {
        caughtUpMs = LONG_AGO_MS;
    }

    boolean isCaughtUp(long leaderEnd, long nowMs, long lagMsMax) {
        return endOffset == leaderEnd || nowMs - caughtUpMs <= lagMsMax;
    }

    /// Whether the broker may join the in-sync set: alive, and the very incarnation that fetched,
    /// since one that has started anew may have lost what the earlier one had (KIP-903). One that
    /// says that its log directory has failed, or is full, copies nothing more, be it at the log's
    /// end or not.
    boolean isEligible(BrokerStates brokers) {
        return brokerEpoch != NO_EPOCH
                && brokers.isEligible(brokerId)
                && (directory == null || brokers.isOnline(brokerId, directory))
                && (brokerEpoch == BrokerStates.UNKNOWN_EPOCH
                        || brokerEpoch == brokers.epoch(brokerId));
    }
}
