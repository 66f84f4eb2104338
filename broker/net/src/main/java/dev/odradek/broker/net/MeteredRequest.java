package dev.odradek.broker.net;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.pipeline.PendingResponse;
import dev.odradek.broker.pipeline.RequestPipeline;
import dev.odradek.wire.codec.Message;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A request with the details that metrics and the request logs need.
final class MeteredRequest extends PendingResponse {
    private static final int NO_KIND = -1;

    /// False if the node behaves as Kafka 4, which deprecates no version.
    private final boolean reportsDeprecation;

    // Unset until the handler starts.
    private @Nullable RequestContext context;
    private int kind = NO_KIND;

    private int requestedWaitMs;
    private WaitReason waitReason = WaitReason.OTHERS;
    private @Nullable RequestLog log;

    /// The end position of the response in the connection's stream, as counted by
    /// [dev.odradek.broker.net.response.ResponseStream#added()].
    private long responseEnd;

    private long diskNanos;

    private @Nullable MeteredRequest next;

    MeteredRequest(
            RequestPipeline<MeteredRequest> pipeline,
            ByteBuf frame,
            long receivedNanos,
            long startedNanos,
            boolean reportsDeprecation) {
        super(pipeline, frame, receivedNanos, startedNanos);
        this.reportsDeprecation = reportsDeprecation;
    }

    @Override
    protected void onParsed(RequestContext requestContext, Message request) {
        context = requestContext;
        kind = RequestKind.of(request.apiKey(), requestContext.apiVersion(), request);
        waitReason = WaitReason.of(request);
        requestedWaitMs = WaitReason.expectedWaitMs(request);
        log = RequestLog.isEnabled(this) ? RequestLog.begin(requestContext, request) : null;
    }

    /// Returns the context that was passed to the handler, or null if the handler has not started.
    @Nullable RequestContext context() {
        return context;
    }

    /// Returns the request's entry in the request log, or null if request logging is disabled.
    @Nullable RequestLog log() {
        return log;
    }

    /// Whether the request reached a handler. Only such requests are counted in metrics.
    boolean hasBegun() {
        return kind != NO_KIND;
    }

    /// Returns the request's kind, as defined by [RequestKind].
    int kind() {
        return kind;
    }

    /// Returns the request's API key.
    int api() {
        return RequestKind.api(kind);
    }

    int version() {
        return context == null ? 0 : context.apiVersion();
    }

    boolean isDeprecated() {
        return reportsDeprecation && version() < RequestKind.firstUndeprecatedVersion(kind);
    }

    void responseEnd(long end) {
        responseEnd = end;
    }

    long responseEnd() {
        return responseEnd;
    }

    /// Returns the request whose response is sent after this one.
    @Nullable MeteredRequest next() {
        return next;
    }

    void next(@Nullable MeteredRequest later) {
        next = later;
    }

    /// Returns what this kind of request may wait for.
    WaitReason waitReason() {
        return waitReason;
    }

    /// Returns the time that the client asked the broker to wait, such as a fetch's max wait time.
    /// The slow request log does not count this time.
    long requestedWaitNanos() {
        return TimeUnit.MILLISECONDS.toNanos(requestedWaitMs);
    }

    /// Returns the time spent waiting for the response's records to be read from disk.
    long diskNanos() {
        return diskNanos;
    }

    void diskNanos(long nanos) {
        diskNanos = nanos;
    }
}
