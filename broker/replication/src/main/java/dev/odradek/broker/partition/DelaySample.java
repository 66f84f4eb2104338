package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The times at which the followers of a partition reached one offset.
///
/// The last of them has a *delay*: the time from when all others had the offset until it has it
/// too. A slow leader is late for all followers, so it adds to their latency and not to the delay.
@OwnedBy("the partition's lock")
final class DelaySample {
    private static final long NOT_YET = Long.MAX_VALUE;

    private final BrokerStates brokers;
    private final long offset;
    private final long appendedMs;
    private final List<Arrival> arrivals = new ArrayList<>();

    /// The delay of one follower.
    ///
    /// @param othersLatencyMs the time from the append until the other followers had the offset
    /// @param isFinal false while the follower lacks the offset, so that its delay still grows
    /// @param isEvidence false if the follower's process had not fetched in this leader epoch
    ///   before the append. A healthy follower can need seconds to create a log or to learn of its
    ///   leader
    record Delay(
            int brokerId,
            long delayMs,
            long othersLatencyMs,
            boolean isFinal,
            boolean isEvidence) {}

    private static final class Arrival {
        private final FollowerProgress follower;
        private long atMs = NOT_YET;

        Arrival(FollowerProgress follower) {
            this.follower = follower;
        }
    }

    /// @param offset the log end offset after the latest append
    DelaySample(
            long offset, long appendedMs, List<FollowerProgress> followers, BrokerStates brokers) {
        this.brokers = brokers;
        this.offset = offset;
        this.appendedMs = appendedMs;
        for (FollowerProgress follower : followers) {
            // A follower that has fetched an append in progress reached the offset at an unknown
            // time.
            if (follower.endOffset() <= offset) {
                arrivals.add(new Arrival(follower));
            }
        }
        onFetch();
    }

    /// Notes the followers that have just reached the offset.
    void onFetch() {
        for (Arrival arrival : arrivals) {
            if (arrival.atMs == NOT_YET && arrival.follower.endOffset() >= offset) {
                arrival.atMs = arrival.follower.advancedMs();
            }
        }
    }

    /// Stops waiting for the followers whose broker IDs do not match.
    void retain(IntPredicate brokerIds) {
        arrivals.removeIf(arrival -> !brokerIds.test(arrival.follower.brokerId()));
    }

    /// Whether there is nothing left to measure: all had the offset, or there are not two to
    /// compare.
    boolean isComplete(long nowMs) {
        return arrivals.size() < 2 || arrivals.stream().allMatch(each -> each.atMs <= nowMs);
    }

    /// Returns a follower's delay, or null if it is unknown or another follower lacks the offset.
    ///
    /// @param sinceMs the end of this node's last pause; earlier times do not count
    @Nullable Delay delayOf(int brokerId, long sinceMs, long nowMs) {
        Arrival own = null;
        long startMs = Math.max(appendedMs, sinceMs);
        long othersMs = startMs;
        for (Arrival arrival : arrivals) {
            if (arrival.follower.brokerId() == brokerId) {
                own = arrival;
            } else {
                othersMs = Math.max(othersMs, arrival.atMs);
            }
        }
        if (own == null || arrivals.size() < 2 || othersMs > nowMs) {
            return null;
        }
        return new Delay(
                brokerId,
                Math.max(0, Math.min(own.atMs, nowMs) - othersMs - own.follower.lingerMs()),
                othersMs - startMs,
                own.atMs <= nowMs,
                own.follower.wasFetchingAt(appendedMs, brokers));
    }
}
