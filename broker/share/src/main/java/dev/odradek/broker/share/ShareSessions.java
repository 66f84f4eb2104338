package dev.odradek.broker.share;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// A bounded cache of the share sessions on this broker. A request with epoch 0 opens a session.
/// The session is closed by a request with epoch -1, when its connection closes, or when its member
/// opens another session, as it does after reconnecting. Source: KIP-932, Kafka's
/// ShareSessionCache.
///
/// Thread-safe. Opening and closing a session take this object's monitor; a request within a
/// session takes only the session's monitor.
final class ShareSessions {
    static final int INITIAL_EPOCH = 0;
    static final int FINAL_EPOCH = -1;

    /// The partition limit of a session, which equals the number of partitions that a node is
    /// designed for. Unknown topics count too, because a client may learn of new topics before this
    /// broker does.
    static final int PARTITIONS_MAX = 100_000;

    private static final RateLimitedLog rejections =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(ShareSessions.class));

    private final int sessionsMax;
    private final long heapBytesMax;
    private final AtomicLong heapBytes = new AtomicLong();
    private final ShareFetchMeters meters;
    private final Map<Key, ShareSession> sessions = new ConcurrentHashMap<>();
    private final Map<String, Integer> members = new ConcurrentHashMap<>();
    // The open connections that have had a session.
    private final Set<ConnectionState> connections = ConcurrentHashMap.newKeySet();

    private record Key(String groupId, String memberId) {}

    /// The result of validating a request's session epoch.
    sealed interface Outcome {}

    /// @param partitions the session's partitions, in read order
    /// @param unreported see [ShareSession#unreported]
    record Current(ShareSession session, List<PartitionId> partitions, Set<PartitionId> unreported)
            implements Outcome {}

    record Rejected(ErrorCode error) implements Outcome {}

    /// @param sessionsMax `group.share.max.share.sessions`
    ShareSessions(int sessionsMax, ShareFetchMeters meters) {
        this(sessionsMax, Runtime.getRuntime().maxMemory() / 8, meters);
    }

    /// @param heapBytesMax the limit for all sessions together, because a client chooses their size
    ShareSessions(int sessionsMax, long heapBytesMax, ShareFetchMeters meters) {
        this.heapBytesMax = heapBytesMax;
        this.sessionsMax = sessionsMax;
        this.meters = meters;
    }

    int size() {
        return sessions.size();
    }

    /// Returns the total number of partitions in all sessions.
    long partitions() {
        long partitions = 0;
        for (ShareSession session : sessions.values()) {
            synchronized (session) {
                partitions += session.size();
            }
        }
        return partitions;
    }

    /// Opens a session, replacing the member's previous one.
    ///
    /// @return null if the limit for the number or the heap of sessions is reached
    synchronized @Nullable ShareSession open(
            String groupId,
            String memberId,
            ConnectionState connection,
            List<PartitionId> partitions) {
        var key = new Key(groupId, memberId);
        remove(key);
        if (sessions.size() >= sessionsMax
                || !hasRoomFor(ShareSession.heapBytes(groupId, memberId, partitions.size()))) {
            return null;
        }
        var session = new ShareSession(groupId, memberId, connection, partitions);
        heapBytes.addAndGet(session.heapBytes());
        sessions.put(key, session);
        if (members.merge(groupId, 1, Integer::sum) == 1) {
            meters.onFirstSession(groupId);
        }
        return session;
    }

    /// Validates the connection and the epoch of a request against its session, and applies the
    /// added and forgotten partitions.
    Outcome use(
            String groupId,
            String memberId,
            ConnectionState connection,
            int epoch,
            List<PartitionId> added,
            List<PartitionId> forgotten) {
        ShareSession session = sessions.get(new Key(groupId, memberId));
        if (session == null || !session.connection().equals(connection)) {
            return new Rejected(ErrorCode.SHARE_SESSION_NOT_FOUND);
        }
        if (epoch == FINAL_EPOCH) {
            return new Current(session, List.of(), Set.of());
        }
        synchronized (session) {
            return advance(session, epoch, added, forgotten);
        }
    }

    private Outcome advance(
            ShareSession session, int epoch, List<PartitionId> added, List<PartitionId> forgotten) {
        if (session.isClosed()) {
            return new Rejected(ErrorCode.SHARE_SESSION_NOT_FOUND);
        }
        if (epoch != session.epoch()) {
            return new Rejected(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
        }
        long size = session.sizeWith(added);
        if (size > PARTITIONS_MAX) {
            return new Rejected(ErrorCode.INVALID_REQUEST);
        }
        long beforeBytes = session.heapBytes();
        if (!hasRoomFor(
                ShareSession.heapBytes(session.groupId(), session.memberId(), size)
                        - beforeBytes)) {
            return new Rejected(ErrorCode.SHARE_SESSION_LIMIT_REACHED);
        }
        session.update(added, forgotten);
        if (session.heapBytes() != beforeBytes) {
            heapBytes.addAndGet(session.heapBytes() - beforeBytes);
        }
        session.nextEpoch();
        return new Current(session, session.partitions(), session.unreported());
    }

    /// Large sessions leave room for smaller ones: an addition may take half of what is free.
    private boolean hasRoomFor(long addedBytes) {
        if (addedBytes == 0 || addedBytes <= (heapBytesMax - heapBytes.get()) / 2) {
            return true;
        }
        rejections.warn(() ->
                ("Rejected a share fetch with SHARE_SESSION_LIMIT_REACHED: share sessions take %d"
                                + " bytes of the heap, and may take %d. Raise -Xmx")
                        .formatted(heapBytes.get(), heapBytesMax));
        return false;
    }

    /// See [ShareSession#onReported].
    void onReported(ShareSession session, Map<PartitionId, PartitionData> partitions) {
        synchronized (session) {
            session.onReported(partitions);
        }
    }

    /// Closes a session.
    ///
    /// @return false if it was already closed. A session that has replaced it stays open
    synchronized boolean close(ShareSession session) {
        var key = new Key(session.groupId(), session.memberId());
        if (!session.equals(sessions.get(key))) {
            return false;
        }
        remove(key);
        return true;
    }

    /// Records that a connection has sessions.
    ///
    /// @return false if the connection was already recorded
    boolean watch(ConnectionState connection) {
        return connections.add(connection);
    }

    /// Closes the sessions of a closed connection.
    synchronized List<ShareSession> close(ConnectionState connection) {
        connections.remove(connection);
        List<ShareSession> ended =
                sessions.values().stream()
                        .filter(session -> session.connection().equals(connection))
                        .toList();
        ended.forEach(this::close);
        meters.evictedSessions().mark(ended.size());
        return ended;
    }

    private void remove(Key key) {
        ShareSession removed = sessions.remove(key);
        if (removed != null) {
            synchronized (removed) {
                removed.close();
                heapBytes.addAndGet(-removed.heapBytes());
            }
            members.computeIfPresent(key.groupId(), (_, count) -> count == 1 ? null : count - 1);
            if (!hasMembers(key.groupId())) {
                meters.onLastSessionEnded(key.groupId());
            }
        }
    }

    boolean hasMembers(String groupId) {
        return members.containsKey(groupId);
    }
}
