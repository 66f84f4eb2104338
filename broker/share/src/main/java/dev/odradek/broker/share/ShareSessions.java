package dev.odradek.broker.share;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.share.ShareSession.Shared;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The sessions of all members of share groups that fetch from this broker, bounded in number. A
/// session begins with epoch 0 and ends with epoch -1, with its connection, or when its member
/// begins another. Source: KIP-932, Kafka's ShareSessionCache.
///
/// Thread-safe. Opening and closing a session take this object's monitor; a request within a
/// session takes only the session's.
final class ShareSessions {
    static final int FIRST = 0;
    static final int LAST = -1;

    /// As many as a node is made for. Topics that do not exist count as well: a client may know of
    /// new ones first.
    static final int PARTITIONS_MAX = 100_000;

    private final int sessionsMax;
    private final ShareFetchMeters meters;
    private final Map<Key, ShareSession> sessions = new ConcurrentHashMap<>();
    private final Map<String, Integer> members = new ConcurrentHashMap<>();
    // Those that had a session, until they end.
    private final Set<ConnectionState> connections = ConcurrentHashMap.newKeySet();

    private record Key(String groupId, String memberId) {}

    /// What comes of a request's epoch.
    sealed interface Outcome {}

    /// @param partitions what the session reads now, as it is to be read
    /// @param unreported see [ShareSession#unreported]
    record Current(List<Shared> partitions, Set<Shared> unreported) implements Outcome {}

    record Refused(ErrorCode error) implements Outcome {}

    /// @param sessionsMax `group.share.max.share.sessions`
    ShareSessions(int sessionsMax, ShareFetchMeters meters) {
        this.sessionsMax = sessionsMax;
        this.meters = meters;
    }

    int size() {
        return sessions.size();
    }

    /// How many partitions they have, together.
    long partitions() {
        long partitions = 0;
        for (ShareSession session : sessions.values()) {
            synchronized (session) {
                partitions += session.size();
            }
        }
        return partitions;
    }

    /// Begins a session, in place of the member's last one.
    ///
    /// @return null when there are too many
    synchronized @Nullable ShareSession open(
            String groupId, String memberId, ConnectionState connection, List<Shared> partitions) {
        var key = new Key(groupId, memberId);
        remove(key);
        if (sessions.size() >= sessionsMax) {
            return null;
        }
        var session = new ShareSession(groupId, memberId, connection, partitions);
        sessions.put(key, session);
        if (members.merge(groupId, 1, Integer::sum) == 1) {
            meters.onFirstSession(groupId);
        }
        return session;
    }

    /// Goes on with a session: checks the epoch of a request, and takes what is new.
    Outcome use(
            String groupId,
            String memberId,
            int epoch,
            List<Shared> added,
            List<Shared> forgotten) {
        ShareSession session = sessions.get(new Key(groupId, memberId));
        if (session == null) {
            return new Refused(ErrorCode.SHARE_SESSION_NOT_FOUND);
        }
        if (epoch == LAST) {
            return new Current(List.of(), Set.of());
        }
        synchronized (session) {
            return advance(session, epoch, added, forgotten);
        }
    }

    private static Outcome advance(
            ShareSession session, int epoch, List<Shared> added, List<Shared> forgotten) {
        if (session.hasEnded()) {
            return new Refused(ErrorCode.SHARE_SESSION_NOT_FOUND);
        }
        if (epoch != session.epoch()) {
            return new Refused(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
        }
        if (session.sizeWith(added) > PARTITIONS_MAX) {
            return new Refused(ErrorCode.INVALID_REQUEST);
        }
        session.update(added, forgotten);
        session.nextEpoch();
        return new Current(session.partitions(epoch), session.unreported());
    }

    /// Notes the partitions of a fetch response.
    void onReported(String groupId, String memberId, Map<Shared, PartitionData> partitions) {
        ShareSession session = sessions.get(new Key(groupId, memberId));
        if (session != null) {
            synchronized (session) {
                partitions.forEach((partition, data) ->
                        session.onReported(partition, data.errorCode() != ErrorCode.NONE.code()));
            }
        }
    }

    /// Ends a session; null when there is none.
    synchronized @Nullable ShareSession close(String groupId, String memberId) {
        return remove(new Key(groupId, memberId));
    }

    /// Notes that a connection has sessions.
    ///
    /// @return false when that is known
    boolean watch(ConnectionState connection) {
        return connections.add(connection);
    }

    /// Ends the sessions of a connection that has ended.
    synchronized List<ShareSession> close(ConnectionState connection) {
        connections.remove(connection);
        List<ShareSession> ended =
                sessions.values().stream()
                        .filter(session -> session.connection().equals(connection))
                        .toList();
        ended.forEach(session -> remove(new Key(session.groupId(), session.memberId())));
        meters.evictedSessions().mark(ended.size());
        return ended;
    }

    private @Nullable ShareSession remove(Key key) {
        ShareSession removed = sessions.remove(key);
        if (removed != null) {
            synchronized (removed) {
                removed.end();
            }
            members.computeIfPresent(key.groupId(), (_, count) -> count == 1 ? null : count - 1);
            if (!hasMembers(key.groupId())) {
                meters.onLastSessionEnded(key.groupId());
            }
        }
        return removed;
    }

    boolean hasMembers(String groupId) {
        return members.containsKey(groupId);
    }
}
