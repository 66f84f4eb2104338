package dev.odradek.sim;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import java.util.ArrayDeque;

/// An event loop of [SimTasks]. A detached call runs a few tasks after the task that submitted it.
/// If the call blocks, the loop waits for 20 to 40 ms, reports it as overdue, and continues without
/// it.
public final class SimLoop extends SimQueue {
    /// The invariant that a loop never flushes, and outside a detached call waits neither for a
    /// disk nor for a lock that is held during disk I/O.
    public static final NamedInvariant LOOPS_NEVER_WAIT = NamedInvariant.of("LoopsNeverWait");

    private static final long OVERDUE_MS_MIN = 20;
    private static final long OVERDUE_MS_MAX = 40;

    private final ArrayDeque<BlockingCall> calls = new ArrayDeque<>();
    private final TaskQueue watchdog;

    SimLoop(SimProcess process, String name) {
        super(process, name, Integer.MAX_VALUE);
        this.watchdog = process.queue(name + "-watchdog", Integer.MAX_VALUE);
    }

    @Override
    public void runDetached(BlockingCall call) {
        checkOwner();
        if (!process.hasEnded()) {
            calls.add(call);
            update();
        }
    }

    @Override
    void drop() {
        super.drop();
        calls.clear();
    }

    @Override
    boolean hasTask() {
        return !calls.isEmpty() || super.hasTask();
    }

    @Override
    Runnable takeTask() {
        if (calls.isEmpty() || (super.hasTask() && process.scheduler().random().nextBoolean())) {
            return super.takeTask();
        }
        BlockingCall call = calls.remove();
        return () -> run(call);
    }

    private void run(BlockingCall call) {
        StartedTask task = requireNonNull(process.scheduler().runner().running());
        ScheduledTask overdue = task.canBlock() ? watch(task, call) : null;
        task.isDetached = true;
        call.run();
        if (overdue != null) {
            overdue.cancel();
        }
        if (overdue == null || task.occupiesLane) {
            task.isDetached = false;
            call.complete();
        } else if (!closed) {
            execute(call::complete);
        }
    }

    private ScheduledTask watch(StartedTask task, BlockingCall call) {
        return watchdog.schedule(
                process.scheduler().random().nextLong(OVERDUE_MS_MIN, OVERDUE_MS_MAX + 1),
                () -> {
                    call.overdue();
                    vacate(task);
                });
    }
}
