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

/// Logs requests that took longer than they should, with where the time went: a few of each API in
/// a minute, then only how many there were. The time in which a request is meant to wait does not
/// count.
///
/// Threads: any.
final class SlowRequests {
    private final RateLimitedLog log;
    private volatile long limitNanos;

    SlowRequests(Clock clock) {
        log = ConnectionLogs.limited(LoggerFactory.getLogger(LogNames.REQUESTS), clock);
    }

    /// @param ms 0 to log none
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
        add(parts, done.queuedNanos(), "until its turn came");
        add(parts, done.localNanos(), "at work");
        add(parts, done.remoteNanos(), done.waitsFor().words());
        add(parts, done.heldBackNanos(), "until the answer's turn came");
        add(parts, diskNanos, "for records to come from the disk");
        add(parts, sendNanos - diskNanos, "until the client had taken the answer");
        String quota =
                done.throttledMs() == 0
                        ? ""
                        : "; its quota then holds the client back for "
                                + done.throttledMs()
                                + " ms";
        log.warn(
                key,
                () ->
                        "Slow request: %s v%d of client %s (%s, connection %s, listener %s) took %d ms: %s%s"
                                .formatted(
                                        key,
                                        context.apiVersion(),
                                        LogText.quoted(context.clientId()),
                                        LogText.line(context.principal().toString()),
                                        context.connection(),
                                        context.listener(),
                                        ms(nowNanos - done.receivedNanos()),
                                        String.join(", ", parts),
                                        quota));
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
