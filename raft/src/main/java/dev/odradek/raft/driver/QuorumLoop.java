package dev.odradek.raft.driver;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftCore;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.store.MetadataFileException;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.wire.codec.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The event loop of a metadata quorum replica. It passes each event to the core, performs the
/// resulting effects, and feeds their results back as further events. It also publishes the leader,
/// the high watermark, `kraft.version` and the voters in volatile fields, so that other threads can
/// read them directly.
@OwnedBy("the quorum's queue")
final class QuorumLoop {
    private static final Logger log = LoggerFactory.getLogger(QuorumLoop.class);
    private static final BugLog bugs = new BugLog(log);
    private static final int RESIGN_TIMEOUT_MS = 1_000;

    private final Clock clock;
    private final TaskQueue queue;
    private final MetadataStore store;
    private final RaftCore core;
    private final BatchAccumulator accumulator;
    private final QuorumPeers peers;
    private final Consumer<Throwable> onFailure;

    private final ListenerFeeds feeds;
    private final LogEffects logEffects;
    private final PendingResponses pendingResponses = new PendingResponses();
    private final OutboundRequests outbound;
    private final NodeRoutes routes;
    private final RateLimitedLog warnings = RateLimitedLog.forFailures(log);
    private final LeaderlessWarning leaderless;
    private final QuorumMeters meters;
    private final NodeContacts contacts;
    private final ArrayDeque<RaftEvent> pending = new ArrayDeque<>();
    // The leader's endpoints as the core knows them. `leader` has those that this node uses.
    private List<QuorumEndpoint> namedEndpoints = List.of();
    private @Nullable LeaderAndEpoch loggedLeader;
    private long epochStartOffset = -1;
    private @Nullable ScheduledTask tick;
    private long tickAtMs = Long.MAX_VALUE;
    private boolean failed;
    private boolean resigning;
    private final CompletableFuture<Void> resigned = new CompletableFuture<>();

    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private volatile KnownLeader leader;
    private volatile long highWatermark = -1;
    private volatile long catchUpOffset = -1;
    private volatile boolean isCaughtUp;
    private volatile short kraftVersion;
    private volatile VoterSet voters;
    private volatile boolean fastFailover;

    /// The time since which there has been no live leader; `Long.MAX_VALUE` while there is one.
    private volatile long leaderLostMs;

    private volatile Runnable onLeaderLost = () -> {};

    /// An action that runs on the quorum's task queue unless the replica has failed. If the action
    /// throws an I/O error, the replica fails.
    interface Action {
        void run() throws IOException;
    }

    /// @param onFailure called once if the replica fails
    QuorumLoop(
            MetadataQuorumConfig config,
            Clock clock,
            TaskQueue queue,
            MetadataStore store,
            RaftCore core,
            BatchAccumulator accumulator,
            QuorumPeers peers,
            Consumer<Throwable> onFailure) {
        this.clock = clock;
        this.queue = queue;
        this.store = store;
        this.core = core;
        this.accumulator = accumulator;
        this.peers = peers;
        this.onFailure = onFailure;
        this.feeds = new ListenerFeeds(store);
        this.logEffects = new LogEffects(store, clock, accumulator, feeds, pending::add);
        this.outbound = new OutboundRequests(config.clusterId(), config.core().local());
        this.routes = new NodeRoutes(config, core.voters(), peers, warnings::warn);
        this.leader = new KnownLeader(LeaderAndEpoch.unknown(core.epoch()), List.of());
        this.meters = new QuorumMeters(clock);
        this.contacts = new NodeContacts(clock);
        this.leaderless =
                new LeaderlessWarning(
                        queue, core.voters()::last, config.core().mayBecomeVoter(), log::warn);
        this.leaderLostMs = clock.monotonicMs();
        this.voters = core.voters().last();
        this.kraftVersion = core.voters().lastKraftVersion();
    }

    // --- Called from any thread ------------------------------------------------------------------

    KnownLeader leader() {
        return leader;
    }

    boolean hasLiveLeader() {
        return leaderLostMs == Long.MAX_VALUE;
    }

    void onLeaderLost(Runnable listener) {
        onLeaderLost = listener;
    }

    long leaderlessMs() {
        long lostMs = leaderLostMs;
        return lostMs == Long.MAX_VALUE ? 0 : nowMs() - lostMs;
    }

    long highWatermark() {
        return highWatermark;
    }

    long catchUpOffset() {
        return catchUpOffset;
    }

    boolean isCaughtUp() {
        return isCaughtUp;
    }

    short kraftVersion() {
        return kraftVersion;
    }

    VoterSet voters() {
        return voters;
    }

    QuorumMeters meters() {
        return meters;
    }

    NodeContacts contacts() {
        return contacts;
    }

    void setFastFailover(boolean isEnabled) {
        fastFailover = isEnabled;
    }

    /// Schedules a write of the accumulated records.
    ///
    /// @throws QueueClosedException if the queue is closed, in which case the records will never be
    ///   written
    void appended() {
        if (drainScheduled.compareAndSet(false, true)) {
            queue.execute(() -> run(this::drain));
        }
    }

    /// Runs `action` on the queue, unless the replica has failed or is closed. The controller
    /// closes later, and may call the quorum until then.
    void execute(Action action) {
        boolean _ = queue.tryExecute(() -> run(action));
    }

    /// Runs `action` on the queue. Runs `reject` instead if the queue is full or closed, or the
    /// replica has failed.
    void offer(Action action, Runnable reject) {
        boolean accepted =
                queue.offer(() -> {
                    if (failed) {
                        reject.run();
                    } else {
                        run(action);
                    }
                });
        if (!accepted) {
            reject.run();
        }
    }

    /// See [MetadataQuorum#resignGracefully].
    CompletableFuture<Void> resign() {
        boolean isAccepted =
                queue.tryExecute(() -> {
                    if (!resigning) {
                        resigning = true;
                        queue.schedule(RESIGN_TIMEOUT_MS, () -> resigned.complete(null));
                        run(() -> {
                            drain();
                            step(new RaftEvent.ShutdownRequested());
                        });
                    }
                    if (failed) {
                        resigned.complete(null);
                    }
                });
        if (!isAccepted) {
            resigned.complete(null);
        }
        return resigned.copy();
    }

    // --- Called on the quorum's task queue -------------------------------------------------------

    void start() throws IOException {
        leaderless.begin();
        perform(core.start(nowMs()));
        processPending();
    }

    void add(QuorumListener listener) throws IOException {
        feeds.add(listener);
        notifyListeners();
    }

    /// Handles a request from another node.
    ///
    /// @return false if the request is not for the metadata partition, in which case `callback` is
    ///   never called
    boolean handleRequest(
            PendingResponses.ToEvent request, PendingResponses.ResponseCallback callback)
            throws IOException {
        RaftEvent event = pendingResponses.add(request, callback);
        if (event == null) {
            return false;
        }
        step(event);
        return true;
    }

    void step(RaftEvent event) throws IOException {
        pending.add(event);
        processPending();
    }

    private void processPending() throws IOException {
        runOrFail(this::advance);
    }

    /// Runs a step to completion, or fails the replica. It is not safe to continue after a partial
    /// step: the core may have recorded a vote that was not persisted, so that the replica could
    /// vote twice, or a batch with assigned offsets may be missing from the log.
    private void runOrFail(Action step) throws IOException {
        try {
            step.run();
        } catch (UncheckedIOException | MetadataFileException | QueueClosedException e) {
            throw e;
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            if (failed) {
                throw bug;
            }
            bugs.report("running a step of the metadata quorum", bug);
            fail(bug);
        }
    }

    private void advance() throws IOException {
        core.setFastFailover(fastFailover);
        for (RaftEvent next = pending.poll(); next != null; next = pending.poll()) {
            perform(core.step(next, nowMs()));
        }
        if (core.hasLiveLeader()) {
            leaderLostMs = Long.MAX_VALUE;
            logLeader();
        } else if (hasLiveLeader()) {
            leaderLostMs = nowMs();
            onLeaderLost.run();
        }
        publishLeader(leader.id());
        isCaughtUp = core.isCaughtUp();
        voters = core.voters().last();
        kraftVersion = core.voters().lastKraftVersion();
        notifyListeners();
        if (resigning && core.canShutDown()) {
            resigned.complete(null);
        }
        scheduleTick();
    }

    /// Notifies the listeners. A listener's failure fails the replica, because that listener could
    /// never receive later records.
    private void notifyListeners() throws IOException {
        try {
            feeds.advance(core.highWatermark(), leader.id(), epochStartOffset);
        } catch (MetadataFileException | UncheckedIOException e) {
            throw e;
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            log.error("Failed to apply the metadata log, stopping this quorum replica", bug);
            fail(bug);
        }
    }

    private void perform(List<Effect> effects) throws IOException {
        for (int i = 0; i < effects.size(); i++) {
            switch (effects.get(i)) {
                case Effect.PersistElection e -> {
                    if (!isSuperseded(effects, i)) {
                        store.quorumState().write(e.state(), e.kraftVersion());
                    }
                }
                case Effect.AppendEpochStart e -> logEffects.appendEpochStart(e);
                case Effect.AppendVoters e ->
                        logEffects.appendControl(List.of(new QuorumRecord.Voters(e.voters())));
                case Effect.AppendKraftVersion e ->
                        logEffects.appendControl(
                                List.of(
                                        new QuorumRecord.KraftVersion(e.version()),
                                        new QuorumRecord.Voters(e.voters())));
                case Effect.AppendFetched e -> {
                    long before = store.end().offset();
                    logEffects.appendFetched(e.records(), e.epoch());
                    meters.fetched().mark(store.end().offset() - before);
                }
                case Effect.Flush _ -> logEffects.flush();
                case Effect.MarkComplete _ -> store.markComplete();
                case Effect.Truncate e -> {
                    store.checkLeaderContinuesAt(e.endOffset(), highWatermark);
                    store.log().truncateTo(e.endOffset());
                }
                case Effect.MoveHighWatermark e -> {
                    store.log().highWatermark(e.offset());
                    highWatermark = e.offset();
                    catchUpOffset = core.catchUpOffset();
                    meters.committed(e.offset());
                }
                case Effect.ChangeLeader e -> changeLeader(e);
                case Effect.SendResponse e -> pendingResponses.respond(e);
                case Effect.Send e -> send(e);
                case Effect.Warn e -> warnings.warn(e.message());
                case Effect.BeginDownload e -> {
                    store.checkLeaderContinuesAt(e.id().offset(), highWatermark);
                    logEffects.beginDownload(e.id());
                }
                case Effect.StoreDownload e ->
                        logEffects.storeDownload(e.id(), e.position(), e.bytes());
                case Effect.FinishDownload e -> logEffects.finishDownload(e.id(), core.voters());
            }
        }
    }

    /// Whether the election state at index `at` need not be written, because a later one in
    /// `effects` supersedes it before any effect depends on it.
    private static boolean isSuperseded(List<Effect> effects, int at) {
        for (Effect effect : effects.subList(at + 1, effects.size())) {
            if (effect instanceof Effect.PersistElection) {
                return true;
            }
            if (!(effect instanceof Effect.ChangeLeader)) {
                return false;
            }
        }
        return false;
    }

    private void drain() throws IOException {
        drainScheduled.set(false);
        runOrFail(() -> {
            long before = store.end().offset();
            if (logEffects.writeAccumulated()) {
                meters.appended(before, store.end().offset());
                advance();
                logEffects.flush();
                advance();
            }
        });
    }

    private void changeLeader(Effect.ChangeLeader e) {
        var id = new LeaderAndEpoch(e.leaderId(), e.epoch());
        boolean isOnlyAddress =
                id.equals(leader.id())
                        && !namedEndpoints.isEmpty()
                        && !e.endpoints().isEmpty()
                        && !e.endpoints().equals(namedEndpoints);
        namedEndpoints = e.endpoints();
        if (isOnlyAddress) {
            publishLeader(id);
            return;
        }
        boolean leads = e.epochStartOffset() >= 0;
        if (!leads) {
            accumulator.end();
            feeds.clearCache();
        }
        epochStartOffset = e.epochStartOffset();
        publishLeader(id);
        meters.leaderChanged(leader.id().isKnown());
        if (leader.id().isKnown()) {
            leaderless.end();
        } else {
            leaderless.begin();
            log.debug("No metadata quorum leader is known in epoch {}", e.epoch());
        }
    }

    /// Only a leader that responds is logged, because a replica also follows one that it only
    /// remembers.
    private void logLeader() {
        LeaderAndEpoch id = leader.id();
        if (!id.equals(loggedLeader)) {
            loggedLeader = id;
            log.info("Node {} leads the metadata quorum in epoch {}", id.leaderId(), id.epoch());
        }
    }

    private void publishLeader(LeaderAndEpoch id) {
        List<QuorumEndpoint> endpoints = routes.endpoints(id.leaderId(), namedEndpoints);
        if (!id.equals(leader.id()) || !endpoints.equals(leader.endpoints())) {
            leader = new KnownLeader(id, endpoints);
        }
    }

    private void send(Effect.Send e) {
        for (NodeRoutes.Attempt attempt : routes.attempts(e, nowMs())) {
            Message request = outbound.message(e.request(), routes.missesAdvertised(e.to()));
            peers.send(
                    e.to(),
                    attempt.endpoints,
                    request,
                    // If the queue is full or closed, the outcome is dropped and the request times
                    // out.
                    outcome -> queue.offer(() -> run(() -> onOutcome(e, attempt, outcome))));
        }
    }

    private void onOutcome(Effect.Send e, NodeRoutes.Attempt attempt, QuorumPeers.Outcome outcome)
            throws IOException {
        RaftEvent event = InboundResponses.event(e, outcome);
        if (!attempt.isCopy && !(event instanceof RaftEvent.ProbeResponded)) {
            leaderless.recordOutcome(e.to(), attempt.endpoints, outcome);
            if (!(event instanceof RaftEvent.RequestFailed)) {
                contacts.onMessage(e.to());
            }
        }
        step(attempt.complete(event));
    }

    private void scheduleTick() {
        long atMs = core.nextTickMs();
        ScheduledTask scheduled = tick;
        if (scheduled != null && atMs == tickAtMs) {
            return;
        }
        if (scheduled != null) {
            scheduled.cancel();
        }
        tickAtMs = atMs;
        tick =
                atMs == Long.MAX_VALUE
                        ? null
                        : queue.schedule(
                                Math.max(0, atMs - nowMs()),
                                () ->
                                        run(() -> {
                                            tick = null;
                                            step(new RaftEvent.Tick());
                                        }));
    }

    long nowMs() {
        return clock.monotonicMs();
    }

    private void run(Action action) {
        if (failed) {
            return;
        }
        try {
            action.run();
        } catch (IOException | UncheckedIOException | MetadataFileException e) {
            fail(e);
        }
        pendingResponses.throwCallbackFailure();
    }

    void fail(Throwable cause) {
        if (!failed) {
            failed = true;
            accumulator.end();
            log.error(
                    "The metadata log in {} failed, stopping this quorum replica: {}",
                    store.directory(),
                    cause.toString());
            onFailure.accept(cause);
        }
    }

    /// Aborts any snapshot download. Called after the queue is closed.
    void close() throws IOException {
        logEffects.close();
    }
}
