package dev.odradek.base.task;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Detects an event loop that waits for a disk, which would delay all its connections.
///
/// A violation is logged as an error, and the call continues: on a healthy disk it does no harm.
/// The test suites fail on it, by [#takeViolation] in their own process and by [#LOG_PREFIX] in the
/// output of nodes. A check costs one type test of the current thread.
public final class LoopGuard {
    /// The start of the log message.
    public static final String LOG_PREFIX = "An event loop may block on the disk";

    private static final RateLimitedLog violations =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(LoopGuard.class));
    private static final AtomicReference<@Nullable Throwable> first = new AtomicReference<>();

    private LoopGuard() {}

    /// Called before an operation that may block, which is allowed in a detached call but not on
    /// the loop.
    ///
    /// @param action a verb for the log, such as "writes"
    /// @param subject the object of the action, such as a path
    public static void checkBlocking(String action, Object subject) {
        if (LoopThread.isOwner()) {
            report(action, subject);
        }
    }

    /// Called before an operation that always waits for the device. Such an operation is not
    /// allowed in a detached call either, because the loop waits some milliseconds for each
    /// detached call.
    public static void checkForce(Object subject) {
        if (Thread.currentThread() instanceof LoopThread) {
            report("forces", subject);
        }
    }

    /// Returns the first violation since the last call, with its stack; null if there was none.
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
