package dev.odradek.broker.net.loop;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.LoopThread;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// An event loop that keeps running while its thread is blocked in a system call.
///
/// A [BlockingCall] runs between two iterations, when no Netty method is on the call stack. The
/// call is *detached*: the thread gives up ownership of the loop for its duration, and takes it
/// back with one compare-and-set. If the call takes too long, [LoopWatchdog] starts a *substitute*
/// thread. If the substitute takes ownership first, it continues the loop with all its connections.
/// The thread that started the loop is called the *home* thread.
///
/// ```
///  home        iterate, call, iterate, call ........ blocked ........ waits, iterate, call
///  watchdog                                sees it, sees it again
///  substitute                                       iterate, call, iterate, ... exits
/// ```
///
/// A substitute can be replaced in the same way. A substitute hands the loop back as soon as the
/// home thread's call has returned, because Netty terminates a loop on the thread that started it.
public final class DetachingLoop extends SingleThreadIoEventLoop {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(DetachingLoop.class));

    /// How long tasks may run before the sockets are read again. This is Netty's default.
    private static final long TASKS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String name;
    private final LoopWatchdog watchdog;

    /// The thread that owns the loop, or the call for which the thread has given up ownership.
    private final AtomicReference<@Nullable Object> holder = new AtomicReference<>();

    /// The home thread, while it waits to get the loop back.
    private volatile @Nullable Thread waitingHome;

    // Accessed only by the owning thread.
    private final ArrayDeque<BlockingCall> calls = new ArrayDeque<>();
    private boolean isCompleting;
    private boolean isLoopFinished;

    /// @param name the name of the loop's threads
    public DetachingLoop(
            IoEventLoopGroup parent, String name, IoHandlerFactory io, LoopWatchdog watchdog) {
        super(parent, (Executor) home -> new Runner(home, name).start(), io);
        this.name = name;
        this.watchdog = watchdog;
    }

    private static final class Runner extends FastThreadLocalThread implements LoopThread {
        private @Nullable DetachingLoop loop;

        Runner(Runnable task, String name) {
            super(task, name);
            setDaemon(false);
        }

        @Override
        public boolean ownsLoop() {
            return loop != null && loop.inEventLoop(this);
        }
    }

    /// Runs `call` after the current iteration. Must be called by the owning thread.
    ///
    /// A call that is submitted from [BlockingCall#complete] runs before the other queued calls, so
    /// that one connection's requests run back to back and its responses are sent without waiting
    /// for the log writes of other connections.
    public void runDetached(BlockingCall call) {
        if (isCompleting) {
            calls.addFirst(call);
        } else {
            calls.addLast(call);
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // threads have no other equality
    public boolean inEventLoop(Thread thread) {
        return holder.get() == thread;
    }

    /// The main method of the home thread.
    @Override
    protected void run() {
        var home = (Runner) Thread.currentThread();
        home.loop = this;
        holder.set(home);
        watchdog.watch(this);
        ioHandler().initialize();
        while (!isLoopFinished) {
            if (!runIteration()) {
                awaitReturn(home);
            }
        }
    }

    private void awaitReturn(Thread home) {
        waitingHome = home;
        post(() -> {}); // This wakes the substitute.
        while (!inEventLoop(home)) {
            LockSupport.park(this);
        }
    }

    /// Returns the call for which a thread has given up ownership of the loop, or null while a
    /// thread owns the loop. May be called on any thread.
    @Nullable BlockingCall detachedCall() {
        return holder.get() instanceof BlockingCall call ? call : null;
    }

    /// Hands the loop to a new thread, unless `call` has returned. May be called on any thread.
    void replaceThread(BlockingCall call) {
        var substitute = new Runner(() -> substitute(call), name);
        substitute.loop = this;
        substitute.start();
    }

    /// The main method of a substitute thread. Ownership is taken here rather than by the watchdog,
    /// so that the blocked thread can still take the loop back if no new thread can be started.
    private void substitute(BlockingCall overdue) {
        if (!holder.compareAndSet(overdue, Thread.currentThread())) {
            return;
        }
        runGuarded(overdue::overdue);
        boolean ownsLoop = runCalls();
        while (ownsLoop && !isLoopFinished && waitingHome == null) {
            ownsLoop = runIteration();
        }
        if (ownsLoop) {
            returnLoop();
        }
    }

    private void returnLoop() {
        Thread home = waitingHome;
        while (home == null) {
            // The loop has terminated while the home thread is still blocked.
            LockSupport.parkNanos(this, TASKS_NANOS);
            home = waitingHome;
        }
        waitingHome = null;
        holder.set(home);
        LockSupport.unpark(home);
    }

    /// Runs one iteration: I/O, then tasks, then detached calls.
    ///
    /// @return false if this thread has lost the loop
    private boolean runIteration() {
        if (calls.isEmpty()) {
            runIo();
        }
        if (isShuttingDown()) {
            ioHandler().prepareToDestroy();
        }
        runAllTasks(TASKS_NANOS);
        if (!runCalls()) {
            return false;
        }
        isLoopFinished = confirmShutdown() && calls.isEmpty();
        return true;
    }

    private boolean runCalls() {
        while (!calls.isEmpty()) {
            for (BlockingCall call = calls.poll(); call != null; call = calls.poll()) {
                if (!runCall(call)) {
                    return false;
                }
            }
            runAllTasks(TASKS_NANOS);
        }
        return true;
    }

    private boolean runCall(BlockingCall call) {
        holder.set(call);
        runGuarded(watchdog::onDetached);
        runGuarded(call::run);
        if (!holder.compareAndSet(call, Thread.currentThread())) {
            post(call::complete);
            return false;
        }
        isCompleting = true;
        runGuarded(call::complete);
        isCompleting = false;
        return true;
    }

    private void post(Runnable task) {
        try {
            execute(task);
        } catch (RejectedExecutionException _) {
            // The event loop has shut down and closed its connections.
        }
    }

    private static void runGuarded(Runnable step) {
        bugs.run("running a detached call of an event loop", step);
    }
}
