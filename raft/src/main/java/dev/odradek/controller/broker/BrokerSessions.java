package dev.odradek.controller.broker;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The broker state that only the active controller has: the time of each broker's last heartbeat,
/// and its offset in the metadata log. The state does not survive a change of leadership. Source:
/// Kafka 4.3.1 BrokerHeartbeatManager and BrokerHeartbeatTracker.
@OwnedBy("the controller's queue")
public final class BrokerSessions {
    private static final class Session {
        final long epoch;
        // The start of the session timeout: the last heartbeat, or the activation of this
        // controller.
        long contactMs;
        long lastHeartbeatMs = LONG_AGO;
        boolean hasRemoteHeartbeat;
        long metadataOffset = -1;
        long registrationOffset;
        long shutdownOffset = -1;

        Session(long epoch, long contactMs, long registrationOffset) {
            this.epoch = epoch;
            this.contactMs = contactMs;
            this.registrationOffset = registrationOffset;
        }
    }

    /// A report that a broker's address refuses connections.
    private record UnreachableReport(long epoch, long sinceMs) {}

    /// A timestamp so far in the past that a session with this contact time is always expired, even
    /// after [#beforeCheck] has extended it.
    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final long timeoutMs;
    private final Map<Integer, Session> sessions = new HashMap<>();
    private final Map<Integer, UnreachableReport> unreachable = new HashMap<>();

    /// The last heartbeat time of each broker, for readers on other threads.
    private volatile PSortedMap<Integer, Long> heartbeatTimes = TreePMap.empty();

    private long lastCheckMs;
    private int formerLeader = -1;
    private long formerLeaderContactMs;

    public BrokerSessions(long timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    /// Starts new sessions when this controller becomes active. The session of each unfenced broker
    /// starts now, unless the broker was reported unreachable within the last session timeout.
    ///
    /// If a broker runs on the node that led the quorum before, its session starts at the last
    /// contact with that node instead, but leaves it at least half a session timeout to find this
    /// controller. If that process is paused, its broker is therefore fenced after one session
    /// timeout, rather than after a session timeout plus an election.
    public void reset(ClusterImage image, long nowMs) {
        sessions.clear();
        heartbeatTimes = TreePMap.empty();
        lastCheckMs = nowMs;
        for (var broker : image.brokers().values()) {
            long contactMs = nowMs;
            if (broker.fenced() || isUnreachable(broker, nowMs)) {
                contactMs = LONG_AGO;
            } else if (broker.id() == formerLeader) {
                contactMs = Math.max(formerLeaderContactMs, nowMs - timeoutMs / 2);
            }
            var session = new Session(broker.epoch(), contactMs, broker.epoch());
            if (broker.inControlledShutdown()) {
                session.shutdownOffset = image.provenance().offset();
            }
            sessions.put(broker.id(), session);
        }
        unreachable.clear();
        formerLeader = -1;
    }

    /// Lets the session of a fenced broker last as if its last heartbeat had been at `contactMs`,
    /// so that no other process can register with its ID in that time.
    public void hold(int brokerId, long contactMs) {
        Session session = sessions.get(brokerId);
        if (session != null) {
            session.contactMs = Math.max(session.contactMs, contactMs);
        }
    }

    /// Returns the last heartbeat time of each broker, in milliseconds. May be called from any
    /// thread.
    public Map<Integer, Long> heartbeatTimes() {
        return heartbeatTimes;
    }

    /// Records contact with another node that leads the quorum.
    public void onLeaderContact(int nodeId, long nowMs) {
        formerLeader = nodeId;
        formerLeaderContactMs = nowMs;
    }

    private boolean isUnreachable(BrokerRegistration broker, long nowMs) {
        UnreachableReport report = unreachable.get(broker.id());
        return report != null
                && report.epoch() == broker.epoch()
                && nowMs - report.sinceMs() <= timeoutMs;
    }

    /// Remembers that a broker was unreachable, in case this controller becomes active.
    public void markUnreachable(int brokerId, long epoch, long sinceMs) {
        unreachable.put(brokerId, new UnreachableReport(epoch, sinceMs));
    }

    /// Expires the session of an unreachable broker, so that its next incarnation can register
    /// without waiting for the session timeout.
    ///
    /// @return false if the broker is unknown at that epoch, or sent a heartbeat after `sinceMs`
    boolean expireUnlessHeartbeatSince(int brokerId, long epoch, long sinceMs) {
        Session session = session(brokerId, epoch);
        if (session == null || session.lastHeartbeatMs > sinceMs) {
            return false;
        }
        expire(brokerId);
        return true;
    }

    /// Records an appended registration.
    ///
    /// @param offset the offset of the registration record
    public void registered(BrokerRegistration broker, long offset) {
        Session old = sessions.get(broker.id());
        if (old != null && old.epoch == broker.epoch()) {
            old.registrationOffset = offset;
        } else {
            // The session starts with the first heartbeat. Until then, another process may register
            // with the same ID.
            sessions.put(broker.id(), new Session(broker.epoch(), LONG_AGO, offset));
        }
    }

    public void unregistered(int brokerId) {
        sessions.remove(brokerId);
        heartbeatTimes = heartbeatTimes.minus(brokerId);
    }

    /// Records a heartbeat. Does nothing if the broker is unknown at that epoch.
    ///
    /// @param isRemote whether the heartbeat came from another process
    void touch(int brokerId, long epoch, long metadataOffset, boolean isRemote, long nowMs) {
        Session session = session(brokerId, epoch);
        if (session != null) {
            session.contactMs = nowMs;
            session.lastHeartbeatMs = nowMs;
            heartbeatTimes = heartbeatTimes.plus(brokerId, nowMs);
            session.hasRemoteHeartbeat |= isRemote;
            session.metadataOffset = metadataOffset;
        }
    }

    private @Nullable Session session(int brokerId, long epoch) {
        Session session = sessions.get(brokerId);
        return session != null && session.epoch == epoch ? session : null;
    }

    /// Expires the session of a broker that is shutting down, so that its next incarnation can
    /// register without waiting for the session timeout.
    void expire(int brokerId) {
        Session session = sessions.get(brokerId);
        if (session != null) {
            session.contactMs = LONG_AGO;
        }
    }

    /// Whether the broker had contact within the session timeout.
    boolean isValid(int brokerId, long epoch, long nowMs) {
        Session session = session(brokerId, epoch);
        return session != null && nowMs - session.contactMs <= timeoutMs;
    }

    /// Whether another process has sent heartbeats for the broker.
    boolean hasRemoteHeartbeats(int brokerId, long epoch) {
        Session session = session(brokerId, epoch);
        return session != null && session.hasRemoteHeartbeat;
    }

    /// Returns the offset of the broker's registration record if it is known, otherwise the broker
    /// epoch.
    long registrationOffset(BrokerRegistration broker) {
        Session session = session(broker.id(), broker.epoch());
        return session == null ? broker.epoch() : session.registrationOffset;
    }

    /// Called before the sessions are checked. If more than half a session timeout has passed since
    /// the previous check, this process was paused or starved of CPU and could not receive
    /// heartbeats, so all sessions are extended by that time.
    public void beforeCheck(long nowMs) {
        long gapMs = nowMs - lastCheckMs;
        lastCheckMs = nowMs;
        if (gapMs > timeoutMs / 2) {
            for (var session : sessions.values()) {
                session.contactMs += gapMs;
            }
        }
    }

    /// Returns an unfenced broker whose session has expired.
    public Optional<BrokerRegistration> stale(ClusterImage image, long nowMs) {
        return image.brokers().values().stream()
                .filter(b -> !b.fenced() && !isValid(b.id(), b.epoch(), nowMs))
                .findFirst();
    }

    /// Returns the milliseconds, at least 1, until the first session of an unfenced broker expires
    /// without further heartbeats.
    public long untilNextExpiryMs(ClusterImage image, long nowMs) {
        return image.brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(broker -> session(broker.id(), broker.epoch()))
                .filter(Objects::nonNull)
                .mapToLong(session -> Math.max(session.contactMs + timeoutMs - nowMs, 0) + 1)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// Records the offset that the other brokers must reach before this broker may shut down. Only
    /// the first call has an effect.
    public void shuttingDown(int brokerId, long offset) {
        Session session = sessions.get(brokerId);
        if (session != null && session.shutdownOffset < 0) {
            session.shutdownOffset = offset;
        }
    }

    public void fenced(int brokerId) {
        Session session = sessions.get(brokerId);
        if (session != null) {
            session.shutdownOffset = -1;
        }
    }

    /// Whether every active broker has read the records that moved leadership away from a broker in
    /// controlled shutdown.
    boolean mayShutDown(ClusterImage image, int brokerId) {
        Session leaving = sessions.get(brokerId);
        if (leaving == null) {
            return true;
        }
        for (var broker : image.brokers().values()) {
            Session session = session(broker.id(), broker.epoch());
            if (broker.isActive()
                    && session != null
                    && session.metadataOffset < leaving.shutdownOffset) {
                return false;
            }
        }
        return true;
    }
}
