package dev.odradek.broker.net.loop;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.BlockingCall;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Replaces the thread of a [DetachingLoop] if two consecutive inspections find it in the same
/// [BlockingCall].
///
/// The watchdog thread starts with the first such call, and sleeps as soon as a period passes
/// without a call, so it costs an idle node nothing. Thread-safe.
public final class LoopWatchdog implements AutoCloseable {
    /// The time between two inspections. A blocked call therefore stalls its loop for one to two
    /// periods.
    static final long PERIOD_MS = 20;

    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(LoopWatchdog.class));

    private final List<Watched> loops = new CopyOnWriteArrayList<>();
    private volatile boolean hasSeenCall;
    private volatile boolean isAsleep = true;
    private volatile boolean isClosed;
    private @Nullable Thread thread;

    private static final class Watched {
        final DetachingLoop loop;
        @Nullable BlockingCall seen;

        Watched(DetachingLoop loop) {
            this.loop = loop;
        }
    }

    void watch(DetachingLoop loop) {
        loops.add(new Watched(loop));
    }

    /// Called when a loop starts a detached call. Only the first call of a period writes to shared
    /// memory.
    void onDetached() {
        if (!hasSeenCall) {
            hasSeenCall = true;
            if (isAsleep) {
                wake();
            }
        }
    }

    private synchronized void wake() {
        if (thread == null) {
            thread = Thread.ofPlatform().name("loop-watchdog").daemon().start(this::run);
        } else {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        while (!isClosed) {
            isAsleep = true;
            while (!hasSeenCall && !isClosed) {
                LockSupport.park(this);
            }
            isAsleep = false;
            boolean isBusy = true;
            while (isBusy && !isClosed) {
                hasSeenCall = false;
                isBusy = inspect();
                awaitPeriod();
                isBusy |= hasSeenCall;
            }
        }
    }

    private void awaitPeriod() {
        try {
            TimeUnit.MILLISECONDS.sleep(PERIOD_MS);
        } catch (InterruptedException _) {
            isClosed = true;
        }
    }

    /// Replaces the thread of each loop that is still in the same call as at the previous
    /// inspection.
    ///
    /// @return whether any loop is in a call
    @SuppressWarnings("ReferenceEquality") // compares the identity of the call
    private boolean inspect() {
        boolean anyInCall = false;
        for (Watched watched : loops) {
            BlockingCall call = watched.loop.detachedCall();
            if (call != null && call == watched.seen) {
                replaceThread(watched.loop, call);
            }
            watched.seen = call;
            anyInCall |= call != null;
        }
        return anyInCall;
    }

    private static void replaceThread(DetachingLoop loop, BlockingCall call) {
        try {
            loop.replaceThread(call);
        } catch (OutOfMemoryError e) {
            failures.error(
                    "Failed to start a substitute thread for an event loop that is blocked in a"
                            + " write, so its clients are stalled. Raise the process limit"
                            + " (ulimit -u)",
                    e);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }
}
