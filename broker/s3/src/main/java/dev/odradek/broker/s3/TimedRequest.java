package dev.odradek.broker.s3;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.tier.bucket.BulkInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/// One attempt of a request, which fails if it stalls or passes its deadline. A socket timeout
/// alone covers neither a blocked write nor a response that arrives byte by byte.
final class TimedRequest implements ExecutableHttpRequest {
    /// The minimum average rate of a response body, after a grace period.
    private static final long RESPONSE_BYTES_PER_MS_MIN = 16;

    /// The grace period, in stall timeouts. S3 sends only spaces while it completes an upload.
    private static final int GRACE_STALLS = 4;

    private final ExecutableHttpRequest request;
    private final Clock clock;
    private final TaskQueue timers;
    private final long stallMs;
    private final long startMs;
    private final long deadlineMs;

    /// Counts the reads of the request body, each of which follows a write to the socket.
    private final AtomicLong progress = new AtomicLong();

    private volatile @Nullable ScheduledTask nextCheck;
    private volatile @Nullable String timeout;
    private volatile boolean hasReturned;

    /// @param deadlineMs the [Clock#monotonicMs] by which the response must have started
    TimedRequest(
            SdkHttpClient pool,
            HttpExecuteRequest original,
            Clock clock,
            TaskQueue timers,
            long stallMs,
            long deadlineMs) {
        this.clock = clock;
        this.timers = timers;
        this.stallMs = stallMs;
        this.startMs = clock.monotonicMs();
        this.deadlineMs = deadlineMs;
        var watched = HttpExecuteRequest.builder().request(original.httpRequest());
        original.metricCollector().ifPresent(watched::metricCollector);
        original.contentStreamProvider()
                .ifPresent(body -> watched.contentStreamProvider(() -> counted(body.newStream())));
        this.request = pool.prepareRequest(watched.build());
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
        HttpExecuteResponse response;
        scheduleCheck();
        try {
            response = request.call();
        } catch (IOException | RuntimeException e) {
            if (timeout != null) {
                throw new IOException(timeout);
            }
            throw e;
        } finally {
            hasReturned = true;
            Objects.requireNonNull(nextCheck).cancel();
        }
        return HttpExecuteResponse.builder()
                .response(response.httpResponse())
                .responseBody(
                        response.responseBody()
                                .map(body -> AbortableInputStream.create(paced(body), body))
                                .orElse(null))
                .build();
    }

    private void scheduleCheck() {
        long seen = progress.get();
        nextCheck =
                timers.schedule(
                        Math.clamp(deadlineMs - clock.monotonicMs(), 0, stallMs),
                        () -> check(seen));
    }

    private void check(long progressBefore) {
        if (hasReturned) {
            return;
        }
        if (clock.monotonicMs() >= deadlineMs) {
            timeout = "the request timed out after " + (deadlineMs - startMs) + " ms";
        } else if (progress.get() == progressBefore) {
            timeout = "the request made no progress for " + stallMs + " ms";
        } else {
            scheduleCheck();
            return;
        }
        request.abort();
    }

    private InputStream counted(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public int read(byte[] target, int at, int lengthBytes) throws IOException {
                progress.incrementAndGet();
                return super.read(target, at, lengthBytes);
            }
        };
    }

    private InputStream paced(AbortableInputStream body) {
        long graceEndMs = clock.monotonicMs() + GRACE_STALLS * stallMs;
        return new BulkInputStream() {
            private long readBytes;

            @Override
            protected int readSome(byte[] target, int at, int lengthBytes) throws IOException {
                if (clock.monotonicMs() > graceEndMs + readBytes / RESPONSE_BYTES_PER_MS_MIN) {
                    body.abort();
                    throw new IOException(
                            "the response is too slow, and was abandoned after "
                                    + readBytes
                                    + " bytes");
                }
                int count = body.read(target, at, lengthBytes);
                readBytes += Math.max(0, count);
                return count;
            }

            @Override
            public void close() throws IOException {
                body.close();
            }
        };
    }

    @Override
    public void abort() {
        request.abort();
    }
}
