package dev.odradek.broker.fetch;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The node's bounded cache of fetch sessions. When it is full, a new session evicts the least
/// recently used one if that has been idle for the eviction time. Otherwise a follower session
/// evicts a consumer session, or a larger session evicts a smaller one that is older than the
/// eviction time. An abandoned session costs at most one slot. Source: KIP-227, Kafka's
/// FetchSessionCacheShard.
///
/// A client chooses the size of its session, so the sessions of consumers also have a limit for
/// their heap. Those of followers have a separate one, which real replicas stay far below. An
/// [expendable][FetchSession#isExpendable] session can be evicted for a slot or for heap at any
/// time.
///
/// Thread-safe. Only session creation and eviction take the monitor.
public final class FetchSessions {
    /// How long a cached [Rejection] is reused at most. The time is limited because sessions may
    /// shrink and so become evictable.
    private static final long REJECTION_MS = 1_000;

    private final int slots;
    private final long evictionMs;
    private final long heapBytesMax;
    private final AtomicLong consumerBytes = new AtomicLong();
    private final AtomicLong followerBytes = new AtomicLong();
    private final RandomGenerator random;
    private final Map<Integer, FetchSession> sessions = new ConcurrentHashMap<>();
    private Runnable onEviction = () -> {};

    /// The last failed attempt to create a session, or null. A client without a session requests
    /// one with every fetch, so this cache saves each of those fetches a scan of all sessions.
    private volatile @Nullable Rejection rejection;

    /// Records that no session could be evicted for a new session of this priority, and that no
    /// session becomes evictable by age before `untilMs`.
    private record Rejection(Priority priority, long untilMs) {}

    /// @param slots the maximum number of sessions (`max.incremental.fetch.session.cache.slots`); 0
    ///   disables sessions
    /// @param evictionMs the idle time after which a session may be evicted
    ///   (`min.incremental.fetch.session.eviction.ms`)
    public FetchSessions(int slots, long evictionMs, RandomGenerator random) {
        this(slots, evictionMs, Runtime.getRuntime().maxMemory() / 8, random);
    }

    FetchSessions(int slots, long evictionMs, long heapBytesMax, RandomGenerator random) {
        this.heapBytesMax = heapBytesMax;
        this.slots = slots;
        this.evictionMs = evictionMs;
        this.random = random;
    }

    public int size() {
        return sessions.size();
    }

    /// The total number of partitions in all sessions.
    public long partitions() {
        return sessions.values().stream().mapToLong(FetchSession::size).sum();
    }

    /// Sets the callback for evictions, which runs with the monitor held.
    synchronized void onEviction(Runnable callback) {
        onEviction = callback;
    }

    @Nullable FetchSession get(int id) {
        return sessions.get(id);
    }

    void remove(int id) {
        FetchSession removed = sessions.remove(id);
        if (removed != null) {
            removed.close();
        }
    }

    /// Creates a session if there is room.
    ///
    /// @param size the number of partitions that it will hold; 0 if it will be expendable
    /// @return null if the fetcher must continue without a session
    @Nullable FetchSession create(boolean follower, boolean byTopicId, int size, long nowMs) {
        Rejection last = rejection;
        boolean wouldBeRejected =
                last != null
                        && nowMs < last.untilMs()
                        && sessions.size() >= slots
                        && new Priority(follower, size, 0).compareTo(last.priority()) <= 0;
        return wouldBeRejected ? null : add(follower, byTopicId, size, nowMs);
    }

    private synchronized @Nullable FetchSession add(
            boolean follower, boolean byTopicId, int size, long nowMs) {
        if (sessions.size() >= slots && !evictFor(follower, size, nowMs)) {
            return null;
        }
        var session = new FetchSession(freeId(), follower, byTopicId, heapBytes(follower), nowMs);
        sessions.put(session.id(), session);
        rejection = null;
        return session;
    }

    /// Evicts sessions until the heap limit holds, after a session may have grown. Idle and
    /// expendable sessions go first, then those of more than twice its size, and then the session
    /// itself.
    ///
    /// @return false if the fetcher must continue without the session
    boolean makeRoomFor(FetchSession grown, long nowMs) {
        return heapBytes(grown.isFollower()).get() <= heapBytesMax || shrink(grown, nowMs);
    }

    private AtomicLong heapBytes(boolean follower) {
        return follower ? followerBytes : consumerBytes;
    }

    private synchronized boolean shrink(FetchSession grown, long nowMs) {
        while (heapBytes(grown.isFollower()).get() > heapBytesMax) {
            FetchSession victim = grown;
            long victimBytes = 2 * grown.heapBytes();
            for (FetchSession session : sessions.values()) {
                long bytes = session.isFollower() == grown.isFollower() ? session.heapBytes() : 0;
                if (bytes > 0
                        && (session.isExpendable() || nowMs - session.lastUsedMs() > evictionMs)) {
                    bytes = Long.MAX_VALUE;
                }
                if (bytes > victimBytes) {
                    victim = session;
                    victimBytes = bytes;
                }
            }
            remove(victim.id());
            onEviction.run();
            if (victim.equals(grown)) {
                return false;
            }
        }
        return true;
    }

    private boolean evictFor(boolean follower, int size, long nowMs) {
        Priority newcomer = new Priority(follower, size, 0);
        FetchSession oldest = null;
        FetchSession lowest = null;
        Priority lowestPriority = newcomer;
        long unchangedMs = REJECTION_MS;
        for (FetchSession session : sessions.values()) {
            if (oldest == null || session.lastUsedMs() < oldest.lastUsedMs()) {
                oldest = session;
            }
            boolean isOldEnough = nowMs - session.createdMs() > evictionMs;
            long sinceMs = isOldEnough ? session.lastUsedMs() : session.createdMs();
            unchangedMs = Math.min(unchangedMs, evictionMs - (nowMs - sinceMs));
            boolean isExpendable = session.isExpendable();
            Priority priority =
                    new Priority(
                            session.isFollower(), isExpendable ? 0 : session.size(), session.id());
            if ((isOldEnough || isExpendable || (follower && !session.isFollower()))
                    && priority.compareTo(lowestPriority) < 0) {
                lowest = session;
                lowestPriority = priority;
            }
        }
        boolean stale = oldest != null && nowMs - oldest.lastUsedMs() > evictionMs;
        FetchSession victim = stale ? oldest : lowest;
        if (victim == null) {
            rejection = new Rejection(newcomer, nowMs + unchangedMs);
            return false;
        }
        remove(victim.id());
        onEviction.run();
        return true;
    }

    /// The eviction priority of a session. The lowest is evicted first.
    private record Priority(boolean follower, int size, int id) implements Comparable<Priority> {
        private static final Comparator<Priority> ORDER =
                Comparator.comparing(Priority::follower)
                        .thenComparingInt(Priority::size)
                        .thenComparingInt(Priority::id);

        @Override
        public int compareTo(Priority other) {
            return ORDER.compare(this, other);
        }
    }

    private int freeId() {
        int id;
        do {
            id = random.nextInt(1, Integer.MAX_VALUE);
        } while (sessions.containsKey(id));
        return id;
    }
}
