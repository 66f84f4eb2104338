package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.dispatch.Answer;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.wire.codec.Message;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A request's place in its connection's queue of answers, with the request's frame. The outcome is
/// set once, on any thread, and brought to the event loop, which does all the rest.
final class PendingReply implements ResponseSlot {
    /// How a slot ended.
    sealed interface Outcome {
        record Answered(Answer answer) implements Outcome {}

        record Nothing() implements Outcome {}

        record Closed(CloseReason reason, String detail) implements Outcome {}
    }

    private static final Outcome NOTHING = new Outcome.Nothing();
    private static final int NO_KIND = -1;

    private final RequestFlow flow;
    private final int frameBytes;
    private @Nullable ByteBuf frame;
    private @Nullable Outcome outcome;
    private @Nullable Runnable onNext;
    private boolean hasStarted;
    private boolean isCharged;

    // What is counted and logged of the request; null until its handler begins.
    private @Nullable RequestContext context;
    private int kind = NO_KIND;
    private int throttledMs;
    private int meantToWaitMs;
    private WaitsFor waitsFor = WaitsFor.OTHERS;
    private @Nullable RequestLog log;

    // When it got how far, on the event loop; the reply comes from any thread.
    private final long receivedNanos;
    private long startedNanos;
    private boolean outlivesHandler;
    private long handledNanos;
    private long repliedNanos;
    private long writtenNanos;

    /// Where the answer ends among those of the connection, as
    /// [dev.odradek.broker.net.response.AnswerStream#added()] counts.
    private long answerEnd;

    private long diskNanos;

    private @Nullable PendingReply next;

    /// @param receivedNanos when the frame was complete
    /// @param startedNanos when somebody begins to look at it
    PendingReply(RequestFlow flow, ByteBuf frame, long receivedNanos, long startedNanos) {
        this.flow = flow;
        this.frame = frame;
        this.frameBytes = frame.readableBytes();
        this.receivedNanos = receivedNanos;
        this.startedNanos = startedNanos;
    }

    @Override
    public void begins(RequestContext begun, Message request) {
        context = begun;
        kind = RequestKind.of(request.apiKey(), begun.apiVersion(), request);
        waitsFor = WaitsFor.of(request);
        meantToWaitMs = WaitsFor.meantMs(request);
        log = RequestLog.isOn() ? RequestLog.begin(begun, request) : null;
    }

    /// It starts now, after it has waited for the request before it.
    void startsLate() {
        startedNanos = flow.nanoTime();
    }

    /// Notes that it starts, and returns its frame.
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

    /// Its size counts against the limits of the connection and the node.
    void charge() {
        isCharged = true;
    }

    /// @return the bytes that counted until now
    int discharge() {
        int bytes = isCharged ? frameBytes : 0;
        isCharged = false;
        return bytes;
    }

    /// What the handler was told; null until it has begun.
    @Nullable RequestContext context() {
        return context;
    }

    /// Its line in the request log; null while nobody wants one.
    @Nullable RequestLog log() {
        return log;
    }

    /// Whether a handler got it: nothing else is counted.
    boolean hasBegun() {
        return kind != NO_KIND;
    }

    /// As in [RequestKind].
    int kind() {
        return kind;
    }

    /// Its API key.
    int api() {
        return RequestKind.api(kind);
    }

    int version() {
        return context == null ? 0 : context.apiVersion();
    }

    /// The handler has returned without a reply.
    void outlivesHandler(long nowNanos) {
        outlivesHandler = true;
        handledNanos = nowNanos;
    }

    long repliedNanos() {
        return repliedNanos;
    }

    /// The answer is on its way into the channel.
    void written(long nowNanos, long end) {
        writtenNanos = nowNanos;
        answerEnd = end;
    }

    long answerEnd() {
        return answerEnd;
    }

    /// The request whose answer leaves after this one.
    @Nullable PendingReply next() {
        return next;
    }

    void next(@Nullable PendingReply later) {
        next = later;
    }

    long receivedNanos() {
        return receivedNanos;
    }

    long writtenNanos() {
        return writtenNanos;
    }

    /// How long it waited for its handler.
    long queuedNanos() {
        return startedNanos - receivedNanos;
    }

    /// How long the handler worked on the event loop.
    long localNanos() {
        boolean repliedLater = outlivesHandler && repliedNanos - handledNanos > 0;
        return (repliedLater ? handledNanos : repliedNanos) - startedNanos;
    }

    /// How long it then waited for something else.
    long remoteNanos() {
        return outlivesHandler ? Math.max(0, repliedNanos - handledNanos) : 0;
    }

    /// What it may have waited for.
    WaitsFor waitsFor() {
        return waitsFor;
    }

    /// How long that was no fault.
    long meantToWaitNanos() {
        return TimeUnit.MILLISECONDS.toNanos(meantToWaitMs);
    }

    /// How long records of the answer had to be waited for.
    long diskNanos() {
        return diskNanos;
    }

    void diskNanos(long nanos) {
        diskNanos = nanos;
    }

    /// How long the reply waited to be written.
    long heldBackNanos() {
        return writtenNanos - repliedNanos;
    }

    int throttledMs() {
        return throttledMs;
    }

    int frameBytes() {
        return frameBytes;
    }

    /// How the slot ended; null while it has not. On the event loop.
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

    /// Whether its response is built only after the earlier ones have been written.
    boolean awaitsTurn() {
        return onNext != null;
    }

    void takeTurn() {
        Runnable task = requireNonNull(onNext);
        onNext = null;
        task.run();
    }

    /// The response is encoded. Its objects take more memory than its bytes, and the client may be
    /// slow to read it.
    void forgetResponse() {
        outcome = NOTHING;
    }

    @Override
    public void answer(Answer answer) {
        arrive(new Outcome.Answered(answer));
    }

    @Override
    public void nothing() {
        arrive(NOTHING);
    }

    @Override
    public void close(CloseReason reason, String detail) {
        arrive(new Outcome.Closed(reason, detail));
    }

    private void arrive(Outcome how) {
        repliedNanos = flow.nanoTime();
        flow.onLoop(() -> {
            outcome = how;
            dropFrame();
            flow.onOutcome(this);
        });
    }
}
