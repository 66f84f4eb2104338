package dev.odradek.base.logging;

import java.util.function.Supplier;
import org.slf4j.Logger;

/// Reports exceptions that only a bug in Odradek can explain, in one wording:
///
/// ```
/// Unexpected error while flushing orders-3. This is a bug in Odradek; please report it
/// ```
///
/// Use [#run] to contain a failure. Where a lambda would cost an allocation per request, or the
/// block has a result or expected exceptions, catch `RuntimeException | LinkageError |
/// VirtualMachineError` and call [#report]. Other errors propagate, such as a test's
/// `AssertionError`.
///
/// Thread-safe.
public final class BugLog {
    /// The last sentence of every report. Test harnesses search the log for the word "bug".
    public static final String PLEASE_REPORT = "This is a bug in Odradek; please report it";

    private final RateLimitedLog log;

    /// Logs each distinct failure at ERROR, at most every ten minutes.
    public BugLog(Logger log) {
        this(RateLimitedLog.forFailures(log));
    }

    public BugLog(RateLimitedLog log) {
        this.log = log;
    }

    /// Returns the text of a report, for a caller that has to print it itself.
    public static String message(String activity) {
        return "Unexpected error while " + activity + ". " + PLEASE_REPORT;
    }

    /// @param activity completes "Unexpected error while", such as "flushing orders-3"
    public void report(String activity, Throwable bug) {
        report(activity, "", bug);
    }

    /// @param detail appended to the activity; failures that differ only in their detail share a
    ///   rate limit
    public void report(String activity, String detail, Throwable bug) {
        log.error(RateLimitedLog.failureKey(activity, bug), () -> message(activity + detail), bug);
    }

    /// Runs a task, and reports its failure instead of throwing it.
    ///
    /// @return false if the task failed
    public boolean run(String activity, Runnable task) {
        try {
            task.run();
            return true;
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            report(activity, bug);
            return false;
        }
    }

    /// Like [#run(String, Runnable)], but describes the activity only if the task fails.
    public boolean run(Supplier<String> activity, Runnable task) {
        try {
            task.run();
            return true;
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            report(activity.get(), bug);
            return false;
        }
    }
}
