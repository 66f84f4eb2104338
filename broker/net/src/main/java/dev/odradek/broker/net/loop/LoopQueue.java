package dev.odradek.broker.net.loop;

import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import io.netty.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// Presents an event loop as a [TaskQueue] to the code that handles its connections.
final class LoopQueue implements TaskQueue {
    private static final int CAPACITY = 100_000;

    private final String name;
    private final DetachingLoop loop;

    LoopQueue(String name, DetachingLoop loop) {
        this.name = name;
        this.loop = loop;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean offer(Runnable task) {
        if (loop.pendingTasks() >= CAPACITY) {
            return false;
        }
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            var closed = new QueueClosedException(name);
            closed.addSuppressed(e);
            throw closed;
        }
    }

    @Override
    public ScheduledTask schedule(long delayMs, Runnable task) {
        try {
            Future<?> timer = loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException _) {
            return () -> {};
        }
    }

    @Override
    public void runDetached(BlockingCall call) {
        loop.runDetached(call);
    }

    @Override
    public boolean isOwner() {
        return loop.inEventLoop();
    }

    /// Does nothing, because event loops are shut down by the server that created them.
    @Override
    public void close() {}
}
