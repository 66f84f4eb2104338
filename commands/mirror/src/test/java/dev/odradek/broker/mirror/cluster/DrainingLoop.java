package dev.odradek.broker.mirror.cluster;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;

/// Completes each call on the caller's thread, before that thread waits for it.
///
/// @param callMs the virtual time that passes in each call
public record DrainingLoop(VirtualLoop loop, long callMs) implements TaskQueue {
    @Override
    public void execute(Runnable task) {
        loop.execute(task);
        loop.runFor(callMs);
    }

    @Override
    public boolean offer(Runnable task) {
        return loop.offer(task);
    }

    @Override
    public ScheduledTask schedule(long delayMs, Runnable task) {
        return loop.schedule(delayMs, task);
    }

    @Override
    public String name() {
        return loop.name();
    }

    @Override
    public boolean isOwner() {
        return true;
    }

    @Override
    public void close() {}
}
