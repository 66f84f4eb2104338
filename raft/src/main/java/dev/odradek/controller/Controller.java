package dev.odradek.controller;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.broker.BrokerSessions;
import dev.odradek.controller.decision.ClusterHistory;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.ControllerMoment;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.partition.HandoverControl;
import dev.odradek.controller.recovery.UncleanRecovery;
import dev.odradek.controller.spi.ConfigDefinitions;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.controller.spi.Quorum;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.MetadataRecordLevels;
import dev.odradek.metadata.MetadataReplayException;
import dev.odradek.metadata.SnapshotTrigger;
import dev.odradek.raft.driver.BatchTooLargeException;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.NotLeaderException;
import dev.odradek.raft.driver.QuorumListener;
import dev.odradek.raft.driver.SnapshotContents;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import dev.odradek.wire.metadata.NoOpRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.UnregisterBrokerRecord;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The controller of this node. It follows the metadata log, and serves controller requests while
/// this node leads the quorum.
///
/// A request is decided against the newest image, which includes appended records that may not be
/// committed yet. The resulting records are appended and applied to that image immediately, so that
/// the next request sees them. The response is sent when they are committed. If leadership is lost,
/// pending requests fail with NOT_CONTROLLER and the newest image reverts to the committed one.
///
/// ```
///           elected, earlier records replayed
///  standby ----------------------------------> active
///          <----------------------------------
///           leadership lost
/// ```
///
/// Source: Kafka 4.3.1 QuorumController.
@OwnedBy("the controller's queue")
public final class Controller implements QuorumListener {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final BugLog bugs = new BugLog(LOG);

    /// The maximum number of records in one batch, and therefore in one atomic change.
    private static final int BATCH_RECORDS_MAX = 10_000;

    /// The factor by which the no-op interval is lengthened while the cluster has no other node.
    private static final long SOLO_IDLE_INTERVALS = 10;

    /// The value of `claimedEpoch` while this controller is not active.
    private static final int STANDBY = -1;

    /// A response that waits for an offset to be committed.
    private record PendingResponse(long offset, Runnable committed, Runnable lost) {}

    private final TaskQueue queue;
    private final Clock clock;
    private final Quorum quorum;
    private final ControllerSettings settings;
    private final ConfigDefinitions configs;
    private final List<VersionedRecord> bootstrap;
    private final BrokerSessions sessions;
    private final Balancer balancer;
    private final HandoverControl handovers;
    private final UncleanRecovery recovery;
    private final Controls controls;
    private final SnapshotTrigger snapshots;
    private final ClusterHistory history = new ClusterHistory();
    private final ArrayDeque<PendingResponse> pending = new ArrayDeque<>();
    private final MetadataLimit limit = new MetadataLimit();
    private final PeriodicTasks tasks;
    private final ControllerMeters meters;
    private boolean knowsLeader;
    private int leaderId = LeaderAndEpoch.UNKNOWN_LEADER;
    private boolean replayFailed;
    private volatile ClusterImage committed = ClusterImage.EMPTY;
    private volatile int claimedEpoch = STANDBY;

    /// @param queue the queue that owns the controller
    /// @param bootstrap the records with which an empty log begins, as written by formatting
    /// @param mutations the controller mutation quotas of clients
    /// @param random the source of topic IDs and replica placement
    public Controller(
            TaskQueue queue,
            Balancer balancer,
            Clock clock,
            Quorum quorum,
            ControllerSettings settings,
            ConfigDefinitions configs,
            List<VersionedRecord> bootstrap,
            MutationQuotas mutations,
            RandomGenerator random) {
        this.queue = queue;
        this.balancer = balancer;
        this.clock = clock;
        this.quorum = quorum;
        this.settings = settings;
        this.configs = configs;
        this.bootstrap = List.copyOf(bootstrap);
        tasks = new PeriodicTasks(queue);
        meters = new ControllerMeters(clock);
        sessions = new BrokerSessions(settings.sessionTimeoutMs());
        snapshots =
                new SnapshotTrigger(
                        clock, settings.snapshotAfterBytes(), settings.snapshotAfterMs());
        Consumer<Decision<?>> append = decision -> run(_ -> decision, _ -> {}, _ -> {});
        balancer.attach(this::view, append);
        recovery = new UncleanRecovery(queue, clock, this::view, append);
        handovers = new HandoverControl(queue, clock, this::view, append);
        controls =
                new Controls(
                        settings,
                        quorum,
                        sessions,
                        balancer,
                        handovers,
                        recovery,
                        mutations,
                        random,
                        clock::monotonicMs,
                        clock::wallMs);
    }

    /// Returns the newest committed image. May be called from any thread.
    public ClusterImage committedImage() {
        return committed;
    }

    /// Whether this node is the active controller. May be called from any thread.
    public boolean isActive() {
        return claimedEpoch != STANDBY;
    }

    /// Returns the time of each broker's last heartbeat, by [Clock#monotonicMs()]. Empty unless
    /// this node is active. May be called from any thread.
    public Map<Integer, Long> heartbeats() {
        return isActive() ? sessions.heartbeatTimes() : Map.of();
    }

    /// Returns the controller's metrics. May be called from any thread.
    public ControllerMeters meters() {
        return meters;
    }

    /// Submits a request, from any thread. `respond` receives exactly one response: when the change
    /// is committed, or, if the request changes nothing, when the state that it was evaluated
    /// against is committed. `respond` must not block. It runs on the controller's task queue, or
    /// on the calling thread if that queue is full or the API is unsupported.
    ///
    /// Errors: NOT_CONTROLLER if this node is not active, or loses leadership before the change is
    /// committed, in which case the change may still take effect; REQUEST_TIMED_OUT if the queue is
    /// full; POLICY_VIOLATION if a single change is too large, or exceeds the [MetadataLimit].
    public <Q extends Message, R extends Message> void submit(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> respond) {
        var entry = ControllerApis.of(api);
        if (entry == null) {
            respond.accept(
                    api.errorReply(request, context.apiVersion(), ErrorCode.UNSUPPORTED_VERSION));
            return;
        }
        Runnable task =
                () ->
                        run(
                                view ->
                                        limit.check(
                                                view.image(),
                                                api,
                                                context,
                                                request,
                                                entry.operation()
                                                        .decide(controls, view, context, request)),
                                respond,
                                error ->
                                        respond.accept(
                                                api.errorReply(
                                                        request, context.apiVersion(), error)));
        if (!queue.offer(meters.requests().timed(task))) {
            meters.rejected(api.key() == ApiKey.BROKER_HEARTBEAT);
            respond.accept(
                    api.errorReply(request, context.apiVersion(), ErrorCode.REQUEST_TIMED_OUT));
        }
    }

    /// Reports that a broker's address refuses connections. May be called from any thread. The
    /// broker is fenced immediately instead of after `broker.session.timeout.ms`, and its next
    /// incarnation may register. A standby controller remembers the report for one session timeout,
    /// in case it becomes active. Does nothing if the broker has since registered again or sent a
    /// heartbeat. The broker's address is in [#committedImage()].
    ///
    /// @param brokerEpoch the epoch of the registration that had the address
    /// @param sinceMs the [Clock#monotonicMs()] at which the caller started its probe
    public void onBrokerUnreachable(int brokerId, long brokerEpoch, long sinceMs) {
        queue.offer(() -> {
            if (isActive()) {
                run(
                        view ->
                                controls.brokers.fenceUnreachable(
                                        view, brokerId, brokerEpoch, sinceMs),
                        _ -> {},
                        _ -> {});
            } else {
                sessions.markUnreachable(brokerId, brokerEpoch, sinceMs);
            }
        });
    }

    private <R> void run(
            Function<ClusterView, Decision<R>> decide,
            Consumer<R> respond,
            Consumer<ErrorCode> reject) {
        if (!isActive()) {
            reject.accept(ErrorCode.NOT_CONTROLLER);
            return;
        }
        try {
            var decision = decide.apply(view());
            var prerequisite = decision.prerequisite();
            if (prerequisite != null) {
                prerequisite.run(
                        claimedEpoch,
                        failed ->
                                queue.execute(() ->
                                        failed.ifPresentOrElse(
                                                respond,
                                                () ->
                                                        run(
                                                                prerequisite.next(decide),
                                                                respond,
                                                                reject))));
                return;
            }
            append(decision);
            await(
                    newest().provenance().offset(),
                    () -> respond.accept(decision.response()),
                    () -> reject.accept(ErrorCode.NOT_CONTROLLER));
        } catch (NotLeaderException e) {
            LOG.info("No longer the active controller; the quorum leader is now {}", e.leader());
            deactivate();
            reject.accept(ErrorCode.NOT_CONTROLLER);
        } catch (BatchTooLargeException e) {
            reject.accept(ErrorCode.POLICY_VIOLATION);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            bugs.report("running a controller operation", e);
            reject.accept(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private void await(long offset, Runnable onCommitted, Runnable onLost) {
        if (offset <= committed.provenance().offset()) {
            runCallback(onCommitted);
        } else {
            pending.add(new PendingResponse(offset, onCommitted, onLost));
        }
    }

    private void append(Decision<?> decision) {
        var records = decision.records();
        if (records.size() <= BATCH_RECORDS_MAX) {
            appendBatch(records);
            return;
        }
        if (decision.isAtomic()) {
            throw new BatchTooLargeException(records.size(), BATCH_RECORDS_MAX);
        }
        for (int from = 0; from < records.size(); from += BATCH_RECORDS_MAX) {
            int until = Math.min(records.size(), from + BATCH_RECORDS_MAX);
            appendBatch(records.subList(from, until));
        }
    }

    private void appendBatch(List<VersionedRecord> records) {
        if (records.isEmpty()) {
            return;
        }
        MetadataRecordLevels.check(records, newest().features().metadataVersionOrMinimum());
        int epoch = claimedEpoch;
        ClusterImage before = newest();
        long last =
                history.append(
                        quorum.nextAppendOffset(),
                        epoch,
                        clock.wallMs(),
                        records,
                        () -> quorum.append(epoch, records));
        updateSessions(records, last, newest());
        limit.onAppended(before, records);
        balancer.onAppended(before, records);
        recovery.onAppended(records, newest());
    }

    private void updateSessions(List<VersionedRecord> records, long last, ClusterImage image) {
        long offset = last - records.size() + 1;
        for (var record : records) {
            switch (record.message()) {
                case RegisterBrokerRecord r -> {
                    BrokerRegistration broker = image.broker(r.brokerId());
                    if (broker != null) {
                        sessions.registered(broker, offset);
                    }
                }
                case UnregisterBrokerRecord r -> sessions.unregistered(r.brokerId());
                case BrokerRegistrationChangeRecord r -> {
                    if (r.fenced() == 1) {
                        LOG.info("Fenced broker {}", r.brokerId());
                        sessions.fenced(r.brokerId());
                    } else if (r.fenced() == -1) {
                        LOG.info("Unfenced broker {}", r.brokerId());
                    }
                    if (r.inControlledShutdown() == 1) {
                        sessions.shuttingDown(r.brokerId(), last);
                    }
                }
                default -> {}
            }
            offset++;
        }
    }

    /// Hands an event of the quorum to the controller's queue, unless that is closed. The quorum
    /// outlives the controller if a stalled directory has kept a shutdown from closing it, and
    /// would report an exception as a failure of that directory.
    private void onQuorumEvent(Runnable task) {
        boolean _ = queue.tryExecute(task);
    }

    @Override
    public void onCommitted(CommittedBatch batch) {
        onQuorumEvent(() -> {
            if (replayFailed) {
                return;
            }
            try {
                committed(batch);
            } catch (MetadataReplayException e) {
                LOG.error(
                        "Failed to replay the metadata log at offset {}. This controller stops"
                                + " applying records and cannot become active",
                        batch.baseOffset(),
                        e);
                deactivate();
                replayFailed = true;
            }
        });
    }

    private void committed(CommittedBatch batch) {
        long last = batch.lastOffset();
        if (isActive()) {
            history.commitOwn(batch);
        } else {
            history.replayCommitted(batch);
            // Count the commit as contact with the current leader, not with the leader that wrote
            // the batch: an old leader's last records may be committed much later by its successor.
            if (leaderId != LeaderAndEpoch.UNKNOWN_LEADER) {
                sessions.onLeaderContact(leaderId, clock.monotonicMs());
            }
        }
        committed = history.committed().image();
        balancer.onCommitted(batch, committed);
        while (!pending.isEmpty() && pending.peek().offset() <= last) {
            runCallback(pending.remove().committed());
        }
        boolean isDue = snapshots.onRecords(batch.sizeBytes());
        // Write no snapshot until a leader is known: before that, the log is still being replayed
        // at startup, so the snapshot would soon be outdated.
        if (knowsLeader
                && !history.isInTransaction()
                && committed.features().metadataVersion().isPresent()
                && (isDue || quorum.takeSnapshotRequest())) {
            writeSnapshot(committed);
        }
    }

    private void writeSnapshot(ClusterImage image) {
        snapshots.onSnapshot();
        quorum.writeSnapshot(
                image,
                isWritten ->
                        LOG.debug(
                                "Snapshot up to {} finished, written: {}",
                                image.provenance(),
                                isWritten));
    }

    @Override
    public void onSnapshot(SnapshotContents snapshot) {
        var state = ClusterHistory.State.of(snapshot);
        onQuorumEvent(() -> {
            deactivate();
            history.replace(state);
            committed = state.image();
            balancer.onSnapshot(committed);
            snapshots.onSnapshot();
        });
    }

    @Override
    public void onLeaderChange(LeaderAndEpoch leader) {
        onQuorumEvent(() -> {
            deactivate();
            knowsLeader |= leader.isKnown();
            leaderId = leader.leaderId();
            balancer.onLeaderChange(leader);
            if (leader.isKnown()) {
                meters.recordLeaderChange();
            }
            if (leader.isLeader(settings.nodeId())) {
                claim(leader.epoch());
            }
        });
    }

    private void deactivate() {
        if (!isActive()) {
            return;
        }
        claimedEpoch = STANDBY;
        tasks.stop();
        history.discardUncommitted();
        ControllerMoment.CONTROLLER_DEACTIVATED.reach();
        limit.onDeactivated();
        balancer.onDeactivated();
        recovery.reset(STANDBY);
        while (!pending.isEmpty()) {
            runCallback(pending.remove().lost());
        }
    }

    /// Runs a response callback. A failing callback must not keep the other responses from being
    /// sent.
    private static void runCallback(Runnable callback) {
        bugs.run("sending a controller response", callback);
    }

    private void claim(int epoch) {
        if (replayFailed) {
            quorum.resign(epoch);
            return;
        }
        claimedEpoch = epoch;
        recovery.reset(epoch);
        sessions.reset(newest(), clock.monotonicMs());
        balancer.beforeActivation(sessions);
        handovers.activate();
        ControllerMoment.CONTROLLER_ACTIVATING.reach();
        try {
            appendBatch(
                    Activation.records(
                            view(),
                            bootstrap,
                            settings.supportedFeatures(),
                            history.isInTransaction()));
        } catch (NotLeaderException e) {
            LOG.info(
                    "Lost leadership while becoming the active controller; the quorum leader is"
                            + " now {}",
                    e.leader());
            deactivate();
            return;
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            LOG.error("Failed to become the active controller in epoch {}; resigning", epoch, e);
            deactivate();
            quorum.resign(epoch);
            return;
        }
        balancer.onActivated();
        tasks.add(
                0,
                this::sessionCheckMs,
                periodicTask(view -> controls.brokers.fenceStale(view, clock.monotonicMs())));
        tasks.add(noOpIntervalMs(), this::noOpIntervalMs, periodicTask(this::noOp));
        tasks.add(
                settings.leaderImbalanceCheckMs(),
                settings::leaderImbalanceCheckMs,
                periodicTask(controls.partitions::balance));
        // The previous controller may have unfenced a broker and failed before it elected leaders.
        tasks.add(
                0,
                settings::uncleanElectionCheckMs,
                periodicTask(controls.partitions::electForLeaderless));
        tasks.add(
                0,
                settings.tokens()::expiryCheckMs,
                periodicTask(view -> controls.tokens.removeExpired(view, clock.wallMs())));
    }

    /// Returns the delay until the next session check: as soon as a session can expire, and often
    /// enough to detect a pause of this process.
    private long sessionCheckMs() {
        return Math.clamp(
                sessions.untilNextExpiryMs(newest(), clock.monotonicMs()),
                1,
                Math.max(1, settings.sessionTimeoutMs() / 8));
    }

    /// Returns the interval of the no-op task. Without other nodes, the task only checks whether
    /// one has joined, and runs less often so that an idle node can sleep.
    private long noOpIntervalMs() {
        long intervalMs = settings.maxIdleIntervalMs();
        return hasObservers(newest()) ? intervalMs : SOLO_IDLE_INTERVALS * intervalMs;
    }

    private boolean hasObservers(ClusterImage image) {
        return quorum.voterIds().size() > 1
                || image.brokers().keySet().stream().anyMatch(id -> id != settings.nodeId());
    }

    /// Appends a `NoOpRecord` so that other nodes see the log advance. Appends nothing if the
    /// cluster has no other node.
    private Decision<Boolean> noOp(ClusterView view) {
        return hasObservers(view.image())
                ? Decision.of(List.of(VersionedRecord.of(new NoOpRecord(), 0)), false)
                : Decision.responseOnly(false);
    }

    /// Wraps a decision as a periodic task. The decision's response indicates whether more work
    /// remains.
    private Supplier<PeriodicTasks.Outcome> periodicTask(
            Function<ClusterView, Decision<Boolean>> decide) {
        return () -> {
            var outcome = new PeriodicTasks.Outcome[] {PeriodicTasks.Outcome.DONE};
            run(
                    view -> {
                        var decision = decide.apply(view);
                        if (decision.response() && !decision.records().isEmpty()) {
                            outcome[0] = PeriodicTasks.Outcome.MORE;
                        }
                        return decision;
                    },
                    _ -> {},
                    _ -> outcome[0] = PeriodicTasks.Outcome.FAILED);
            return outcome[0];
        };
    }

    private ClusterImage newest() {
        return history.newest().image();
    }

    private ClusterView view() {
        return new ClusterView(history.newest(), configs)
                .with(balancer.ratings())
                .with(handovers)
                .with(recovery);
    }
}
