package dev.odradek.base.disk;

import dev.odradek.base.task.LoopThread;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// A stand-in for an event loop thread.
final class TestLoopThread extends Thread implements LoopThread {
    private final boolean ownsLoop;

    private TestLoopThread(boolean ownsLoop, Runnable task) {
        super(task);
        this.ownsLoop = ownsLoop;
    }

    /// Runs `task` on a new loop thread and waits for it to finish.
    static void run(boolean ownsLoop, Runnable task)
            throws ExecutionException, InterruptedException {
        var result = new FutureTask<>(task, true);
        new TestLoopThread(ownsLoop, result).start();
        result.get();
    }

    @Override
    public boolean ownsLoop() {
        return ownsLoop;
    }
}
