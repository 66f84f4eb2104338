package dev.odradek.broker.net;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import org.slf4j.Logger;

/// The rate limit for warnings that any remote host can cause: three per key in a minute.
public final class ConnectionLogs {
    private static final int MAX_MESSAGES = 3;
    private static final long INTERVAL_MS = 60_000;

    private ConnectionLogs() {}

    public static RateLimitedLog limited(Logger log, Clock clock) {
        return RateLimitedLog.perInterval(log, clock, MAX_MESSAGES, INTERVAL_MS);
    }
}
