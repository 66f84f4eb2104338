package dev.odradek.broker.s3;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.tier.bucket.S3Settings;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpConfigurationOption;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.utils.AttributeMap;

/// The pooled HTTP client, with the timeouts of [TimedRequest].
///
/// The SDK's own timeouts are not used. They cannot tell a large upload from a stalled one, and
/// they interrupt the thread, which closes a segment file that it is reading for all its users.
final class TimedHttpClient implements SdkHttpClient {
    /// How long a transfer may make no progress.
    static final long STALL_MS = 30_000;

    private static final long CONNECT_MS = 5_000;

    /// Connections are opened on demand, so the broker's threads are the effective limit.
    private static final int CONNECTIONS_MAX = 1024;

    /// Longer timeouts are equivalent, and would overflow.
    private static final long TIMEOUT_MS_MAX = TimeUnit.DAYS.toMillis(365);

    private final S3Settings settings;
    private final Clock clock;
    private final long stallMs;
    private final SdkHttpClient pool;
    private final TaskQueue timers;
    private final ThreadLocal<@Nullable Long> callDeadlineMs = new ThreadLocal<>();
    private volatile boolean closed;

    TimedHttpClient(S3Settings settings, NodeEnvironment environment, long stallMs) {
        this.settings = settings;
        this.clock = environment.clock();
        this.stallMs = stallMs;
        Apache5HttpClient.Builder builder =
                Apache5HttpClient.builder()
                        .connectionTimeout(Duration.ofMillis(CONNECT_MS))
                        .connectionAcquisitionTimeout(Duration.ofMillis(stallMs))
                        .socketTimeout(Duration.ofMillis(stallMs))
                        .maxConnections(CONNECTIONS_MAX);
        // The default configuration has the proxy from the system properties or the environment.
        if (ProxyConfiguration.builder().build().host() == null) {
            builder.httpRoutePlanner(new LargeWrites());
        }
        this.pool =
                builder.buildWithDefaults(
                        AttributeMap.builder()
                                .put(
                                        SdkHttpConfigurationOption.TRUST_ALL_CERTIFICATES,
                                        !settings.verifiesCertificates())
                                .build());
        this.timers = environment.tasks().queue("s3-timeouts", CONNECTIONS_MAX);
    }

    /// Runs a call to the SDK, whose attempts share the configured call timeout.
    <T> T withinCallTimeout(Supplier<T> call) {
        callDeadlineMs.set(deadlineMs(settings.callTimeoutMs()));
        try {
            return call.get();
        } finally {
            callDeadlineMs.remove();
        }
    }

    private long deadlineMs(@Nullable Long timeoutMs) {
        return clock.monotonicMs()
                + (timeoutMs == null ? TIMEOUT_MS_MAX : Math.min(timeoutMs, TIMEOUT_MS_MAX));
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        if (closed) {
            throw SdkClientException.create("the client is closed");
        }
        long callEndMs = Objects.requireNonNullElse(callDeadlineMs.get(), Long.MAX_VALUE);
        if (clock.monotonicMs() >= callEndMs) {
            throw SdkClientException.create(
                    "the call timed out after " + settings.callTimeoutMs() + " ms");
        }
        long endMs = Math.min(callEndMs, deadlineMs(settings.attemptTimeoutMs()));
        return new TimedRequest(pool, request, clock, timers, stallMs, endMs);
    }

    @Override
    public String clientName() {
        return pool.clientName();
    }

    /// Closes all connections, including those in use.
    @Override
    public void close() {
        closed = true;
        pool.close();
        timers.close();
    }
}
