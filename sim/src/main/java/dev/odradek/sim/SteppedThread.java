package dev.odradek.sim;

import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A virtual thread that runs only on the simulation's own thread, and only when the simulation
/// advances it. Each method that advances it returns when it has paused or waits for a lock.
///
/// The JDK has no public API for a scheduler of virtual threads, so the JVM needs [#JVM_OPTION].
public final class SteppedThread {
    /// The option that a JVM needs to simulate calls that block.
    public static final String JVM_OPTION = "--add-opens=java.base/java.lang=ALL-UNNAMED";

    private static final long FOREIGN_WAIT_SECONDS_MAX = 60;

    // The JDK submits the thread's continuation here whenever the thread can run.
    private final BlockingQueue<Runnable> runnable = new LinkedBlockingQueue<>();
    private final Thread thread =
            Jdk.builder(runnable::add).name("simulated").unstarted(this::serve);
    private @Nullable Runnable task;
    private volatile boolean isPaused;

    SteppedThread() {
        thread.start();
        advanceUntilPaused();
    }

    private void serve() {
        pause();
        for (Runnable next = task; next != null; next = task) {
            next.run();
            task = null;
            pause();
        }
    }

    /// Starts a task that throws nothing. The thread pauses after it.
    void start(Runnable next) {
        task = next;
        resume();
    }

    /// Ends a thread that has no task.
    void end() {
        resume();
    }

    /// Returns control to the simulation until [#resume]. Called by the task.
    void pause() {
        isPaused = true;
        while (isPaused) {
            LockSupport.park(this);
        }
    }

    void resume() {
        isPaused = false;
        LockSupport.unpark(thread);
        advance();
    }

    boolean isPaused() {
        return isPaused;
    }

    boolean hasTask() {
        return task != null;
    }

    /// Returns whether the thread is waiting for a lock or monitor without a timeout.
    boolean waitsForLock() {
        Thread.State state = thread.getState();
        return !isPaused && (state == Thread.State.BLOCKED || state == Thread.State.WAITING);
    }

    /// Returns whether the lock that the thread waited for has been released.
    boolean canAdvance() {
        return !runnable.isEmpty();
    }

    /// Lets a thread that waits for a monitor try again. The JDK also does this, but on its own
    /// thread and at a moment that the seed does not control.
    ///
    /// @return false if the thread waits for something other than a monitor
    boolean retryMonitor() {
        if (thread.getState() == Thread.State.WAITING) {
            return false;
        }
        Jdk.unblock(thread);
        return true;
    }

    StackTraceElement[] stack() {
        return thread.getStackTrace();
    }

    /// Waits in real time until the thread can run, and runs it.
    void advance() {
        try {
            Runnable next = runnable.poll(FOREIGN_WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            if (next == null) {
                var stuck = new IllegalStateException("A simulated task waits in real time");
                stuck.setStackTrace(stack());
                throw stuck;
            }
            for (; next != null; next = runnable.poll()) {
                next.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The simulation was interrupted", e);
        }
    }

    private void advanceUntilPaused() {
        while (!isPaused) {
            advance();
        }
    }

    /// Accesses the two required internal members of the JDK.
    private static final class Jdk {
        private static final Constructor<?> BUILDER;
        private static final Method UNBLOCK;

        static {
            try {
                BUILDER =
                        Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
                                .getDeclaredConstructor(Executor.class);
                UNBLOCK = Class.forName("java.lang.VirtualThread").getDeclaredMethod("unblock");
                BUILDER.setAccessible(true);
                UNBLOCK.setAccessible(true);
            } catch (InaccessibleObjectException e) {
                throw new IllegalStateException("Start the JVM with " + JVM_OPTION, e);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Virtual threads differ from those of JDK 25", e);
            }
        }

        static Thread.Builder builder(Executor scheduler) {
            try {
                return (Thread.Builder) BUILDER.newInstance(scheduler);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }

        static void unblock(Thread thread) {
            try {
                UNBLOCK.invoke(thread);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
