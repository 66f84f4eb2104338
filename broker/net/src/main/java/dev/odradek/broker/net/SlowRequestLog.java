package dev.odradek.broker.net;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.text.LogNames;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.ApiKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/// Logs slow requests with a breakdown of their time. Only a few requests per API are logged each
/// minute; for the rest, only a count is logged. Wait time that the client requested does not count
/// toward the threshold.
///
/// Thread-safe.
final class SlowRequestLog {
    private final RateLimitedLog log;
    private volatile long limitNanos;

    SlowRequestLog(Clock clock) {
        log = ConnectionLogs.limited(LoggerFactory.getLogger(LogNames.REQUESTS), clock);
    }

    /// @param ms the threshold; 0 disables the log
    void limitMs(long ms) {
        limitNanos = TimeUnit.MILLISECONDS.toNanos(ms);
    }

    void check(MeteredRequest completed, RequestContext context, long nowNanos) {
        long limit = limitNanos;
        long totalNanos = nowNanos - completed.receivedNanos();
        if (limit > 0
                && totalNanos > limit
                && totalNanos - completed.requestedWaitNanos() > limit) {
            report(completed, context, nowNanos);
        }
    }

    private void report(MeteredRequest completed, RequestContext context, long nowNanos) {
        ApiKey key = ApiKey.of(completed.api());
        if (key == null) {
            return;
        }
        long sendNanos = nowNanos - completed.writtenNanos();
        long diskNanos = Math.min(sendNanos, completed.diskNanos());
        var parts = new ArrayList<String>();
        add(parts, completed.queuedNanos(), "in the request queue");
        add(parts, completed.localNanos(), "in the handler");
        add(parts, completed.remoteNanos(), completed.waitReason().description());
        add(parts, completed.responseQueueNanos(), "in the response queue");
        add(parts, diskNanos, "reading records from disk");
        add(parts, sendNanos - diskNanos, "sending the response");
        String quota =
                completed.throttledMs() == 0
                        ? ""
                        : "; the client is then throttled for " + completed.throttledMs() + " ms";
        log.warn(
                key,
                () ->
                        ("Slow request: %s v%d from client %s (%s, connection %s, listener %s)"
                                        + " took %d ms: %s%s")
                                .formatted(
                                        key,
                                        context.apiVersion(),
                                        LogText.quoted(context.clientId()),
                                        LogText.line(context.principal().toString()),
                                        context.connection(),
                                        context.listener(),
                                        ms(nowNanos - completed.receivedNanos()),
                                        String.join(", ", parts),
                                        quota));
    }

    private static void add(List<String> parts, long nanos, String phase) {
        if (ms(nanos) > 0) {
            parts.add(ms(nanos) + " ms " + phase);
        }
    }

    private static long ms(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
