package dev.odradek.controller;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.broker.BrokerSessions;
import dev.odradek.controller.decision.ClusterHistory;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ConfigRules;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.controller.spi.Quorum;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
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

/// The controller of this node: follows the metadata log, and while this node leads the quorum,
/// answers what is asked of the cluster.
///
/// A request is decided against the newest image, which holds what was appended and may not be
/// committed yet; its records are appended and applied to that image at once, so that the next
/// request sees them; it is answered when they are committed. When the leadership is lost, what was
/// not answered gets NOT_CONTROLLER, and the newest image goes back to the committed one.
///
/// ```
///           leads, all before is replayed
///  standby ------------------------------> active
///          <------------------------------
///           another leads, or none
/// ```
///
/// Source: Kafka 4.3.1 QuorumController.
@OwnedBy("the controller's queue")
public final class Controller implements QuorumListener {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final BugLog bugs = new BugLog(LOG);

    /// Records in one batch, and in one atomic change, at most.
    private static final int BATCH_RECORDS_MAX = 10_000;

    /// A controller that is alone looks so many idle intervals apart whether it still is.
    private static final long LOOK_FOR_OBSERVERS = 10;

    /// Stands for the absence of a claimed epoch.
    private static final int STANDBY = -1;

    /// An answer that waits for an offset to be committed.
    private record Pending(long offset, Runnable committed, Runnable lost) {}

    private final TaskQueue queue;
    private final Clock clock;
    private final Quorum quorum;
    private final ControllerSettings settings;
    private final ConfigRules configs;
    private final List<VersionedRecord> bootstrap;
    private final BrokerSessions sessions;
    private final Controls controls;
    private final SnapshotTrigger snapshots;
    private final ClusterHistory history = new ClusterHistory();
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final OwnTasks tasks;
    private final ControllerMeters meters;
    private boolean knowsLeader;
    private int leaderId = LeaderAndEpoch.UNKNOWN_LEADER;
    private boolean cannotReplay;
    private volatile ClusterImage committed = ClusterImage.EMPTY;
    private volatile int claimedEpoch = STANDBY;

    /// @param queue its owner
    /// @param bootstrap what `bootstrap.checkpoint` holds, empty when there is none
    /// @param mutations what clients may change
    /// @param random for topic ids and placement
    public Controller(
            TaskQueue queue,
            Clock clock,
            Quorum quorum,
            ControllerSettings settings,
            ConfigRules configs,
            List<VersionedRecord> bootstrap,
            MutationQuotas mutations,
            RandomGenerator random) {
        this.queue = queue;
        this.clock = clock;
        this.quorum = quorum;
        this.settings = settings;
        this.configs = configs;
        this.bootstrap = List.copyOf(bootstrap);
        tasks = new OwnTasks(queue);
        meters = new ControllerMeters(clock);
        sessions = new BrokerSessions(settings.sessionTimeoutMs());
        snapshots =
                new SnapshotTrigger(
                        clock, settings.snapshotAfterBytes(), settings.snapshotAfterMs());
        controls =
                new Controls(
                        settings,
                        quorum,
                        sessions,
                        mutations,
                        random,
                        clock::monotonicMs,
                        clock::wallMs);
    }

    /// The newest committed image; any thread.
    public ClusterImage committedImage() {
        return committed;
    }

    /// Whether this node is the active controller; any thread.
    public boolean isActive() {
        return claimedEpoch != STANDBY;
    }

    /// When each broker was last heard of, by the clock's [Clock#monotonicMs()]; empty unless this
    /// node is active. Any thread.
    public Map<Integer, Long> heartbeats() {
        return isActive() ? sessions.heard() : Map.of();
    }

    /// What this controller measures of itself; any thread.
    public ControllerMeters meters() {
        return meters;
    }

    /// Asks something of the controller; any thread. `reply` gets exactly one response: when the
    /// change is committed, or at once when it is refused or nothing changes; on the controller's
    /// queue, where it must not block.
    ///
    /// Errors: NOT_CONTROLLER when this node is not active or stops being it before the change is
    /// committed, which may then still happen; REQUEST_TIMED_OUT when too much is waiting;
    /// POLICY_VIOLATION when one change is too large.
    public <Q extends Message, R extends Message> void submit(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
        var row = ControllerApis.of(api);
        if (row == null) {
            reply.accept(
                    api.errorReply(request, context.apiVersion(), ErrorCode.UNSUPPORTED_VERSION));
            return;
        }
        Runnable task =
                () ->
                        run(
                                view -> row.operation().decide(controls, view, context, request),
                                reply,
                                error ->
                                        reply.accept(
                                                api.errorReply(
                                                        request, context.apiVersion(), error)));
        if (!queue.offer(meters.requests().timed(task))) {
            meters.refused(api.key() == ApiKey.BROKER_HEARTBEAT);
            reply.accept(
                    api.errorReply(request, context.apiVersion(), ErrorCode.REQUEST_TIMED_OUT));
        }
    }

    /// The caller has found that nobody listens at the address of a broker; any thread. The broker
    /// is fenced at once instead of after `broker.session.timeout.ms`, and its successor may
    /// register. A controller that is not active keeps it in mind for a session timeout, in case
    /// that it takes over. Does nothing when the broker has registered anew since, or was heard of.
    /// Where it listens, [#committedImage()] tells.
    ///
    /// @param brokerEpoch of the registration that had the address
    /// @param sinceMs [Clock#monotonicMs()] when the caller began to find out
    public void brokerIsGone(int brokerId, long brokerEpoch, long sinceMs) {
        queue.offer(() -> {
            if (isActive()) {
                run(
                        view -> controls.brokers.fenceGone(view, brokerId, brokerEpoch, sinceMs),
                        _ -> {},
                        _ -> {});
            } else {
                sessions.absent(brokerId, brokerEpoch, sinceMs);
            }
        });
    }

    private <R> void run(
            Function<ClusterView, Decision<R>> decide,
            Consumer<R> reply,
            Consumer<ErrorCode> refuse) {
        if (!isActive()) {
            refuse.accept(ErrorCode.NOT_CONTROLLER);
            return;
        }
        try {
            var decision = decide.apply(new ClusterView(history.newest(), configs));
            var errand = decision.errand();
            if (errand != null) {
                errand.run(
                        claimedEpoch,
                        failed ->
                                queue.execute(() ->
                                        failed.ifPresentOrElse(
                                                reply, () -> run(decide, reply, refuse))));
                return;
            }
            append(decision);
            await(
                    newest().provenance().offset(),
                    () -> reply.accept(decision.response()),
                    () -> refuse.accept(ErrorCode.NOT_CONTROLLER));
        } catch (NotLeaderException e) {
            LOG.info("no longer the active controller: {}", e.leader());
            standBy();
            refuse.accept(ErrorCode.NOT_CONTROLLER);
        } catch (BatchTooLargeException e) {
            refuse.accept(ErrorCode.POLICY_VIOLATION);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            bugs.report("running a controller operation", e);
            refuse.accept(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private void await(long offset, Runnable onCommitted, Runnable onLost) {
        if (offset <= committed.provenance().offset()) {
            tell(onCommitted);
        } else {
            pending.add(new Pending(offset, onCommitted, onLost));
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
        int epoch = claimedEpoch;
        long last =
                history.append(
                        quorum.nextAppendOffset(),
                        epoch,
                        clock.wallMs(),
                        records,
                        () -> quorum.append(epoch, records));
        noteSessions(records, last, newest());
    }

    private void noteSessions(List<VersionedRecord> records, long last, ClusterImage image) {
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
                        LOG.info("Broker {} is fenced", r.brokerId());
                        sessions.fenced(r.brokerId());
                    } else if (r.fenced() == -1) {
                        LOG.info("Broker {} is unfenced", r.brokerId());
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

    @Override
    public void onCommitted(CommittedBatch batch) {
        queue.execute(() -> {
            if (cannotReplay) {
                return;
            }
            try {
                committed(batch);
            } catch (MetadataReplayException e) {
                LOG.error("cannot follow the metadata log at offset {}", batch.baseOffset(), e);
                standBy();
                cannotReplay = true;
            }
        });
    }

    private void committed(CommittedBatch batch) {
        long last = batch.lastOffset();
        if (isActive()) {
            history.commitOwn(batch);
        } else {
            history.follow(batch);
            // What an old leader wrote last may be committed by the next one, long after.
            if (leaderId != LeaderAndEpoch.UNKNOWN_LEADER) {
                sessions.leaderHeard(leaderId, clock.monotonicMs());
            }
        }
        committed = history.committed().image();
        while (!pending.isEmpty() && pending.peek().offset() <= last) {
            tell(pending.remove().committed());
        }
        boolean isDue = snapshots.onRecords(batch.sizeBytes());
        // While the past is replayed at the start, a snapshot would be of the past.
        if (isDue
                && knowsLeader
                && !history.isInTransaction()
                && committed.features().metadataVersion().isPresent()) {
            writeSnapshot(committed);
        }
    }

    private void writeSnapshot(ClusterImage image) {
        snapshots.onSnapshot();
        quorum.writeSnapshot(
                image,
                isWritten -> LOG.debug("snapshot up to {}: {}", image.provenance(), isWritten));
    }

    @Override
    public void onSnapshot(SnapshotContents snapshot) {
        var state = ClusterHistory.State.of(snapshot);
        queue.execute(() -> {
            standBy();
            history.replace(state);
            committed = state.image();
            snapshots.onSnapshot();
        });
    }

    @Override
    public void onLeaderChange(LeaderAndEpoch leader) {
        queue.execute(() -> {
            standBy();
            knowsLeader |= leader.isKnown();
            leaderId = leader.leaderId();
            if (leader.isKnown()) {
                meters.newLeader();
            }
            if (leader.isLeader(settings.nodeId())) {
                claim(leader.epoch());
            }
        });
    }

    private void standBy() {
        if (!isActive()) {
            return;
        }
        claimedEpoch = STANDBY;
        tasks.stop();
        history.forgetAppended();
        while (!pending.isEmpty()) {
            tell(pending.remove().lost());
        }
    }

    /// One who cannot take his answer must not keep the others from theirs.
    private static void tell(Runnable answer) {
        bugs.run("sending a controller response", answer);
    }

    private void claim(int epoch) {
        if (cannotReplay) {
            quorum.resign(epoch);
            return;
        }
        claimedEpoch = epoch;
        sessions.reset(newest(), clock.monotonicMs());
        try {
            appendBatch(
                    Activation.records(
                            new ClusterView(history.newest(), configs),
                            bootstrap,
                            settings.supportedFeatures(),
                            history.isInTransaction()));
        } catch (NotLeaderException e) {
            LOG.info("lost the leadership at once: {}", e.leader());
            standBy();
            return;
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            LOG.error("cannot become the active controller in epoch {}", epoch, e);
            standBy();
            quorum.resign(epoch);
            return;
        }
        tasks.add(
                0,
                this::sessionCheckMs,
                own(view -> controls.brokers.fenceStale(view, clock.monotonicMs())));
        tasks.add(noOpIntervalMs(), this::noOpIntervalMs, own(this::noOp));
        tasks.add(
                settings.leaderImbalanceCheckMs(),
                settings::leaderImbalanceCheckMs,
                own(controls.partitions::balance));
        // The controller before may have let a broker in and been gone before it elected leaders.
        tasks.add(0, settings::uncleanElectionCheckMs, own(controls.partitions::electMissing));
        tasks.add(
                0,
                settings.tokens()::expiryCheckMs,
                own(view -> controls.tokens.removeExpired(view, clock.wallMs())));
    }

    /// When to look at the sessions again: as soon as one can be over, and often enough to notice
    /// that this process did not run.
    private long sessionCheckMs() {
        return Math.clamp(
                sessions.untilNextEndMs(newest(), clock.monotonicMs()),
                1,
                Math.max(1, settings.sessionTimeoutMs() / 8));
    }

    /// How soon the others are to see again that the log moves. With no one else to see it, only
    /// whether somebody has come is looked at, so that an idle node sleeps.
    private long noOpIntervalMs() {
        long intervalMs = settings.maxIdleIntervalMs();
        return hasObservers(newest()) ? intervalMs : LOOK_FOR_OBSERVERS * intervalMs;
    }

    private boolean hasObservers(ClusterImage image) {
        return quorum.voterIds().size() > 1
                || image.brokers().keySet().stream().anyMatch(id -> id != settings.nodeId());
    }

    /// Lets the others see that the log moves, if there are any.
    private Decision<Boolean> noOp(ClusterView view) {
        return hasObservers(view.image())
                ? Decision.of(List.of(VersionedRecord.of(new NoOpRecord(), 0)), false)
                : Decision.answer(false);
    }

    /// A task of the controller's own, whose decision says whether more is left to do.
    private Supplier<OwnTasks.Outcome> own(Function<ClusterView, Decision<Boolean>> decide) {
        return () -> {
            var outcome = new OwnTasks.Outcome[] {OwnTasks.Outcome.DONE};
            run(
                    view -> {
                        var decision = decide.apply(view);
                        if (decision.response() && !decision.records().isEmpty()) {
                            outcome[0] = OwnTasks.Outcome.MORE;
                        }
                        return decision;
                    },
                    _ -> {},
                    _ -> outcome[0] = OwnTasks.Outcome.FAILED);
            return outcome[0];
        };
    }

    private ClusterImage newest() {
        return history.newest().image();
    }
}
