package dev.odradek.broker.pipeline;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.broker.dispatch.heap.ConnectionHeap;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.wire.codec.Message;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A request's slot in the response queue of its connection, together with the request's frame. The
/// outcome is set once, on any thread, and is then handed to the connection's event loop. All other
/// state is modified on that event loop.
///
/// A [PipelineObserver] adds its own data in a subclass.
public abstract class PendingResponse implements ResponseSlot {
    /// How a slot was completed.
    sealed interface Outcome {
        record Responded(OutgoingResponse response) implements Outcome {}

        record NoResponse() implements Outcome {}

        record Closed(CloseReason reason, String detail) implements Outcome {}
    }

    private static final Outcome NO_RESPONSE = new Outcome.NoResponse();

    private final RequestPipeline<?> pipeline;
    private final int frameBytes;
    private final Overlap overlap;
    private final HeapCharge requestCharge;
    private @Nullable HeapCharge responseCharge;
    private @Nullable ByteBuf frame;
    private @Nullable Outcome outcome;
    private boolean hasStarted;
    private boolean isDuplicable;
    private boolean isCharged;
    private int throttledMs;

    // Timestamps of the request's phases. They are set on the event loop, except for
    // `respondedNanos`, which is set by the thread that completes the request.
    private long receivedNanos;
    private long startedNanos;
    private boolean outlivesHandler;
    private long handledNanos;
    private long respondedNanos;
    private long writtenNanos;

    /// @param receivedNanos when the frame was completely received
    /// @param startedNanos when processing of the request starts
    protected PendingResponse(
            RequestPipeline<?> pipeline, ByteBuf frame, long receivedNanos, long startedNanos) {
        this.pipeline = pipeline;
        this.requestCharge = pipeline.heap().forRequest();
        this.frame = frame;
        this.frameBytes = frame.readableBytes();
        this.overlap = pipeline.overlap(frame);
        this.receivedNanos = receivedNanos;
        this.startedNanos = startedNanos;
    }

    /// Records that the request starts now, after waiting for the previous request.
    ///
    /// @param wasBlocked whether it has waited for a response. It then counts as received now, for
    ///   its timeouts and metrics, as in Kafka, which would have left it in the socket.
    void markLateStart(boolean wasBlocked) {
        startedNanos = pipeline.nanoTime();
        if (wasBlocked) {
            receivedNanos = startedNanos;
        }
    }

    Overlap overlap() {
        return overlap;
    }

    /// See [Overlap#isDuplicable]. False until the request has been parsed.
    boolean isDuplicable() {
        return isDuplicable;
    }

    @Override
    public final void onRequestStart(RequestContext context, Message request) {
        isDuplicable = overlap == Overlap.PRODUCE && Overlap.isDuplicable(request);
        onParsed(context, request);
    }

    /// Shows the request to the observer's subclass; see [ResponseSlot#onRequestStart].
    protected void onParsed(RequestContext context, Message request) {}

    /// Marks the request as started, and returns its frame.
    ByteBuf start() {
        hasStarted = true;
        return requireNonNull(frame);
    }

    boolean hasStarted() {
        return hasStarted;
    }

    public boolean holdsFrame() {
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

    /// Records that the handler has returned without a response.
    void outlivesHandler(long nowNanos) {
        outlivesHandler = true;
        handledNanos = nowNanos;
    }

    long respondedNanos() {
        return respondedNanos;
    }

    public long receivedNanos() {
        return receivedNanos;
    }

    public long writtenNanos() {
        return writtenNanos;
    }

    /// Returns the time that the request waited for its handler.
    public long queuedNanos() {
        return startedNanos - receivedNanos;
    }

    /// Returns the time that the handler ran on the event loop.
    public long localNanos() {
        boolean respondedLater = outlivesHandler && respondedNanos - handledNanos > 0;
        return (respondedLater ? handledNanos : respondedNanos) - startedNanos;
    }

    /// Returns the time between the handler's return and the response.
    public long remoteNanos() {
        return outlivesHandler ? Math.max(0, respondedNanos - handledNanos) : 0;
    }

    /// Returns the time that the response waited to be written.
    public long responseQueueNanos() {
        return writtenNanos - respondedNanos;
    }

    public int throttledMs() {
        return throttledMs;
    }

    public int frameBytes() {
        return frameBytes;
    }

    /// Returns the outcome, or null if the slot is not complete. Called on the event loop.
    @Nullable Outcome outcome() {
        return outcome;
    }

    @Override
    public HeapCharge requestCharge() {
        return requestCharge;
    }

    @Override
    public void awaitHeap(long bytes) {
        pipeline.awaitHeap(this, bytes);
    }

    /// Returns the charge of the request, or that of its response once it has one.
    HeapCharge heapCharge() {
        return responseCharge == null ? requestCharge : responseCharge;
    }

    @Override
    public void releaseFrame() {
        if (frame != null) {
            dropFrame();
            pipeline.onFrameReleased(this);
        }
    }

    @Override
    public void pauseReading() {
        if (frame != null) {
            pipeline.awaitDisk();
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
        pipeline.onLoop(() -> pipeline.throttle(timeMs));
    }

    /// Returns the outcome for delivery, and drops the reference to the response, because its
    /// objects use more memory than the encoded bytes, and the client may be slow to read them.
    Outcome takeOutcome(long nowNanos) {
        Outcome taken = requireNonNull(outcome);
        outcome = NO_RESPONSE;
        writtenNanos = nowNanos;
        if (responseCharge != null) {
            responseCharge.release();
        }
        return taken;
    }

    @Override
    public void respond(OutgoingResponse outgoing) {
        // A response that waits for the event loop or for earlier responses stays on the heap.
        ConnectionHeap heap = pipeline.heap();
        HeapCharge objects = pipeline.deliversAtOnce(this) ? null : heap.forResponse();
        if (outgoing.admit(objects, heap.responseBytesMax()) instanceof String shortage) {
            outgoing.discard();
            close(CloseReason.MEMORY, shortage);
        } else {
            complete(new Outcome.Responded(outgoing), objects);
        }
    }

    @Override
    public void completeWithoutResponse() {
        complete(NO_RESPONSE, null);
    }

    @Override
    public void close(CloseReason reason, String detail) {
        complete(new Outcome.Closed(reason, detail), null);
    }

    private void complete(Outcome result, @Nullable HeapCharge objects) {
        respondedNanos = pipeline.nanoTime();
        pipeline.onLoop(() -> {
            outcome = result;
            responseCharge = objects;
            requestCharge.release();
            dropFrame();
            pipeline.onOutcome(this);
        });
    }
}
