package dev.odradek.broker.liveness;

import dev.odradek.base.time.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The time at which each other broker last had a replica fetch on this one. Thread-safe.
///
/// [PartnerDeadlines] cannot provide this, because it also counts a broker's responses. A leader
/// that is cut off only from the controllers still receives those from its successor.
public final class FollowerFetches {
    private final Clock clock;
    private final IntPredicate isRegistered;
    private final Map<Integer, FetchingBroker> brokers = new ConcurrentHashMap<>();

    /// The fetches of one broker, on all its connections.
    public final class FetchingBroker {
        // Guarded by this.
        private int pending;
        private long lastMs = Long.MIN_VALUE;

        /// Must be followed by one [#onResponse].
        public synchronized void onFetch() {
            pending++;
        }

        public synchronized void onResponse() {
            pending--;
            lastMs = clock.monotonicMs();
        }

        private synchronized boolean isSilentSince(long sinceMs) {
            return pending == 0 && lastMs <= sinceMs;
        }
    }

    /// @param isRegistered whether a broker ID exists; bounds the IDs that fetches can add
    public FollowerFetches(Clock clock, IntPredicate isRegistered) {
        this.clock = clock;
        this.isRegistered = isRegistered;
    }

    /// Returns null if no such broker has been registered.
    public @Nullable FetchingBroker of(int brokerId) {
        FetchingBroker known = brokers.get(brokerId);
        return known != null || !isRegistered.test(brokerId)
                ? known
                : brokers.computeIfAbsent(brokerId, _ -> new FetchingBroker());
    }

    /// Whether the broker has had no fetch here after a monotonic time. A fetch counts until its
    /// response, because the follower cannot send the next one while this broker holds it.
    boolean isSilentSince(int brokerId, long sinceMs) {
        FetchingBroker broker = brokers.get(brokerId);
        return broker == null || broker.isSilentSince(sinceMs);
    }
}
