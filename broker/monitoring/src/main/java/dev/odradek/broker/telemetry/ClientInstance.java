package dev.odradek.broker.telemetry;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.ErrorCode;
import java.util.concurrent.TimeUnit;

/// The telemetry state of one client: its subscription, the times of its last requests, and their
/// results. Times are monotonic.
///
/// Source: Kafka 4.3.1 ClientMetricsInstance.
@OwnedBy("the monitor of ClientInstances")
final class ClientInstance {
    private static final long NEVER_MS = Long.MIN_VALUE / 2;

    private static final long EXPIRY_MS_MIN = 60_000;

    private static final int EXPIRY_INTERVALS = 3;

    final PushingClient client;

    /// The connection that the client used last.
    String connectionId;

    private Subscriptions subscriptions;
    private Subscriptions.Effective subscription;
    private long subscribedAtMs = NEVER_MS;
    private long pushedAtMs = NEVER_MS;
    private long seenAtMs;
    private boolean terminating;
    private ErrorCode lastError = ErrorCode.NONE;
    private long throttled;
    private long exports;
    private long exportErrors;
    private long exportNanos;
    private long exportNanosMax;

    ClientInstance(PushingClient client, Subscriptions subscriptions, String connectionId) {
        this.client = client;
        this.subscriptions = subscriptions;
        this.subscription = subscriptions.of(client);
        this.connectionId = connectionId;
    }

    Subscriptions.Effective subscription() {
        return subscription;
    }

    /// Resets the state if the subscriptions have changed, so that the client may request its
    /// subscription and push immediately.
    void refreshSubscription(Subscriptions now) {
        if (now != subscriptions) {
            subscriptions = now;
            subscription = now.of(client);
            subscribedAtMs = NEVER_MS;
            pushedAtMs = NEVER_MS;
            terminating = false;
            lastError = ErrorCode.NONE;
        }
    }

    void touch(String throughConnection, long nowMs) {
        connectionId = throughConnection;
        seenAtMs = nowMs;
    }

    /// Returns how long a client may be inactive before it and its metrics expire.
    static long expiryMs(int intervalMs) {
        return Math.max(EXPIRY_MS_MIN, (long) EXPIRY_INTERVALS * intervalMs);
    }

    boolean isExpired(long nowMs) {
        return nowMs - seenAtMs >= expiryMs(subscription.intervalMs());
    }

    /// Whether a subscription request is allowed: once per interval, and after errors that only a
    /// new subscription can fix.
    boolean tryGetSubscription(long nowMs) {
        if (nowMs - Math.max(subscribedAtMs, pushedAtMs) >= subscription.intervalMs()) {
            subscribedAtMs = nowMs;
        } else if (lastError != ErrorCode.UNKNOWN_SUBSCRIPTION_ID
                && lastError != ErrorCode.UNSUPPORTED_COMPRESSION_TYPE) {
            throttled++;
            return false;
        }
        lastError = ErrorCode.NONE;
        return true;
    }

    /// Whether a push is allowed. A client may push once per interval. It may also push once right
    /// after a subscription request, because clients send their first push after only a fraction of
    /// the interval. A terminating push is allowed at any time.
    boolean tryPush(boolean isLast, long nowMs) {
        if (subscribedAtMs > pushedAtMs || nowMs - pushedAtMs >= subscription.intervalMs()) {
            pushedAtMs = nowMs;
            return true;
        }
        if (!isLast) {
            throttled++;
        }
        return isLast;
    }

    boolean isTerminating() {
        return terminating;
    }

    /// Rejects further pushes, because the client's last one has been admitted.
    void terminate() {
        terminating = true;
    }

    void recordResult(ErrorCode error) {
        lastError = error;
    }

    /// Counts a push as exported or failed.
    void recordExport(boolean succeeded, long nanos) {
        if (succeeded) {
            exports++;
            exportNanos += nanos;
            exportNanosMax = Math.max(exportNanosMax, nanos);
        } else {
            exportErrors++;
        }
    }

    ClientMetrics.Counts counts() {
        return new ClientMetrics.Counts(
                client.instanceId(),
                throttled,
                exports,
                exportErrors,
                TimeUnit.NANOSECONDS.toMillis(exportNanos),
                TimeUnit.NANOSECONDS.toMillis(exportNanosMax));
    }
}
