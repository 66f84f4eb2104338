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

/// What only the active controller knows of the brokers: when each was last heard of, and how far
/// it has read the metadata log. Gone with the leadership. Source: Kafka 4.3.1
/// BrokerHeartbeatManager and BrokerHeartbeatTracker.
@OwnedBy("the controller's queue")
public final class BrokerSessions {
    private static final class Session {
        final long epoch;
        // What the session counts from: the last heartbeat, or when this controller took over.
        long contactMs;
        long heardMs = LONG_AGO;
        boolean heardFromElsewhere;
        long metadataOffset = -1;
        long registrationOffset;
        long shutdownOffset = -1;

        Session(long epoch, long contactMs, long registrationOffset) {
            this.epoch = epoch;
            this.contactMs = contactMs;
            this.registrationOffset = registrationOffset;
        }
    }

    /// Somebody found that nobody listens at the broker's address.
    private record Absence(long epoch, long sinceMs) {}

    /// Before any session that counts, however much time is left out of account.
    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final long timeoutMs;
    private final Map<Integer, Session> sessions = new HashMap<>();
    private final Map<Integer, Absence> absences = new HashMap<>();

    /// When brokers were heard of, for who asks from other threads.
    private volatile PSortedMap<Integer, Long> heard = TreePMap.empty();

    private long lastCheckMs;
    private int formerLeader = -1;
    private long formerLeaderHeardMs;

    public BrokerSessions(long timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    /// Begins anew: every broker that is not fenced counts as heard of just now, unless it was
    /// found to be gone within the last session timeout. The one that led the quorum counts as
    /// heard of when it did last, and has half a session at least to find this controller: a
    /// process that stands still costs one session, not an election more.
    public void reset(ClusterImage image, long nowMs) {
        sessions.clear();
        heard = TreePMap.empty();
        lastCheckMs = nowMs;
        for (var broker : image.brokers().values()) {
            long contactMs = nowMs;
            if (broker.fenced() || isAbsent(broker, nowMs)) {
                contactMs = LONG_AGO;
            } else if (broker.id() == formerLeader) {
                contactMs = Math.max(formerLeaderHeardMs, nowMs - timeoutMs / 2);
            }
            var session = new Session(broker.epoch(), contactMs, broker.epoch());
            if (broker.inControlledShutdown()) {
                session.shutdownOffset = image.provenance().offset();
            }
            sessions.put(broker.id(), session);
        }
        absences.clear();
        formerLeader = -1;
    }

    /// When each broker was last heard of, in ms; any thread.
    public Map<Integer, Long> heard() {
        return heard;
    }

    /// Another node leads the quorum, and has just been heard of.
    public void leaderHeard(int nodeId, long nowMs) {
        formerLeader = nodeId;
        formerLeaderHeardMs = nowMs;
    }

    private boolean isAbsent(BrokerRegistration broker, long nowMs) {
        Absence absence = absences.get(broker.id());
        return absence != null
                && absence.epoch() == broker.epoch()
                && nowMs - absence.sinceMs() <= timeoutMs;
    }

    /// Keeps in mind that the broker was found to be gone, for when this controller takes over.
    public void absent(int brokerId, long epoch, long sinceMs) {
        absences.put(brokerId, new Absence(epoch, sinceMs));
    }

    /// The broker was found to be gone: its successor need not wait.
    ///
    /// @return false when it is not known at that epoch, or was heard of after `sinceMs`
    boolean endUnlessHeard(int brokerId, long epoch, long sinceMs) {
        Session session = session(brokerId, epoch);
        if (session == null || session.heardMs > sinceMs) {
            return false;
        }
        end(brokerId);
        return true;
    }

    /// A registration was appended.
    ///
    /// @param offset of its record
    public void registered(BrokerRegistration broker, long offset) {
        Session old = sessions.get(broker.id());
        if (old != null && old.epoch == broker.epoch()) {
            old.registrationOffset = offset;
        } else {
            // The first heartbeat begins the session: until then another process may take over.
            sessions.put(broker.id(), new Session(broker.epoch(), LONG_AGO, offset));
        }
    }

    public void unregistered(int brokerId) {
        sessions.remove(brokerId);
        heard = heard.minus(brokerId);
    }

    /// A heartbeat came. Does nothing for a broker that is not known at that epoch.
    ///
    /// @param isFromElsewhere it came from another process than this one
    void touch(int brokerId, long epoch, long metadataOffset, boolean isFromElsewhere, long nowMs) {
        Session session = session(brokerId, epoch);
        if (session != null) {
            session.contactMs = nowMs;
            session.heardMs = nowMs;
            heard = heard.plus(brokerId, nowMs);
            session.heardFromElsewhere |= isFromElsewhere;
            session.metadataOffset = metadataOffset;
        }
    }

    private @Nullable Session session(int brokerId, long epoch) {
        Session session = sessions.get(brokerId);
        return session != null && session.epoch == epoch ? session : null;
    }

    /// The broker said that it goes: its successor need not wait.
    void end(int brokerId) {
        Session session = sessions.get(brokerId);
        if (session != null) {
            session.contactMs = LONG_AGO;
        }
    }

    /// Whether the broker was heard of within the session timeout.
    boolean isValid(int brokerId, long epoch, long nowMs) {
        Session session = session(brokerId, epoch);
        return session != null && nowMs - session.contactMs <= timeoutMs;
    }

    /// Whether another process than this one has sent heartbeats for the broker.
    boolean wasHeardFromElsewhere(int brokerId, long epoch) {
        Session session = session(brokerId, epoch);
        return session != null && session.heardFromElsewhere;
    }

    /// The offset of the broker's registration record, as far as known, else its epoch.
    long registrationOffset(BrokerRegistration broker) {
        Session session = session(broker.id(), broker.epoch());
        return session == null ? broker.epoch() : session.registrationOffset;
    }

    /// The sessions are about to be checked. Time in which this process did not run, stopped or
    /// starved, is time in which it could not hear of anybody: it does not count.
    public void beforeCheck(long nowMs) {
        long gapMs = nowMs - lastCheckMs;
        lastCheckMs = nowMs;
        if (gapMs > timeoutMs / 2) {
            for (var session : sessions.values()) {
                session.contactMs += gapMs;
            }
        }
    }

    /// A broker that is not fenced and has not been heard of for too long.
    public Optional<BrokerRegistration> stale(ClusterImage image, long nowMs) {
        return image.brokers().values().stream()
                .filter(b -> !b.fenced() && !isValid(b.id(), b.epoch(), nowMs))
                .findFirst();
    }

    /// How long it takes, in ms, until the first of these sessions is over if nobody is heard of; 1
    /// at least.
    public long untilNextEndMs(ClusterImage image, long nowMs) {
        return image.brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(broker -> session(broker.id(), broker.epoch()))
                .filter(Objects::nonNull)
                .mapToLong(session -> Math.max(session.contactMs + timeoutMs - nowMs, 0) + 1)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// The others must have read up to `offset` before the broker may go; the first one counts.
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

    /// Whether every active broker has read what took the leadership from one that is leaving.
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
