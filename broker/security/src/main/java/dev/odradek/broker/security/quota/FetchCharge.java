package dev.odradek.broker.security.quota;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchAdmission;
import org.jspecify.annotations.Nullable;

/// Applies `consumer_byte_rate` to one fetch.
///
/// A fetch gets records while the quota's debt is at most one window. Their size does not matter,
/// so a batch that is larger than the quota is still delivered. A connection that is denied
/// tolerates a little more debt the longer it waits, so that it eventually precedes consumers that
/// have a shorter round trip.
@OwnedBy("the connection's event loop")
final class FetchCharge implements FetchAdmission {
    /// A throttled connection is not read, so a longer time could exceed the client's request
    /// timeout, or delay acknowledgements until their record locks expire.
    private static final int THROTTLE_MS_MAX = 10_000;

    /// The tolerated debt grows by the waiting time divided by this number.
    private static final int WAIT_PER_TOLERANCE = 50;

    private final Clock clock;
    private final Allowance allowance;
    private final ConnectionState connection;
    private final long windowMs;
    // Null until a handler consults this admission. None does if the console sends the fetch to
    // another broker.
    private @Nullable Wait wait;
    private long chargedBytes;
    private boolean isDenied;

    /// The time for which a connection's fetches have been denied since it last got records.
    private static final class Wait {
        private long totalMs;
        private long deniedAtMs;
        private boolean wasDenied;

        void onFetch(long nowMs) {
            if (wasDenied) {
                // A client that stays away for longer is not waiting.
                totalMs += Math.min(nowMs - deniedAtMs, THROTTLE_MS_MAX);
                wasDenied = false;
            }
        }

        void onDenied(long nowMs) {
            deniedAtMs = nowMs;
            wasDenied = true;
        }
    }

    FetchCharge(Clock clock, Allowance allowance, ConnectionState connection, long windowMs) {
        this.clock = clock;
        this.allowance = allowance;
        this.connection = connection;
        this.windowMs = windowMs;
    }

    @Override
    public boolean isDenied() {
        if (allowance.throttleTimeMs(clock.nanoTime()) > toleranceMs()) {
            deny();
        }
        return isDenied;
    }

    @Override
    public boolean tryCharge(int sizeBytes) {
        if (sizeBytes == 0) {
            return true;
        }
        if (!allowance.tryCount(sizeBytes, toleranceMs(), clock.nanoTime())) {
            deny();
            return false;
        }
        chargedBytes += sizeBytes;
        connectionWait().totalMs = 0;
        return true;
    }

    @Override
    public void refund(int sizeBytes) {
        allowance.count(-sizeBytes, clock.nanoTime());
        chargedBytes -= sizeBytes;
    }

    /// Charges any records that were not admitted here, and returns the throttle time in ms.
    int completed(long sentBytes, long nowNanos) {
        if (isDenied) {
            return Math.clamp(
                    allowance.throttleTimeMs(nowNanos) - toleranceMs(), 1, THROTTLE_MS_MAX);
        }
        allowance.count(sentBytes - chargedBytes, nowNanos);
        allowance.usage().onUsed(sentBytes, nowNanos);
        int throttleTimeMs = sentBytes == 0 ? 0 : allowance.throttleTimeMs(nowNanos);
        // Without admission, only the throttle time enforces the quota.
        return wait == null ? throttleTimeMs : Math.min(throttleTimeMs, THROTTLE_MS_MAX);
    }

    private void deny() {
        isDenied = true;
        connectionWait().onDenied(clock.monotonicMs());
    }

    private long toleranceMs() {
        return windowMs + connectionWait().totalMs / WAIT_PER_TOLERANCE;
    }

    private Wait connectionWait() {
        if (wait == null) {
            wait = connection.attach(Wait.class, Wait::new);
            wait.onFetch(clock.monotonicMs());
        }
        return wait;
    }
}
