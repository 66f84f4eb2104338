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

/// Logs slow requests with a breakdown of their time: a few per API and minute, then only their
/// number. Wait time that the client requested does not count.
///
/// Threads: any.
final class SlowRequests {
    private final RateLimitedLog log;
    private volatile long limitNanos;

    SlowRequests(Clock clock) {
        log = ConnectionLogs.limited(LoggerFactory.getLogger(LogNames.REQUESTS), clock);
    }

    /// @param ms the threshold; 0 disables the log
    void limitMs(long ms) {
        limitNanos = TimeUnit.MILLISECONDS.toNanos(ms);
    }

    void check(PendingReply done, RequestContext context, long nowNanos) {
        long limit = limitNanos;
        long totalNanos = nowNanos - done.receivedNanos();
        if (limit > 0 && totalNanos > limit && totalNanos - done.meantToWaitNanos() > limit) {
            report(done, context, nowNanos);
        }
    }

    private void report(PendingReply done, RequestContext context, long nowNanos) {
        ApiKey key = ApiKey.of(done.api());
        if (key == null) {
            return;
        }
        long sendNanos = nowNanos - done.writtenNanos();
        long diskNanos = Math.min(sendNanos, done.diskNanos());
        var parts = new ArrayList<String>();
        add(parts, done.queuedNanos(), "in the request queue");
        add(parts, done.localNanos(), "in the handler");
        add(parts, done.remoteNanos(), done.waitsFor().words());
        add(parts, done.heldBackNanos(), "in the response queue");
        add(parts, diskNanos, "reading records from disk");
        add(parts, sendNanos - diskNanos, "sending the response");
        String quota =
                done.throttledMs() == 0
                        ? ""
                        : "; the client is then throttled for " + done.throttledMs() + " ms";
        log.warn(
                key,
                () ->
                        ("Slow request: %s v%d from client %s (%s, connection %s, listener %s)" + " took %d ms: %s%s").formatted(key, context.apiVersion(), LogText.quoted(context.clientId()), LogText.line(context.principal().toString()), context.connection(), context.listener(), ms(nowNanos - done.receivedNanos()), String.join(", ", parts), quota));
    }

    private static void add(List<String> parts, long nanos, String what) {
        if (ms(nanos) > 0) {
            parts.add(ms(nanos) + " ms " + what);
        }
    }

    private static long ms(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
