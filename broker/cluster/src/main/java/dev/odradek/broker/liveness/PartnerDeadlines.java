package dev.odradek.broker.liveness;

import dev.odradek.base.time.Clock;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The time by which this broker expects the next message from each other broker. A leader's
/// response is due when the fetch's wait ends. A follower's next fetch is due as soon as it has its
/// response. Any message from a broker shows that it is running, and settles both. Thread-safe.
public final class PartnerDeadlines {
    private static final long NOTHING_DUE = Long.MAX_VALUE;

    private final Clock clock;
    private final Map<Integer, AtomicLong> dueMs = new ConcurrentHashMap<>();

    public PartnerDeadlines(Clock clock) {
        this.clock = clock;
    }

    /// Selects the brokers whose fetches are observed. A message from a new one is due now, because
    /// an earlier fetch may be in flight.
    public void watch(Set<Integer> brokerIds) {
        dueMs.keySet().retainAll(brokerIds);
        brokerIds.forEach(
                id -> dueMs.computeIfAbsent(id, _ -> new AtomicLong(clock.monotonicMs())));
    }

    public boolean isWatched(int brokerId) {
        return dueMs.containsKey(brokerId);
    }

    /// Returns the time since a message from the broker became due, or 0 if none is due.
    public long lateMs(int brokerId) {
        AtomicLong due = dueMs.get(brokerId);
        long nowMs = clock.monotonicMs();
        return due == null ? 0 : nowMs - Math.min(due.get(), nowMs);
    }

    /// Records that this broker has sent a fetch or a response to another broker.
    ///
    /// @param withinMs how long the other broker may wait before it sends its next message
    public void expect(int brokerId, int withinMs) {
        AtomicLong due = dueMs.get(brokerId);
        if (due != null) {
            due.accumulateAndGet(clock.monotonicMs() + withinMs, Math::min);
        }
    }

    /// Records a message from another broker, after which none is due.
    public void settle(int brokerId) {
        AtomicLong due = dueMs.get(brokerId);
        if (due != null) {
            due.set(NOTHING_DUE);
        }
    }
}
