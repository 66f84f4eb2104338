package dev.odradek.broker.mirror.cluster;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.Comparator;
import java.util.PriorityQueue;

/// An event loop and its clock, in virtual time.
public final class VirtualLoop implements TaskQueue, Clock {
    private record Timer(long atMs, long order, Runnable task) {}

    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(
                    Comparator.comparingLong(Timer::atMs).thenComparingLong(Timer::order));
    private long nowMs = 1_700_000_000_000L;
    private long scheduled;

    public void runFor(long durationMs) {
        long endMs = nowMs + durationMs;
        while (!timers.isEmpty() && timers.element().atMs <= endMs) {
            Timer next = timers.remove();
            nowMs = next.atMs;
            next.task.run();
        }
        nowMs = endMs;
    }

    @Override
    public ScheduledTask schedule(long delayMs, Runnable task) {
        var timer = new Timer(nowMs + delayMs, scheduled++, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public boolean offer(Runnable task) {
        execute(task);
        return true;
    }

    @Override
    public String name() {
        return "virtual";
    }

    @Override
    public boolean isOwner() {
        return true;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }

    @Override
    public void close() {}
}
