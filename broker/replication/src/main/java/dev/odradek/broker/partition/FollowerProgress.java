package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// The replication progress of one follower, from its fetches in the current leader epoch.
///
/// A follower is caught up to a point in time if it has everything that the leader had then. A
/// follower at the log end offset stays caught up without fetching, until the leader's next append.
@OwnedBy("the partition's lock")
final class FollowerProgress {
    static final long UNKNOWN = -1;

    /// The caught-up time of a follower that has never been in sync.
    static final long NEVER_CAUGHT_UP_MS = Long.MIN_VALUE / 2;

    // Matches no registration, not even an unknown one.
    private static final long NO_EPOCH = Long.MIN_VALUE;

    private static final long START_WAIT_MS_MAX = 10_000;
    private static final long NOT_WAITING = Long.MIN_VALUE;

    private final int brokerId;
    private long endOffset = UNKNOWN;
    private long startOffset = UNKNOWN;
    private long brokerEpoch = BrokerStates.UNKNOWN_EPOCH;
    // The broker epoch of the process that the offsets describe. For a fetch without one, this is
    // the epoch that was registered at that time.
    private long processEpoch = NO_EPOCH;
    private long caughtUpMs;
    private long fetchMs;
    private long startAwaitedMs = NOT_WAITING;
    private long leaderEndAtFetch = UNKNOWN;
    private @Nullable Uuid directory;
    private long firstFetchMs;
    private long advancedMs;
    private long lingerMs;

    /// @param caughtUpMs the monotonic time up to which the follower counts as caught up before its
    ///   first fetch
    FollowerProgress(int brokerId, long caughtUpMs) {
        this.brokerId = brokerId;
        this.caughtUpMs = caughtUpMs;
    }

    int brokerId() {
        return brokerId;
    }

    /// Sets the log directory of the follower's replica, as known to the controller.
    void setDirectory(@Nullable Uuid directoryId) {
        directory = directoryId;
    }

    /// The follower's log end offset; [#UNKNOWN] before its first fetch.
    long endOffset() {
        return endOffset;
    }

    /// The follower's log start offset; [#UNKNOWN] before its first fetch.
    long startOffset() {
        return startOffset;
    }

    /// The last monotonic time at which the follower had everything that the leader had.
    long caughtUpMs() {
        return caughtUpMs;
    }

    /// The broker epoch in the follower's fetches; -1 if not provided.
    long brokerEpoch() {
        return brokerEpoch;
    }

    /// Whether the follower's registered process had already fetched at a monotonic time.
    boolean wasFetchingAt(long atMs, BrokerStates brokers) {
        return processEpoch == brokers.epoch(brokerId) && firstFetchMs <= atMs;
    }

    /// The monotonic time at which the follower first reported its current log end offset.
    long advancedMs() {
        return advancedMs;
    }

    /// See [FollowerFetch#lingerMs].
    long lingerMs() {
        return lingerMs;
    }

    /// @param registeredEpoch the epoch of the follower's current registration
    void onFetch(FollowerFetch fetch, long registeredEpoch, long leaderEnd, long nowMs) {
        if (fetch.endOffset() >= leaderEnd) {
            caughtUpMs = Math.max(caughtUpMs, nowMs);
        } else if (leaderEndAtFetch != UNKNOWN && fetch.endOffset() >= leaderEndAtFetch) {
            caughtUpMs = Math.max(caughtUpMs, fetchMs);
        }
        if (fetch.brokerEpoch() != brokerEpoch) {
            startAwaitedMs = NOT_WAITING;
        }
        // A fetch that has waited is reported again. Its response ends with a segment, so a later
        // log end may always be out of reach.
        boolean isRepeated = fetch.endOffset() == endOffset && endOffset < leaderEndAtFetch;
        if (fetch.endOffset() != endOffset) {
            advancedMs = nowMs;
        }
        lingerMs = fetch.lingerMs();
        endOffset = fetch.endOffset();
        startOffset = fetch.startOffset();
        brokerEpoch = fetch.brokerEpoch();
        long epoch = brokerEpoch == BrokerStates.UNKNOWN_EPOCH ? registeredEpoch : brokerEpoch;
        if (epoch != processEpoch) {
            processEpoch = epoch;
            firstFetchMs = nowMs;
        }
        if (!isRepeated && !isEarlierEndInFlight(fetch)) {
            leaderEndAtFetch = Math.max(leaderEndAtFetch, leaderEnd);
            fetchMs = nowMs;
        }
    }

    /// Whether the log end of an earlier fetch has been sent, but not acknowledged. It then remains
    /// the offset to reach, because a pipelined follower is always several fetches behind.
    private boolean isEarlierEndInFlight(FollowerFetch fetch) {
        return fetch.endOffset() < leaderEndAtFetch && leaderEndAtFetch <= fetch.sentOffset();
    }

    /// Called just before the leader's log grows beyond `leaderEnd`.
    void onAppend(long leaderEnd, long nowMs) {
        if (endOffset == leaderEnd) {
            caughtUpMs = Math.max(caughtUpMs, nowMs);
        }
    }

    /// Resets the caught-up time, so that the follower has to catch up again.
    void resetCaughtUp() {
        caughtUpMs = NEVER_CAUGHT_UP_MS;
    }

    /// Whether a follower that is ready to join the ISR must first adopt the leader's log start
    /// offset. The wait is bounded, because a missing replica is worse than revived records.
    boolean awaitsStart(long leaderStart, long nowMs) {
        long sinceMs = startAwaitedMs == NOT_WAITING ? nowMs : startAwaitedMs;
        boolean waits = startOffset < leaderStart && nowMs - sinceMs < START_WAIT_MS_MAX;
        startAwaitedMs = startOffset < leaderStart ? sinceMs : NOT_WAITING;
        return waits;
    }

    InSyncFollower snapshot(long leaderEnd, long nowMs) {
        return new InSyncFollower(
                brokerId, endOffset, endOffset >= leaderEnd ? 0 : nowMs - caughtUpMs);
    }

    boolean isCaughtUp(long leaderEnd, long nowMs, long lagMsMax) {
        return endOffset == leaderEnd || nowMs - caughtUpMs <= lagMsMax;
    }

    /// Whether the follower may join the ISR. Its broker must be eligible, and its registered
    /// broker epoch must match that of its last fetch, because a restarted broker may have lost
    /// data (KIP-903). A follower whose log directory is offline or full is not eligible even at
    /// the log end offset, because it cannot replicate any further records.
    boolean isEligible(BrokerStates brokers) {
        return isAvailable(brokers) && processEpoch == brokers.epoch(brokerId);
    }

    /// Whether the follower's broker is eligible, and its log directory is online.
    boolean isAvailable(BrokerStates brokers) {
        return brokers.isEligible(brokerId)
                && (directory == null || brokers.isOnline(brokerId, directory));
    }
}
