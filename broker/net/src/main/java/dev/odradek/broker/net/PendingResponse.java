package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.wire.codec.Message;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A request's slot in the response queue of its connection, together with the request's frame. The
/// outcome is set once, on any thread, and is then handed to the connection's event loop. All other
/// state is modified on that event loop.
final class PendingResponse implements ResponseSlot {
    /// How a slot was completed.
    sealed interface Outcome {
        record Responded(OutgoingResponse response) implements Outcome {}

        record NoResponse() implements Outcome {}

        record Closed(CloseReason reason, String detail) implements Outcome {}
    }

    private static final Outcome NO_RESPONSE = new Outcome.NoResponse();
    private static final int NO_KIND = -1;

    private final RequestFlow flow;
    private final int frameBytes;
    private @Nullable ByteBuf frame;
    private @Nullable Outcome outcome;
    private @Nullable Runnable onNext;
    private boolean hasStarted;
    private boolean isCharged;

    // Request details for metrics and the request log. They are unset until the handler starts.
    private @Nullable RequestContext context;
    private int kind = NO_KIND;
    private int throttledMs;
    private int requestedWaitMs;
    private WaitReason waitReason = WaitReason.OTHERS;
    private @Nullable RequestLog log;

    // Timestamps of the request's phases. They are set on the event loop, except for
    // `respondedNanos`, which is set by the thread that completes the request.
    private final long receivedNanos;
    private long startedNanos;
    private boolean outlivesHandler;
    private long handledNanos;
    private long respondedNanos;
    private long writtenNanos;

    /// The end position of the response in the connection's stream, as counted by
    /// [dev.odradek.broker.net.response.ResponseStream#added()].
    private long responseEnd;

    private long diskNanos;

    private @Nullable PendingResponse next;

    /// @param receivedNanos when the frame was completely received
    /// @param startedNanos when processing of the request starts
    PendingResponse(RequestFlow flow, ByteBuf frame, long receivedNanos, long startedNanos) {
        this.flow = flow;
        this.frame = frame;
        this.frameBytes = frame.readableBytes();
        this.receivedNanos = receivedNanos;
        this.startedNanos = startedNanos;
    }

    @Override
    public void onRequestStart(RequestContext requestContext, Message request) {
        context = requestContext;
        kind = RequestKind.of(request.apiKey(), requestContext.apiVersion(), request);
        waitReason = WaitReason.of(request);
        requestedWaitMs = WaitReason.expectedWaitMs(request);
        log = RequestLog.isEnabled() ? RequestLog.begin(requestContext, request) : null;
    }

    /// Records that the request starts now, after waiting for the previous request.
    void markLateStart() {
        startedNanos = flow.nanoTime();
    }

    /// Marks the request as started, and returns its frame.
    ByteBuf start() {
        hasStarted = true;
        return requireNonNull(frame);
    }

    boolean hasStarted() {
        return hasStarted;
    }

    boolean holdsFrame() {
        return frame != null;
    }

    /// Marks the request's size as charged against the limits of the connection and the node.
    void charge() {
        isCharged = true;
    }

    /// Marks the request as no longer charged.
    ///
    /// @return the number of bytes that were charged, or 0 if the request was not charged
    int uncharge() {
        int bytes = isCharged ? frameBytes : 0;
        isCharged = false;
        return bytes;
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

    /// Records that the handler has returned without a response.
    void outlivesHandler(long nowNanos) {
        outlivesHandler = true;
        handledNanos = nowNanos;
    }

    long respondedNanos() {
        return respondedNanos;
    }

    /// Records that the response is being written to the channel.
    void written(long nowNanos, long end) {
        writtenNanos = nowNanos;
        responseEnd = end;
    }

    long responseEnd() {
        return responseEnd;
    }

    /// Returns the request whose response is sent after this one.
    @Nullable PendingResponse next() {
        return next;
    }

    void next(@Nullable PendingResponse later) {
        next = later;
    }

    long receivedNanos() {
        return receivedNanos;
    }

    long writtenNanos() {
        return writtenNanos;
    }

    /// Returns the time that the request waited for its handler.
    long queuedNanos() {
        return startedNanos - receivedNanos;
    }

    /// Returns the time that the handler ran on the event loop.
    long localNanos() {
        boolean respondedLater = outlivesHandler && respondedNanos - handledNanos > 0;
        return (respondedLater ? handledNanos : respondedNanos) - startedNanos;
    }

    /// Returns the time between the handler's return and the response.
    long remoteNanos() {
        return outlivesHandler ? Math.max(0, respondedNanos - handledNanos) : 0;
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

    /// Returns the time that the response waited to be written.
    long responseQueueNanos() {
        return writtenNanos - respondedNanos;
    }

    int throttledMs() {
        return throttledMs;
    }

    int frameBytes() {
        return frameBytes;
    }

    /// Returns the outcome, or null if the slot is not complete. Called on the event loop.
    @Nullable Outcome outcome() {
        return outcome;
    }

    @Override
    public void releaseFrame() {
        if (frame != null) {
            dropFrame();
            flow.onFrameReleased(this);
        }
    }

    @Override
    public void pauseReading() {
        if (frame != null) {
            flow.awaitDisk();
        }
    }

    private void dropFrame() {
        if (frame != null) {
            frame.release();
            frame = null;
        }
    }

    @Override
    public void throttle(int timeMs) {
        throttledMs = timeMs;
        flow.onLoop(() -> flow.throttle(timeMs));
    }

    @Override
    public void whenNext(Runnable task) {
        flow.onLoop(() -> {
            onNext = task;
            flow.beginNextResponse();
        });
    }

    /// Whether the response is deferred until all earlier responses have been written.
    boolean isDeferred() {
        return onNext != null;
    }

    void runDeferred() {
        Runnable task = requireNonNull(onNext);
        onNext = null;
        task.run();
    }

    /// Drops the reference to the response once it is encoded, because the response objects use
    /// more memory than the encoded bytes, and the client may be slow to read them.
    void releaseResponse() {
        outcome = NO_RESPONSE;
    }

    @Override
    public void respond(OutgoingResponse outgoing) {
        complete(new Outcome.Responded(outgoing));
    }

    @Override
    public void completeWithoutResponse() {
        complete(NO_RESPONSE);
    }

    @Override
    public void close(CloseReason reason, String detail) {
        complete(new Outcome.Closed(reason, detail));
    }

    private void complete(Outcome result) {
        respondedNanos = flow.nanoTime();
        flow.onLoop(() -> {
            outcome = result;
            dropFrame();
            flow.onOutcome(this);
        });
    }
}
