package dev.odradek.broker.net;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/// Counts the connections that the node closes, by reason, and logs the abnormal ones. Thread-safe.
final class CloseLog {
    private final RateLimitedLog log;
    private final LongAdder[] counts = new LongAdder[CloseReason.values().length];

    CloseLog(Clock clock) {
        this.log = ConnectionLogs.limited(LoggerFactory.getLogger(CloseLog.class), clock);
        Arrays.setAll(counts, _ -> new LongAdder());
    }

    /// @param connection the connection's name in the log
    void closing(String connection, String listener, CloseReason reason, String detail) {
        counts[reason.ordinal()].increment();
        switch (reason) {
            case IDLE, LOST, SHUTDOWN -> {
                // These are routine and are not logged.
            }
            case AUTHENTICATION -> {
                // AuthenticationLog has already logged the failure.
            }
            case FRAME_SIZE,
                    MALFORMED,
                    UNSUPPORTED_API,
                    TOO_SLOW,
                    MEMORY,
                    CONNECTION_LIMIT,
                    SESSION_OVER,
                    HANDLER,
                    STORAGE,
                    BUG ->
                    log.warn(
                            reason,
                            () ->
                                    "Closing connection "
                                            + connection
                                            + " on listener "
                                            + listener
                                            + ": "
                                            + LogText.line(detail));
        }
    }

    long count(CloseReason reason) {
        return counts[reason.ordinal()].sum();
    }
}
