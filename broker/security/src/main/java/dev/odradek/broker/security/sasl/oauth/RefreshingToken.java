package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.io.IOException;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The token with which this node authenticates to other nodes. It is retrieved on first use, and
/// then refreshed in the background. If a refresh fails, the old token is used until it expires,
/// and the request is retried with exponential backoff.
///
/// Threads: any except event loops. A caller blocks only if there is no valid token.
final class RefreshingToken {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(RefreshingToken.class));

    /// The minimum delay before a refresh. It limits the request rate if the source keeps returning
    /// a token that is about to expire.
    private static final long MIN_REFRESH_DELAY_MS = 1000;

    private final TokenSource source;
    private final RefreshSchedule schedule;
    private final TaskQueue queue;
    private final Clock clock;
    private final RandomGenerator random;
    private volatile @Nullable Token token;

    // Guarded by this.
    private final ExponentialBackoff backoff;
    private @Nullable IOException failure;
    private @Nullable ScheduledTask next;

    private record Token(String text, long expiresMs) {}

    /// @param backoff the delays between retries, from `sasl.login.retry.backoff.ms` and
    ///   `sasl.login.retry.backoff.max.ms`
    /// @param queue runs the refreshes and the retries
    RefreshingToken(
            TokenSource source,
            RefreshSchedule schedule,
            ExponentialBackoff backoff,
            TaskQueue queue,
            Clock clock,
            RandomGenerator random) {
        this.source = source;
        this.schedule = schedule;
        this.backoff = backoff;
        this.queue = queue;
        this.clock = clock;
        this.random = random;
    }

    /// @throws IOException if there is no valid token, with the reason for the log
    String current() throws IOException {
        String valid = unexpired();
        return valid == null ? retrieveUnlessBackingOff() : valid;
    }

    private @Nullable String unexpired() {
        Token cached = token;
        return cached != null && clock.wallMs() < cached.expiresMs() ? cached.text() : null;
    }

    private synchronized String retrieveUnlessBackingOff() throws IOException {
        String valid = unexpired();
        if (valid != null) {
            return valid;
        }
        if (failure != null) {
            throw failure;
        }
        return retrieve();
    }

    private synchronized void refresh() {
        try {
            var _ = retrieve();
        } catch (IOException e) {
            failures.error("Refreshing the OAuth token of this node failed, retrying", e);
        }
    }

    private String retrieve() throws IOException {
        try {
            String text = source.token();
            Jwt jwt = Jwt.parse(text);
            long nowMs = clock.wallMs();
            long expiresMs = Objects.requireNonNullElse(jwt.timeMs("exp"), nowMs);
            long issuedMs = Objects.requireNonNullElse(jwt.timeMs("iat"), nowMs);
            token = new Token(text, expiresMs);
            failure = null;
            backoff.onSuccess();
            if (expiresMs > nowMs) {
                long atMs = schedule.refreshMs(issuedMs, expiresMs, nowMs, random.nextDouble());
                refreshAfter(Math.max(atMs - nowMs, MIN_REFRESH_DELAY_MS));
            }
            return text;
        } catch (IOException | IllegalArgumentException e) {
            var failed = new IOException("retrieving a token from " + source + " failed: " + e, e);
            failure = failed;
            refreshAfter(backoff.onFailure());
            throw failed;
        }
    }

    private void refreshAfter(long delayMs) {
        if (next != null) {
            next.cancel();
        }
        next = queue.schedule(delayMs, this::refresh);
    }
}
