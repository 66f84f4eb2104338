package dev.odradek.controller.broker;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.ControllerMoment;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PrivateTag;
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
///          <---------------------------------------------------------+ read the leader changes
/// ```
///
/// Source: Kafka 4.3.1 BrokerHeartbeatManager, ReplicationControlManager.
public final class BrokerControl {
    // The values of the `fenced` field of a BrokerRegistrationChangeRecord.
    public static final byte FENCE = 1;
    public static final byte UNFENCE = -1;

    private static final byte SHUT_DOWN = 1;

    private final BrokerSessions sessions;
    private final HeartbeatHandlers handlers = new HeartbeatHandlers();

    public BrokerControl(BrokerSessions sessions) {
        this.sessions = sessions;
    }

    /// Passes a tagged field of later heartbeats to `handler`. Call it once for each tag.
    public void extendHeartbeats(PrivateTag tag, HeartbeatHandler handler) {
        handlers.add(tag, handler);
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
            return Decision.responseOnly(response.errorCode(stale.code().code()));
        }
        // The handlers come first, because the elections below depend on their fields.
        response.unknownTaggedFields(handlers.handle(view.image(), request, nowMs));
        boolean isCaughtUp = request.currentMetadataOffset() >= sessions.registrationOffset(broker);
        var lost = lostDirectories(view, broker, request);
        var previous = state(broker);
        var state = nextState(view, broker, request, isCaughtUp && lost.isEmpty());
        var records = new ArrayList<VersionedRecord>();
        // A broker in controlled shutdown may still lead partitions if the previous controller
        // failed after moving only some of its leaderships.
        boolean stillLeads =
                state == BrokerControlState.CONTROLLED_SHUTDOWN
                        && view.index().hasLeaderships(broker.id());
        if (state != previous || stillLeads) {
            records.addAll(
                    switch (state) {
                        case FENCED, SHUTDOWN_NOW -> fence(view, broker);
                        case ACTIVE -> unfence(view, broker);
                        case CONTROLLED_SHUTDOWN -> shutDown(view, broker);
                    });
        } else if (!lost.isEmpty()) {
            records.addAll(
                    view.applyTransition(
                            ClusterView.BrokerTransition.removal(id),
                            view.index().topicsOf(id),
                            p -> p.replicas().contains(id) && lost.contains(p.directory(id))));
        }
        sessions.touch(id, epoch, request.currentMetadataOffset(), !context.isLocal(), nowMs);
        if (state == BrokerControlState.SHUTDOWN_NOW) {
            sessions.expire(id);
            ControllerMoment.SHUTDOWN_GRANTED.reach();
        }
        if (!lost.isEmpty()) {
            var online = new ArrayList<>(broker.directories());
            online.removeAll(lost);
            records.add(VersionedRecord.of(change(broker).logDirs(online), 2));
            ControllerMoment.DIRECTORY_LOSS_RECORDED.reach();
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
                        .isFenced(
                                state == BrokerControlState.FENCED
                                        || state == BrokerControlState.SHUTDOWN_NOW)
                        .shouldShutDown(state == BrokerControlState.SHUTDOWN_NOW));
    }

    /// Returns the log directories that went offline since the broker's previous heartbeat.
    private static List<Uuid> lostDirectories(
            ClusterView view, BrokerRegistration broker, BrokerHeartbeatRequest request) {
        return view.version().isDirectoryAssignmentSupported()
                ? broker.directories().stream().filter(request.offlineLogDirs()::contains).toList()
                : List.of();
    }

    /// The lifecycle state of a broker, as the controller sees it.
    private enum BrokerControlState {
        FENCED,
        ACTIVE,
        CONTROLLED_SHUTDOWN,
        SHUTDOWN_NOW
    }

    private static BrokerControlState state(BrokerRegistration broker) {
        if (broker.fenced()) {
            return BrokerControlState.FENCED;
        }
        return broker.inControlledShutdown()
                ? BrokerControlState.CONTROLLED_SHUTDOWN
                : BrokerControlState.ACTIVE;
    }

    /// @param mayUnfence whether the broker may be unfenced: it has read its registration, and the
    ///   image reflects its failed directories
    private BrokerControlState nextState(
            ClusterView view,
            BrokerRegistration broker,
            BrokerHeartbeatRequest request,
            boolean mayUnfence) {
        return switch (state(broker)) {
            case FENCED -> {
                // A heartbeat from before the shutdown may arrive late, over an old connection.
                if (request.wantShutDown() || broker.inControlledShutdown()) {
                    yield BrokerControlState.SHUTDOWN_NOW;
                }
                yield !request.wantFence() && mayUnfence
                        ? BrokerControlState.ACTIVE
                        : BrokerControlState.FENCED;
            }
            case ACTIVE -> {
                if (request.wantFence()) {
                    yield request.wantShutDown()
                            ? BrokerControlState.SHUTDOWN_NOW
                            : BrokerControlState.FENCED;
                }
                if (!request.wantShutDown()) {
                    yield BrokerControlState.ACTIVE;
                }
                yield needsControlledShutdown(view, broker.id())
                        ? BrokerControlState.CONTROLLED_SHUTDOWN
                        : BrokerControlState.SHUTDOWN_NOW;
            }
            case CONTROLLED_SHUTDOWN ->
                    !view.index().hasLeaderships(broker.id())
                                    && sessions.mayShutDown(view.image(), broker.id())
                            ? BrokerControlState.SHUTDOWN_NOW
                            : BrokerControlState.CONTROLLED_SHUTDOWN;
            case SHUTDOWN_NOW -> BrokerControlState.SHUTDOWN_NOW;
        };
    }

    /// Whether the broker needs a controlled shutdown. Without one, clients would have to wait for
    /// a new leader, or a leader would wait for a stopped follower that is still in the ISR.
    private static boolean needsControlledShutdown(ClusterView view, int id) {
        return view.index().hasLeaderships(id)
                || (!view.index().topicsOf(id).isEmpty()
                        && view.image().brokers().values().stream()
                                .anyMatch(other -> other.id() != id && other.isActive()));
    }

    private static BrokerRegistrationChangeRecord change(BrokerRegistration broker) {
        return new BrokerRegistrationChangeRecord()
                .brokerId(broker.id())
                .brokerEpoch(broker.epoch());
    }

    /// Removes the broker from all ISRs, which also moves its leaderships.
    static List<VersionedRecord> removeFromIsrs(ClusterView view, int id) {
        return view.applyTransition(
                ClusterView.BrokerTransition.removal(id),
                view.index().topicsOf(id),
                p -> p.isr().contains(id));
    }

    /// Removes the broker from all ISRs, then fences it. Its session is not affected.
    public static List<VersionedRecord> fence(ClusterView view, BrokerRegistration broker) {
        var records = removeFromIsrs(view, broker.id());
        if (!broker.fenced()) {
            records.add(VersionedRecord.of(change(broker).fenced(FENCE), 0));
            ControllerMoment.BROKER_FENCED.reach();
        }
        return records;
    }

    /// Unfences the broker, and elects it as the leader of the leaderless partitions for which it
    /// is eligible.
    private static List<VersionedRecord> unfence(ClusterView view, BrokerRegistration broker) {
        var records = new ArrayList<VersionedRecord>();
        records.add(VersionedRecord.of(change(broker).fenced(UNFENCE), 0));
        records.addAll(
                view.applyTransition(
                        ClusterView.BrokerTransition.arrival(broker.id()),
                        view.index().leaderless(),
                        p -> p.leader() == NO_LEADER));
        ControllerMoment.BROKER_UNFENCED.reach();
        return records;
    }

    /// Starts a controlled shutdown by moving the broker's leaderships and removing it from all
    /// ISRs. The state change is the last record, because other brokers must read up to its offset.
    private static List<VersionedRecord> shutDown(ClusterView view, BrokerRegistration broker) {
        var records = removeFromIsrs(view, broker.id());
        if (!broker.inControlledShutdown()) {
            records.add(VersionedRecord.of(change(broker).inControlledShutdown(SHUT_DOWN), 1));
            ControllerMoment.CONTROLLED_SHUTDOWN_BEGUN.reach();
        }
        return records;
    }

    /// Fences one broker whose session has expired. The response indicates whether there was such a
    /// broker.
    public Decision<Boolean> fenceStale(ClusterView view, long nowMs) {
        sessions.beforeCheck(nowMs);
        var stale = sessions.stale(view.image(), nowMs);
        return stale.map(b -> Decision.of(fence(view, b), true))
                .orElse(Decision.responseOnly(false));
    }

    /// Fences a broker whose address refuses connections, and lets its next incarnation register.
    ///
    /// @param sinceMs when the probe started; a later heartbeat invalidates its result
    public Decision<Boolean> fenceUnreachable(
            ClusterView view, int brokerId, long brokerEpoch, long sinceMs) {
        BrokerRegistration broker = view.image().broker(brokerId);
        if (broker == null
                || !sessions.expireUnlessHeartbeatSince(brokerId, brokerEpoch, sinceMs)) {
            return Decision.responseOnly(false);
        }
        return Decision.of(broker.fenced() ? List.of() : fence(view, broker), true);
    }
}
