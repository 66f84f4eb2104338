package dev.odradek.base.logging;

import dev.odradek.base.time.Clock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/// Keeps a repeating event from flooding the log. Messages over the limit are counted, and the
/// count is logged later.
///
/// The factory method chooses the limit. Messages with equal keys share a limit; so do all messages
/// that are passed as a [Supplier] without a key. A supplier is called only if its message is
/// logged.
///
/// Thread-safe.
public final class RateLimitedLog {
    private static final long FAILURE_INTERVAL_MS = 10 * 60_000;

    private static final int KEYS_MAX = 1_000;
    private static final Object NO_KEY = new Object();

    /// Runs a task after a delay, as `TaskQueue.schedule` does.
    @FunctionalInterface
    public interface Scheduler {
        void schedule(long delayMs, Runnable task);
    }

    private final Logger log;
    private final LogLimit limit;

    private RateLimitedLog(Logger log, LogLimit limit) {
        this.log = log;
        this.limit = limit;
    }

    /// Logs one message per key every ten minutes. Uses the system clock, so it can be stored in a
    /// static field. That is safe in a simulation, because only log output depends on this clock.
    public static RateLimitedLog forFailures(Logger log) {
        return perInterval(log, Clock.system(), 1, FAILURE_INTERVAL_MS);
    }

    /// Logs up to `messages` per key in each interval. Remembers the 1,000 most recent keys.
    public static RateLimitedLog perInterval(
            Logger log, Clock clock, int messages, long intervalMs) {
        return new RateLimitedLog(log, new IntervalLimit(clock, messages, intervalMs, KEYS_MAX));
    }

    /// Logs only the first message of each key. Remembers all keys, so their number must be
    /// bounded.
    public static RateLimitedLog once(Logger log) {
        return new RateLimitedLog(
                log, new IntervalLimit(Clock.system(), 1, Long.MAX_VALUE, Integer.MAX_VALUE));
    }

    /// Logs the `first` messages and then each `every`-th one, regardless of keys.
    public static RateLimitedLog sampled(Logger log, long first, long every) {
        return new RateLimitedLog(log, new SampleLimit(first, every));
    }

    /// Logs up to ten messages in five seconds, regardless of keys. During a burst, such as a
    /// failover, it logs the messages at DEBUG, and their count at INFO every five seconds.
    ///
    /// @param events the subject of the messages, as in "Suppressed 420 messages about leader
    ///   changes"
    public static RateLimitedLog forBursts(Logger log, Scheduler scheduler, String events) {
        return new RateLimitedLog(log, new BurstLimit(log, scheduler, events));
    }

    /// Returns a key that is equal for failures of the same operation, type and throw site.
    public static Object failureKey(String operation, Throwable cause) {
        StackTraceElement[] trace = cause.getStackTrace();
        return operation + " " + cause.getClass().getName() + (trace.length == 0 ? "" : trace[0]);
    }

    public void info(Supplier<String> message) {
        info(NO_KEY, message);
    }

    public void info(Object key, Supplier<String> message) {
        log(Level.INFO, key, message, null);
    }

    /// Logs a warning, with the message text as the rate-limit key.
    public void warn(String message) {
        warn(message, () -> message);
    }

    public void warn(Supplier<String> message) {
        warn(NO_KEY, message);
    }

    public void warn(Object key, Supplier<String> message) {
        log(Level.WARN, key, message, null);
    }

    /// Logs an error, with the message text as the rate-limit key.
    public void error(String message) {
        error(message, () -> message);
    }

    /// Logs the stack trace too. The key is the [#failureKey] of the arguments.
    public void error(String message, Throwable cause) {
        error(failureKey(message, cause), () -> message, cause);
    }

    public void error(Supplier<String> message) {
        error(NO_KEY, message);
    }

    public void error(Object key, Supplier<String> message) {
        log(Level.ERROR, key, message, null);
    }

    /// Logs the stack trace too.
    public void error(Object key, Supplier<String> message, Throwable cause) {
        log(Level.ERROR, key, message, cause);
    }

    private void log(Level level, Object key, Supplier<String> message, @Nullable Throwable cause) {
        // Counted even if the level is disabled: a simulation must not depend on log levels.
        long suppressed = limit.admit(key);
        if (suppressed == LogLimit.SUPPRESS) {
            return;
        }
        Level effective = suppressed == LogLimit.DEMOTE ? Level.DEBUG : level;
        if (!log.isEnabledForLevel(effective)) {
            return;
        }
        String text = message.get();
        if (suppressed > 0) {
            text += " (similar messages suppressed: " + suppressed + ")";
        }
        switch (effective) {
            case ERROR -> log.error(text, cause);
            case WARN -> log.warn(text, cause);
            case INFO -> log.info(text, cause);
            case DEBUG, TRACE -> log.debug(text, cause);
        }
    }
}
