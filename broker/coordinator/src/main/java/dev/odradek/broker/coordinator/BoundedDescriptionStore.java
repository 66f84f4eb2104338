package dev.odradek.broker.coordinator;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.streams.TopologyDescriptionStore;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shields the group coordinator from a topology description plug-in. Calls run on their own
/// threads, fail if the plug-in does not complete them in time, and are counted.
///
/// Thread-safe.
final class BoundedDescriptionStore implements TopologyDescriptionStore, AutoCloseable {
    /// Half the default request timeout of clients, so that they receive the failure.
    static final int TIMEOUT_MS = 15_000;

    /// The most calls that may wait for a thread.
    static final int MAX_QUEUED = 10_000;

    private static final int THREADS = 4;
    private static final Logger log = LoggerFactory.getLogger(BoundedDescriptionStore.class);

    private final RateLimitedLog failures = RateLimitedLog.forFailures(log);
    private final TopologyDescriptionStore plugin;
    private final WorkerPool workers;
    private final TaskQueue timers;
    private final GroupMeters meters;
    private final AtomicInteger queued = new AtomicInteger();

    /// @param timers runs the timeouts; owned by the caller
    BoundedDescriptionStore(
            TopologyDescriptionStore plugin, Tasks tasks, TaskQueue timers, GroupMeters meters) {
        this.plugin = plugin;
        this.workers = tasks.pool("topology-description", THREADS);
        this.timers = timers;
        this.meters = meters;
    }

    @Override
    public void set(
            String groupId,
            int topologyEpoch,
            TopologyDescription description,
            Consumer<Outcome> then) {
        submit(
                groupId,
                done -> plugin.set(groupId, topologyEpoch, description, done),
                counted(
                        GroupEvent.DESCRIPTION_SET_SUCCESS,
                        GroupEvent.DESCRIPTION_SET_ERROR,
                        then));
    }

    @Override
    public void get(String groupId, int topologyEpoch, Consumer<Outcome> then) {
        submit(
                groupId,
                done -> plugin.get(groupId, topologyEpoch, done),
                counted(
                        GroupEvent.DESCRIPTION_GET_SUCCESS,
                        GroupEvent.DESCRIPTION_GET_ERROR,
                        then));
    }

    @Override
    public void delete(String groupId, Consumer<Outcome> then) {
        submit(
                groupId,
                done -> plugin.delete(groupId, done),
                counted(
                        GroupEvent.DESCRIPTION_DELETE_SUCCESS,
                        GroupEvent.DESCRIPTION_DELETE_ERROR,
                        then));
    }

    private Consumer<Outcome> counted(
            GroupEvent success, GroupEvent error, Consumer<Outcome> then) {
        return outcome -> {
            meters.accept(outcome instanceof Success ? success : error, 1);
            then.accept(outcome);
        };
    }

    private void submit(
            String groupId, Consumer<Consumer<Outcome>> invocation, Consumer<Outcome> then) {
        var call = new Call(groupId, invocation, then);
        if (queued.incrementAndGet() > MAX_QUEUED) {
            queued.decrementAndGet();
            call.fail("has " + MAX_QUEUED + " calls waiting");
            return;
        }
        ScheduledTask timeout =
                timers.schedule(
                        TIMEOUT_MS,
                        () -> call.fail("did not complete a call within " + TIMEOUT_MS + " ms"));
        if (!workers.tryExecute(() -> call.start(timeout))) {
            call.fail("is closed");
        }
    }

    /// One call, which ends with the first of its outcome and its timeout.
    private final class Call {
        private final String groupId;

        /// Both are null once the call has ended, so that a blocked plug-in retains no requests.
        private volatile @Nullable Consumer<Consumer<Outcome>> invocation;

        private final AtomicReference<@Nullable Consumer<Outcome>> then;

        Call(String groupId, Consumer<Consumer<Outcome>> invocation, Consumer<Outcome> then) {
            this.groupId = groupId;
            this.invocation = invocation;
            this.then = new AtomicReference<>(then);
        }

        /// A call that timed out in the queue is skipped, because it could undo a later one.
        void start(ScheduledTask timeout) {
            queued.decrementAndGet();
            Consumer<Consumer<Outcome>> pending = invocation;
            if (pending != null) {
                pending.accept(outcome -> {
                    timeout.cancel();
                    end(outcome);
                });
            }
        }

        void fail(String problem) {
            String message = "The topology description plug-in " + problem;
            if (end(new Failure(message + ".", false))) {
                failures.error(
                        problem,
                        () ->
                                message
                                        + ", so the call for group "
                                        + groupId
                                        + " failed. Check the plug-in and its storage");
            }
        }

        /// @return false if the call had already ended
        private boolean end(Outcome outcome) {
            invocation = null;
            Consumer<Outcome> waiting = then.getAndSet(null);
            if (waiting != null) {
                waiting.accept(outcome);
            }
            return waiting != null;
        }
    }

    @Override
    public void close() {
        workers.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
