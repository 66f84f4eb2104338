package dev.odradek.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Models the speed of the device that holds one directory of a [SimMachine]. A task that calls a
/// slow or stalled device blocks in virtual time and keeps its locks. Reads from the page cache do
/// not block.
///
/// A call waits out a stall before it takes effect, and waits for its latency afterward. A slow
/// flush therefore does not cover data that is written while it runs. The normal time of a flush
/// passes partly before it takes effect, so a power failure during the flush can lose its data.
public final class SimDevice {
    private final SimTasks tasks;
    private final RandomGenerator random;
    private final List<StartedTask> stalledTasks = new ArrayList<>();
    private long callMs;
    private long flushMs;
    private long normalFlushNanos;
    private boolean isStalled;

    SimDevice(SimTasks tasks, RandomGenerator random) {
        this.tasks = tasks;
        this.random = random;
    }

    /// Sets the mean time of a flush while the device is healthy. The default is 0.
    public void normalFlushNanos(long meanNanos) {
        normalFlushNanos = meanNanos;
    }

    /// Sets the mean additional latencies. Each call takes between 0.5 and 1.5 times the mean.
    ///
    /// @param meanCallMs the mean latency of writes, cold reads, and metadata calls such as open
    ///   and rename
    public void slowDown(long meanCallMs, long meanFlushMs) {
        callMs = meanCallMs;
        flushMs = meanFlushMs;
    }

    /// Removes the additional latencies.
    public void speedUp() {
        slowDown(0, 0);
    }

    /// Blocks all calls until [#resume].
    public void stall() {
        isStalled = true;
    }

    public void resume() {
        isStalled = false;
        stalledTasks.forEach(StartedTask::wake);
        stalledTasks.clear();
    }

    void beforeCall(StartedTask task, DiskCall call) {
        awaitHalfOfFlush(task, call);
        while (isStalled) {
            stalledTasks.add(task);
            task.sleep();
        }
    }

    private void awaitHalfOfFlush(StartedTask task, DiskCall call) {
        if (call.isFlush() && normalFlushNanos > 0) {
            tasks.block(task, () -> false, random.nextLong(normalFlushNanos));
        }
    }

    void afterCall(StartedTask task, DiskCall call) {
        awaitHalfOfFlush(task, call);
        long meanNanos = TimeUnit.MILLISECONDS.toNanos(call.isFlush() ? flushMs : callMs);
        if (meanNanos > 0) {
            tasks.block(task, () -> false, meanNanos / 2 + random.nextLong(meanNanos));
        }
    }

    public boolean isStalled() {
        return isStalled;
    }
}
