package dev.odradek.controller.broker;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Manages the lifecycle of registered brokers: heartbeats, fencing and unfencing, controlled
/// shutdown and failed log directories.
///
/// ```
///           caught up to its registration        wants shutdown
///   fenced ------------------------------> active --------------> controlled shutdown
///          <------------------------------                           |
///           timed out, unreachable, or                               | leads no partition, and
///           wants fencing                                            | all active brokers have
///          <---------------------------------------------------------+ read that
/// ```
///
/// Source: Kafka 4.3.1 BrokerHeartbeatManager, ReplicationControlManager.
public final class BrokerControl {
    private static final byte FENCE = 1;
    private static final byte UNFENCE = -1;
    private static final byte SHUT_DOWN = 1;

    private final BrokerSessions sessions;

    public BrokerControl(BrokerSessions sessions) {
        this.sessions = sessions;
    }

    /// Handles a heartbeat, which carries the broker's metadata offset and its desired state.
    public Decision<BrokerHeartbeatResponse> heartbeat(
            ClusterView view,
            ControllerContext context,
            BrokerHeartbeatRequest request,
            long nowMs) {
        var response = new BrokerHeartbeatResponse();
        int id = request.brokerId();
        long epoch = request.brokerEpoch();
        ApiError stale = view.checkBrokerEpoch(id, epoch);
        BrokerRegistration broker = view.image().broker(id);
        if (stale.isFailure() || broker == null) {
            return Decision.answer(response.errorCode(stale.code().code()));
        }
        boolean isCaughtUp = request.currentMetadataOffset() >= sessions.registrationOffset(broker);
        var lost = lostDirectories(view, broker, request);
        var was = standing(broker);
        var standing = next(view, broker, request, isCaughtUp && lost.isEmpty());
        var records = new ArrayList<VersionedRecord>();
        // A controller that failed in the meantime may have moved only some of the broker's
        // leaderships.
        boolean stillLeads =
                standing == Standing.LEAVING && view.index().hasLeaderships(broker.id());
        if (standing != was || stillLeads) {
            records.addAll(
                    switch (standing) {
                        case FENCED, GONE -> fence(view, broker);
                        case ACTIVE -> unfence(view, broker);
                        case LEAVING -> shutDown(view, broker);
                    });
        } else if (!lost.isEmpty()) {
            records.addAll(
                    view.move(
                            ClusterView.Movement.removal(id),
                            view.index().with(id),
                            p -> p.replicas().contains(id) && lost.contains(p.directory(id))));
        }
        sessions.touch(id, epoch, request.currentMetadataOffset(), !context.isLocal(), nowMs);
        if (standing == Standing.GONE) {
            sessions.end(id);
        }
        if (!lost.isEmpty()) {
            var online = new ArrayList<>(broker.directories());
            online.removeAll(lost);
            records.add(VersionedRecord.of(change(broker).logDirs(online), 2));
        }
        var cordoned = request.cordonedLogDirs();
        if (view.version().isCordonedLogDirsSupported() && cordoned != null) {
            var known = broker.cordonedDirectories();
            if (known == null || !new HashSet<>(known).equals(new HashSet<>(cordoned))) {
                records.add(
                        VersionedRecord.of(
                                change(broker).cordonedLogDirs(new ArrayList<>(cordoned)), 3));
            }
        }
        return Decision.of(
                records,
                response.isCaughtUp(isCaughtUp)
                        .isFenced(standing == Standing.FENCED || standing == Standing.GONE)
                        .shouldShutDown(standing == Standing.GONE));
    }

    /// Returns the log directories that went offline since the broker's previous heartbeat.
    private static List<Uuid> lostDirectories(
            ClusterView view, BrokerRegistration broker, BrokerHeartbeatRequest request) {
        return view.version().isDirectoryAssignmentSupported()
                ? broker.directories().stream().filter(request.offlineLogDirs()::contains).toList()
                : List.of();
    }

    /// The lifecycle state of a broker, as the controller sees it.
    private enum Standing {
        FENCED,
        ACTIVE,
        LEAVING,
        GONE
    }

    private static Standing standing(BrokerRegistration broker) {
        if (broker.fenced()) {
            return Standing.FENCED;
        }
        return broker.inControlledShutdown() ? Standing.LEAVING : Standing.ACTIVE;
    }

    /// @param mayEnter whether the broker may be unfenced: it has read its registration, and the
    ///   image reflects its failed directories
    private Standing next(
            ClusterView view,
            BrokerRegistration broker,
            BrokerHeartbeatRequest request,
            boolean mayEnter) {
        return switch (standing(broker)) {
            case FENCED -> {
                if (request.wantShutDown()) {
                    yield Standing.GONE;
                }
                yield !request.wantFence() && mayEnter ? Standing.ACTIVE : Standing.FENCED;
            }
            case ACTIVE -> {
                if (request.wantFence()) {
                    yield request.wantShutDown() ? Standing.GONE : Standing.FENCED;
                }
                if (!request.wantShutDown()) {
                    yield Standing.ACTIVE;
                }
                yield isMissed(view, broker.id()) ? Standing.LEAVING : Standing.GONE;
            }
            case LEAVING ->
                    !view.index().hasLeaderships(broker.id())
                                    && sessions.mayShutDown(view.image(), broker.id())
                            ? Standing.GONE
                            : Standing.LEAVING;
            case GONE -> Standing.GONE;
        };
    }

    /// Whether an immediate shutdown would make others wait: clients for a new leader, or a leader
    /// for a follower that is still in the ISR.
    private static boolean isMissed(ClusterView view, int id) {
        return view.index().hasLeaderships(id)
                || (!view.index().with(id).isEmpty()
                        && view.image().brokers().values().stream()
                                .anyMatch(other -> other.id() != id && other.isActive()));
    }

    private static BrokerRegistrationChangeRecord change(BrokerRegistration broker) {
        return new BrokerRegistrationChangeRecord()
                .brokerId(broker.id())
                .brokerEpoch(broker.epoch());
    }

    /// Removes the broker from all ISRs, which also moves its leaderships.
    static List<VersionedRecord> leaveIsrs(ClusterView view, int id) {
        return view.move(
                ClusterView.Movement.removal(id), view.index().with(id), p -> p.isr().contains(id));
    }

    /// Removes the broker from all ISRs, then fences it.
    private static List<VersionedRecord> fence(ClusterView view, BrokerRegistration broker) {
        var records = leaveIsrs(view, broker.id());
        if (!broker.fenced()) {
            records.add(VersionedRecord.of(change(broker).fenced(FENCE), 0));
        }
        return records;
    }

    /// Unfences the broker, and elects it for the leaderless partitions that it may lead.
    private static List<VersionedRecord> unfence(ClusterView view, BrokerRegistration broker) {
        var records = new ArrayList<VersionedRecord>();
        records.add(VersionedRecord.of(change(broker).fenced(UNFENCE), 0));
        records.addAll(
                view.move(
                        ClusterView.Movement.arrival(broker.id()),
                        view.index().leaderless(),
                        p -> p.leader() == NO_LEADER));
        return records;
    }

    /// Starts a controlled shutdown by moving the broker's leaderships and removing it from all
    /// ISRs. The state change is the last record, because other brokers must read up to its offset.
    private static List<VersionedRecord> shutDown(ClusterView view, BrokerRegistration broker) {
        var records = leaveIsrs(view, broker.id());
        if (!broker.inControlledShutdown()) {
            records.add(VersionedRecord.of(change(broker).inControlledShutdown(SHUT_DOWN), 1));
        }
        return records;
    }

    /// Fences one broker whose session has expired. The response indicates whether there was such a
    /// broker.
    public Decision<Boolean> fenceStale(ClusterView view, long nowMs) {
        sessions.beforeCheck(nowMs);
        var stale = sessions.stale(view.image(), nowMs);
        return stale.map(b -> Decision.of(fence(view, b), true)).orElse(Decision.answer(false));
    }

    /// Fences a broker whose address refuses connections, and lets its next incarnation register.
    ///
    /// @param sinceMs when the probe started; a later heartbeat invalidates its result
    public Decision<Boolean> fenceGone(
            ClusterView view, int brokerId, long brokerEpoch, long sinceMs) {
        BrokerRegistration broker = view.image().broker(brokerId);
        if (broker == null || !sessions.endUnlessHeard(brokerId, brokerEpoch, sinceMs)) {
            return Decision.answer(false);
        }
        return Decision.of(broker.fenced() ? List.of() : fence(view, broker), true);
    }
}
