package dev.odradek.log.producer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.measure.TopClients;
import dev.odradek.base.time.Clock;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the heap that the producer entries of all logs of a node take together.
///
/// | used | measure |
/// | --- | --- |
/// | over 3/4 | idle entries expire early |
/// | over 7/8 | leaders delay the requests that add entries |
/// | over 1 | followers, which cannot delay anyone, drop recent entries too |
/// | over 5/4 | so do leaders, because the longest delay has not been enough |
///
/// Dropping a recent entry turns a retry of its producer into a duplicate. Leaders begin their
/// delays below the limit, so that followers with the same heap need not drop any.
///
/// Thread-safe.
public final class ProducerBudget {
    /// The time for which an entry is recent. It covers the default delivery timeouts of the Java
    /// client and librdkafka.
    public static final long RECENT_MS = 5 * 60_000;

    /// Well below the clients' default request timeout.
    private static final long DELAY_MS_MAX = 5_000;

    private static final Logger log = LoggerFactory.getLogger(ProducerBudget.class);
    private static final long WARNING_INTERVAL_MS = 10 * 60_000;

    private final Clock clock;
    private final TopClients creators;
    private final RateLimitedLog warnings;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong notifiedBytes = new AtomicLong();
    private final AtomicLong expiredCount = new AtomicLong();
    private final AtomicLong droppedCount = new AtomicLong();
    private final AtomicLong delayedCount = new AtomicLong();
    private volatile long limitBytes = Long.MAX_VALUE;
    private volatile long duplicatesUntilMs = Long.MIN_VALUE;
    private volatile Runnable onPressure = () -> {};

    /// The time until which earlier requests have used up the rate of new entries.
    @GuardedBy("this")
    private double reservedUntilMs = Double.NEGATIVE_INFINITY;

    /// Creates a budget without a limit.
    public ProducerBudget(Clock clock) {
        this.clock = clock;
        this.creators = new TopClients(clock);
        this.warnings = RateLimitedLog.perInterval(log, clock, 1, WARNING_INTERVAL_MS);
    }

    /// @param bytes [Long#MAX_VALUE] for no limit
    public void limitBytes(long bytes) {
        limitBytes = bytes;
        if (isUnderPressure()) {
            onPressure.run();
        }
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /// Returns a multiple of an eighth of the limit, up to twice the limit.
    public long eighths(int count) {
        return Math.min(limitBytes, Long.MAX_VALUE / 16) * count / 8;
    }

    /// Whether idle entries should expire early.
    public boolean isUnderPressure() {
        return usedBytes.get() > eighths(6);
    }

    /// Sets the listener that runs when pressure begins, and whenever the entries have grown by
    /// another sixteenth of the limit. It must not block, because its caller may hold any lock of a
    /// log.
    public void onPressure(Runnable listener) {
        onPressure = listener;
    }

    void add(long bytes) {
        long used = usedBytes.addAndGet(bytes);
        if (bytes < 0) {
            notifiedBytes.accumulateAndGet(used, Math::min);
            return;
        }
        boolean beginsPressure = used - bytes <= eighths(6);
        if (used > eighths(6) && (beginsPressure || used - notifiedBytes.get() > limitBytes / 16)) {
            notifiedBytes.set(used);
            onPressure.run();
        }
    }

    long nowMs() {
        return clock.monotonicMs();
    }

    /// Whether requests must call [#admit]. Below half of the limit, they pay for nothing else.
    public boolean isHalfUsed() {
        return usedBytes.get() > limitBytes / 2;
    }

    /// Counts the entries that a request is about to add.
    ///
    /// @return the time by which to delay the client, in ms
    public int admit(String principal, String clientId, String address, int entries) {
        creators.add(principal, clientId, address, entries);
        int delayMs = usedBytes.get() > eighths(7) ? reserve(entries) : 0;
        if (delayMs > 0) {
            delayedCount.incrementAndGet();
            warn("Delaying the requests of new producers");
        }
        return delayMs;
    }

    /// Spreads the remaining room over the time after which entries can expire. The room shrinks,
    /// and the rate with it, so that several leaders together do not fill a follower either.
    private synchronized int reserve(int entries) {
        double roomBytes = Math.max(limitBytes - usedBytes.get(), limitBytes / 64.0);
        double costMs = RECENT_MS / roomBytes * entries * ProducerEntry.FIRST_BYTES;
        double nowMs = (double) nowMs();
        reservedUntilMs = Math.min(Math.max(reservedUntilMs, nowMs) + costMs, nowMs + DELAY_MS_MAX);
        return (int) (reservedUntilMs - nowMs);
    }

    void onDropped(EntryKind kind, int entries) {
        if (kind.isRecent()) {
            droppedCount.addAndGet(entries);
            duplicatesUntilMs = nowMs() + RECENT_MS;
            warn("Dropped the state of producers that may still retry, which can cause duplicates");
        } else {
            expiredCount.addAndGet(entries);
            warn("Expiring idle producers before producer.id.expiration.ms");
        }
    }

    private void warn(String event) {
        warnings.warn(
                event,
                () ->
                        "%s. Producer state takes %s. The most new producers of this broker's leaders came from: %s. Let those clients reuse their producers, or raise the limit"
                                .formatted(event, usage(), creators.describe()));
    }

    public String usage() {
        return "%d of %d bytes (odradek.producer.state.max.bytes)"
                .formatted(usedBytes.get(), limitBytes);
    }

    /// Whether a producer whose recent entry was dropped may still be retrying.
    public boolean allowsDuplicates() {
        return nowMs() < duplicatesUntilMs;
    }

    /// Returns the number of entries that have expired early.
    public long expiredCount() {
        return expiredCount.get();
    }

    /// Returns the number of recent entries that were dropped.
    public long droppedCount() {
        return droppedCount.get();
    }

    /// Returns the number of delayed requests.
    public long delayedCount() {
        return delayedCount.get();
    }
}
