package dev.odradek.controller.balance;

import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.PlanInput;
import dev.odradek.balance.PlannerMemory;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Alternates between planning, on a worker, and starting moves, on the controller's queue. Each
/// task on the queue does a bounded amount of work, so that requests and heartbeats run in between.
///
/// ```
///  metadata change, timer --> plan --> start the moves that have a slot
///                                          ^                   |
///                                          +-- a move ends <---+
/// ```
@OwnedBy("the controller's queue")
final class BalancerLoop {
    /// How long no goal moves a partition after an operator has canceled its reassignment.
    static final long HOLD_AFTER_CANCEL_MS = 10 * 60_000;

    /// The pause between batches of moves, which spreads out the leader changes that clients see.
    private static final long BATCH_PAUSE_MS = 25;

    private static final String PLANNER_FAILED =
            "Planning failed with an unexpected error, and is retried. See the controller's log";

    private final TaskQueue queue;
    private final TaskExecutor worker;
    private final Clock clock;
    private final MetadataWriter metadata;
    private final Observations observations;
    private final MoveLedger ledger;
    private final PlanSchedule schedule;
    private final Runnable onStatusChange;
    private final MoveStarter starter;
    private final ObstacleLog obstacleLog = new ObstacleLog();
    private final MoveProgress progress = new MoveProgress();

    /// The events that `memory` does not include yet. The worker applies them, because one may
    /// concern thousands of partitions.
    private final List<UnaryOperator<PlannerMemory>> memoryUpdates = new ArrayList<>();

    private PlannerMemory memory = PlannerMemory.EMPTY;
    private @Nullable Survey survey;
    private List<Obstacle> obstacles = List.of();
    private boolean hasFailed;

    /// The moves of the latest plan.
    private @Nullable Backlog backlog;

    /// The backlog for the plan that the worker is computing.
    private @Nullable Backlog planning;

    private boolean mayStartMoves;
    private ScheduledTask nextStep = () -> {};
    private boolean isClosed;

    BalancerLoop(
            TaskQueue queue,
            TaskExecutor worker,
            Clock clock,
            MetadataWriter metadata,
            Observations observations,
            MoveLedger ledger,
            PlanSchedule schedule,
            Runnable onStatusChange) {
        this.queue = queue;
        this.worker = worker;
        this.clock = clock;
        this.metadata = metadata;
        this.observations = observations;
        this.ledger = ledger;
        this.schedule = schedule;
        this.onStatusChange = onStatusChange;
        starter = new MoveStarter(metadata, observations, ledger);
        stepAfter(0);
    }

    /// Stops at once. The result of a plan in flight is ignored.
    void close() {
        isClosed = true;
        nextStep.cancel();
    }

    /// Starts no further move of the latest plan or of the one in flight, and plans again.
    void discardPlans() {
        backlog = null;
        if (planning != null) {
            planning.discard();
        }
        onChange();
    }

    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    void onAppended(ClusterImage before, List<VersionedRecord> records) {
        ClusterImage after = metadata.view().image();
        if (after.brokers() != before.brokers()) {
            onBrokersChange(after);
        }
        if (after.topics() == before.topics()) {
            return;
        }
        onChange();
        if (starter.isAppending()) {
            return;
        }
        var events = ReassignmentEvents.of(before, after, records);
        if (!events.altered().isEmpty()) {
            onOperatorChange(events.altered(), events.canceled());
        }
        if (!events.finished().isEmpty()) {
            long nowMs = clock.monotonicMs();
            // A copy may take longer than the rest that its start has earned the partition.
            memoryUpdates.add(old -> old.touched(events.finished(), nowMs));
            starter.electLater(events.finished());
            mayStartMoves = true;
            stepAfter(0);
        }
    }

    private void onBrokersChange(ClusterImage image) {
        if (planning != null) {
            planning.onBrokersChange(image);
        }
        if (backlog != null) {
            backlog.onBrokersChange(image);
        }
        schedule.onChange();
        // The change may have ended the suspension of the backlog.
        mayStartMoves = true;
        stepAfter(0);
    }

    private void onOperatorChange(List<PartitionId> altered, List<PartitionId> canceled) {
        long nowMs = clock.monotonicMs();
        memoryUpdates.add(
                old -> old.touched(altered, nowMs).held(canceled, nowMs + HOLD_AFTER_CANCEL_MS));
        discardPlans();
    }

    private void onChange() {
        if (schedule.onChange()) {
            stepAfter(0);
        }
    }

    private void stepAfter(long delayMs) {
        nextStep.cancel();
        if (!isClosed) {
            nextStep = queue.schedule(delayMs, this::step);
        }
    }

    private void step() {
        if (isClosed) {
            return;
        }
        if (!BalancerLog.BUGS.run("starting the balancer's moves", this::advance)) {
            backlog = null;
            hasFailed = true;
            ledger.countFailure();
            stepAfter(PlanSchedule.IDLE_PAUSE_MS);
        }
        onStatusChange.run();
    }

    private void advance() {
        ClusterImage image = metadata.view().image();
        ledger.settle(image, observations.directoryMoves().running(image));
        if (starter.electSome()) {
            stepAfter(0);
        } else if (startSome()) {
            stepAfter(BATCH_PAUSE_MS);
        } else if (planning == null && !isClosed) {
            long delayMs = schedule.dueMs() - clock.monotonicMs();
            if (delayMs > 0) {
                stepAfter(delayMs);
            } else {
                plan();
            }
        }
    }

    /// Starts a batch of moves, and returns whether more may be able to start.
    private boolean startSome() {
        Backlog moves = backlog;
        if (moves == null || !mayStartMoves) {
            return false;
        }
        if (!moves.input().conditions().slow().equals(observations.slow().brokers())) {
            discardPlans();
            return false;
        }
        long nowMs = clock.monotonicMs();
        List<Move> batch =
                moves.take(
                        metadata.view().image(),
                        observations.directoryMoves(),
                        MoveStarter.BATCH_MAX);
        List<Move> started = starter.start(batch, nowMs);
        if (!started.isEmpty()) {
            memoryUpdates.add(old -> old.started(started, nowMs));
            onChange();
        }
        if (planning != null) {
            planning.onUnforeseen(started);
        }
        // A dropped move frees its slots, and no end of a move will announce that.
        mayStartMoves = batch.size() == MoveStarter.BATCH_MAX || started.size() < batch.size();
        return mayStartMoves;
    }

    private void plan() {
        PlannerMemory old = memory;
        var updates = List.copyOf(memoryUpdates);
        var ownMoves = ledger.snapshot();
        PlanInput input = observations.input(metadata.view(), old, clock.monotonicMs());
        var moves = new Backlog(input);
        if (!schedule.onPlanning(input) || !input.settings().mode().acts()) {
            moves.discard();
        }
        memoryUpdates.clear();
        planning = moves;
        worker.tryExecute(() -> {
            PlannerMemory updated = old;
            Survey result = null;
            try {
                for (var update : updates) {
                    updated = update.apply(updated);
                }
                result = Survey.of(input.with(updated, progress.update(input)), ownMoves, clock);
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                BalancerLog.BUGS.report("planning the balancer's moves", e);
            }
            Survey made = result;
            PlannerMemory next = made == null ? updated : made.plan().memory();
            queue.tryExecute(() -> onPlanned(moves, made, next));
        });
    }

    /// @param result null if planning failed
    private void onPlanned(Backlog moves, @Nullable Survey result, PlannerMemory next) {
        if (isClosed) {
            return;
        }
        long nowMs = clock.monotonicMs();
        schedule.onPlanned(nowMs - moves.input().nowMs(), nowMs);
        planning = null;
        memory = next;
        survey = result;
        hasFailed = result == null;
        if (result == null) {
            backlog = null;
            ledger.countFailure();
        } else {
            moves.fill(result);
            backlog = moves;
            mayStartMoves = true;
            ledger.countPlan();
            obstacles = new ArrayList<>(result.obstacles());
            obstacles.addAll(observations.directoryMoves().obstacles(nowMs));
            obstacles.addAll(observations.slow().obstacles());
            obstacleLog.log(obstacles, nowMs);
        }
        stepAfter(0);
    }

    /// Returns `idle` with the latest plan added.
    BalancerStatus describe(BalancerStatus idle) {
        var problems = new ArrayList<>(idle.problems());
        if (hasFailed) {
            problems.add(PLANNER_FAILED);
        }
        if (survey == null) {
            return BalancerStatus.idle(
                    true, idle.settings(), problems, idle.counters(), idle.slowness());
        }
        return new BalancerStatus(
                true,
                idle.settings(),
                problems,
                survey.planned(),
                survey.running(),
                obstacles,
                survey.brokers(),
                idle.counters(),
                idle.slowness(),
                idle.earlyFences(),
                survey.plannedMs(),
                survey.durationMs());
    }
}
