package dev.odradek.base.task;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Detects an event loop that waits for a disk, which would delay all its connections.
///
/// A violation is logged as an error, but the call continues, because it does no harm on a healthy
/// disk. Tests fail on a violation: they call [#takeViolation] in their own process, and search the
/// output of other nodes for [#LOG_PREFIX]. A check costs one type test of the current thread.
public final class LoopGuard {
    /// The start of the log message.
    public static final String LOG_PREFIX = "An event loop may block on the disk";

    private static final RateLimitedLog violations =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(LoopGuard.class));
    private static final AtomicReference<@Nullable Throwable> first = new AtomicReference<>();

    private static final ScopedValue<Boolean> FORCE_ALLOWED = ScopedValue.newInstance();

    /// An operation that waits for the device.
    @FunctionalInterface
    public interface Force {
        void run() throws IOException;
    }

    private LoopGuard() {}

    /// Called before an operation that may block. Such an operation is allowed in a detached call
    /// ([TaskQueue#runDetached]), but not in an ordinary event loop task.
    ///
    /// @param action a verb for the log, such as "writes"
    /// @param subject the object of the action, such as a path
    public static void checkBlocking(String action, Object subject) {
        if (LoopThread.isOwner()) {
            report(action, subject);
        }
    }

    /// Called before an operation that always waits for the device, such as a flush. Such an
    /// operation is not allowed in a detached call either, because the event loop waits a few
    /// milliseconds for a blocked call before it continues on another thread.
    public static void checkForce(Object subject) {
        if (Thread.currentThread() instanceof LoopThread
                && (LoopThread.isOwner() || !isForceAllowed())) {
            report("forces", subject);
        }
    }

    /// Lets a detached call wait for the device, as it may for any write. Only for an operation
    /// that occurs at most once per segment, and that the call cannot continue without.
    public static void allowingForce(Force force) throws IOException {
        ScopedValue.where(FORCE_ALLOWED, true)
                .call(() -> {
                    force.run();
                    return true;
                });
    }

    /// Whether the current thread is within [#allowingForce].
    public static boolean isForceAllowed() {
        return FORCE_ALLOWED.isBound();
    }

    /// Returns the first violation since the last call, with its stack trace, or null if there was
    /// none.
    public static @Nullable Throwable takeViolation() {
        return first.getAndSet(null);
    }

    private static void report(String action, Object subject) {
        var violation =
                new IllegalStateException(
                        Thread.currentThread().getName() + " " + action + " " + subject);
        first.compareAndSet(null, violation);
        String summary = LOG_PREFIX + ": it " + action;
        violations.error(
                RateLimitedLog.failureKey(summary, violation),
                () -> summary + " " + subject + ". " + BugLog.PLEASE_REPORT,
                violation);
    }
}
