package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.net.frame.FrameBudget;
import dev.odradek.broker.net.frame.FrameSink;
import dev.odradek.broker.net.frame.ReadGate;
import dev.odradek.broker.net.response.ResponseBudget;
import dev.odradek.broker.net.response.ResponseStream;
import dev.odradek.broker.net.response.SendWindow;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The request pipeline of one connection. Starts requests in order, sends responses in request
/// order, and stops reading while too many requests are outstanding or too much data is unsent.
@OwnedBy("the connection's event loop")
final class RequestFlow extends ChannelInboundHandlerAdapter implements FrameSink {
    private static final Logger log = LoggerFactory.getLogger(RequestFlow.class);
    private static final BugLog bugs = new BugLog(log);

    /// The maximum number of outstanding requests per connection.
    static final int MAX_OUTSTANDING = 100;

    /// The maximum total size of outstanding requests per connection. A single request is always
    /// allowed.
    static final long MAX_OUTSTANDING_BYTES = 16L * 1024 * 1024;

    /// Requests up to this size are not charged to the [FrameBudget].
    static final int FREE_BYTES = FrameBudget.FREE_BYTES;

    private final ConnectionState connection;
    private final RequestDispatcher dispatcher;
    private final EventLoop loop;
    private final FrameBudget.Share share;
    private final ReadGate gate;
    private final ResponseStream responseStream;
    private final CloseLog closeLog;
    private final RequestRecorder recorder;
    private final WindowedCounters<ConnectionTraffic> traffic;
    private final UnsentResponses unsent;

    private final ArrayDeque<PendingResponse> outstanding = new ArrayDeque<>();
    private final RequestStarter starter = new RequestStarter(this::mayStart, this::start);
    private long outstandingBytes;
    private boolean reading;
    private boolean isResuming;
    private long lastReceivedNanos;

    /// The start time of the authentication in progress, or 0 if none is in progress.
    private long authenticationStartNanos;

    private @Nullable PendingResponse starting;
    private boolean needsFlush;
    private boolean flushScheduled;
    private boolean closing;
    private boolean hasFailedAuthentication;
    private @Nullable Authenticator authenticator;
    private @Nullable ScheduledFuture<?> throttled;
    private @Nullable ChannelHandlerContext context;

    /// The dependencies of a flow.
    ///
    /// @param supportsZeroCopy whether the channel supports zero-copy transfer from files
    record Parts(
            ConnectionState connection,
            RequestDispatcher dispatcher,
            EventLoop loop,
            ResponseBudget responses,
            FrameBudget.Share share,
            ReadGate gate,
            ByteBufAllocator allocator,
            boolean supportsZeroCopy,
            ColdReads coldReads,
            CloseLog closeLog,
            RequestRecorder recorder,
            WindowedCounters<ConnectionTraffic> traffic) {}

    RequestFlow(Parts parts) {
        this.connection = parts.connection();
        this.dispatcher = parts.dispatcher();
        this.loop = parts.loop();
        this.share = parts.share();
        this.gate = parts.gate();
        this.responseStream =
                new ResponseStream(
                        parts.allocator(),
                        parts.supportsZeroCopy(),
                        new SendWindow(parts.responses()),
                        parts.coldReads(),
                        this::onLoop,
                        this::nanoTime);
        this.closeLog = parts.closeLog();
        this.recorder = parts.recorder();
        this.traffic = parts.traffic();
        this.unsent = new UnsentResponses(recorder, responseStream);
    }

    /// Requires the client to authenticate before any other request.
    ///
    /// @param onAuthenticated run after each successful authentication
    void authenticate(Authenticator.Factory authenticators, Runnable onAuthenticated) {
        connection.awaitsAuthentication(true);
        authenticator =
                authenticators.begin(
                        connection,
                        new Authenticator.Gate() {
                            @Override
                            public void open() {
                                recordAuthentication();
                                connection.awaitsAuthentication(false);
                                onAuthenticated.run();
                            }

                            @Override
                            public void reportFailure(String detail) {
                                reportFailedAuthentication(detail);
                            }

                            @Override
                            public void reject(String detail) {
                                onFatalError(CloseReason.AUTHENTICATION, detail);
                                starter.dropWaiting();
                            }
                        });
    }

    private void recordAuthentication() {
        if (connection.awaitsAuthentication()) {
            traffic.add(ConnectionTraffic.AUTHENTICATIONS, 1);
        } else {
            traffic.add(ConnectionTraffic.REAUTHENTICATIONS, 1);
            traffic.peak(
                    ConnectionTraffic.REAUTHENTICATION_MS,
                    TimeUnit.NANOSECONDS.toMillis(nanoTime() - authenticationStartNanos));
        }
        authenticationStartNanos = 0;
    }

    /// Logs and counts at most one failure per connection.
    private void reportFailedAuthentication(String detail) {
        if (hasFailedAuthentication) {
            return;
        }
        hasFailedAuthentication = true;
        if (connection.awaitsAuthentication()) {
            traffic.add(ConnectionTraffic.FAILED_AUTHENTICATIONS, 1);
            AuthenticationLog.failed(connection, detail);
        } else {
            traffic.add(ConnectionTraffic.FAILED_REAUTHENTICATIONS, 1);
            AuthenticationLog.reauthenticationFailed(connection, detail);
        }
    }

    /// Whether the client is waiting for the node. This is false while the next response is waiting
    /// for the client to read.
    boolean isWaiting() {
        PendingResponse first = outstanding.peek();
        return first != null && !first.isDeferred();
    }

    /// Whether every response has been written to the channel.
    boolean isWritten() {
        return responseStream.isEmpty();
    }

    /// Returns the bytes of the current response that have not been written to the channel yet.
    long unwrittenBytes() {
        return responseStream.remainingBytes();
    }

    /// Whether unsent responses hold memory that other connections need.
    boolean holdsScarceMemory() {
        return responseStream.holdsScarceMemory();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void onFrame(ByteBuf frame, long receivedNanos) {
        var pending = new PendingResponse(this, frame, receivedNanos, startNanos(receivedNanos));
        outstanding.add(pending);
        traffic.add(ConnectionTraffic.REQUESTS, 1);
        traffic.add(ConnectionTraffic.REQUEST_BYTES, Integer.BYTES + pending.frameBytes());
        charge(pending);
        starter.add(pending);
        if (!closing
                && (outstanding.size() >= MAX_OUTSTANDING
                        || outstandingBytes >= MAX_OUTSTANDING_BYTES)) {
            gate.hold(ReadGate.Hold.OUTSTANDING);
        }
    }

    private void start(PendingResponse pending) {
        ByteBuf frame = pending.start();
        if (authenticator == null || !authenticator.intercept(frame, pending)) {
            starting = pending;
            dispatcher.dispatch(connection, frame, pending.receivedNanos(), pending);
            starting = null;
            if (pending.outcome() == null && !pending.holdsFrame()) {
                pending.outlivesHandler(nanoTime());
            }
        } else {
            authenticationStartNanos =
                    authenticationStartNanos == 0
                            ? pending.receivedNanos()
                            : authenticationStartNanos;
            if (pending.outcome() == null) {
                gate.hold(ReadGate.Hold.AUTHENTICATION);
            }
        }
    }

    /// Whether the next request may start. While the connection is closing, throttling and unsent
    /// responses no longer delay requests: they must still be processed, because a producer with
    /// acks=0 considers its records written even if it has disconnected.
    private boolean mayStart() {
        return !gate.isHeld(ReadGate.Hold.AUTHENTICATION)
                && (closing
                        || !(gate.isHeld(ReadGate.Hold.THROTTLED)
                                || gate.isHeld(ReadGate.Hold.UNSENT)));
    }

    private void resumeAndStart(ReadGate.Hold hold) {
        if (gate.isHeld(hold)) {
            gate.lift(hold);
            if (!starter.isIdle()) {
                loop.execute(starter::startWaiting);
            }
        }
    }

    private void charge(PendingResponse request) {
        request.charge();
        outstandingBytes += request.frameBytes();
        if (request.frameBytes() > FREE_BYTES) {
            share.forceAcquire(request.frameBytes());
        }
    }

    private void uncharge(PendingResponse request) {
        int bytes = request.uncharge();
        outstandingBytes -= bytes;
        if (bytes > FREE_BYTES) {
            share.release(bytes);
        }
    }

    /// Pauses reading while the current request waits for disk I/O.
    void awaitDisk() {
        if (!closing) {
            gate.hold(ReadGate.Hold.DISK);
        }
    }

    /// Called when a request releases its frame before it has a response. If this happens while the
    /// request is being started, its handler has copied the data, so the request remains charged
    /// for the memory of the copy.
    void onFrameReleased(PendingResponse request) {
        released(request);
        if (!starter.isStarting()) {
            request.outlivesHandler(nanoTime());
            uncharge(request);
            resume();
        }
    }

    /// Notifies the [RequestStarter] that a request has released its frame.
    ///
    /// @return whether it was the current request, which queued requests wait for
    private boolean released(PendingResponse request) {
        boolean wasCurrent = starter.released(request);
        if (wasCurrent) {
            gate.lift(ReadGate.Hold.DISK);
        }
        return wasCurrent;
    }

    /// Called when the appends of a request have finished. Starts the queued requests, and flushes
    /// ready responses unless more appends follow in this loop iteration.
    private void resume() {
        starter.startWaiting();
        resumeIfBelowLimits();
        ChannelHandlerContext ctx = context;
        if (ctx != null && needsFlush) {
            if (starter.isIdle() && !reading) {
                flush(ctx);
            } else {
                scheduleFlush(ctx);
            }
        }
    }

    /// Returns the start time of a request. The first frame of a socket read starts when it was
    /// received, so the clock is read only for a frame that has waited for earlier frames or for
    /// the [ReadGate].
    private long startNanos(long receivedNanos) {
        boolean isFirstOfRead = reading && receivedNanos != lastReceivedNanos;
        lastReceivedNanos = receivedNanos;
        return isFirstOfRead ? receivedNanos : nanoTime();
    }

    long nanoTime() {
        return recorder.nanoTime();
    }

    @Override
    public void onFatalError(CloseReason reason, String detail) {
        long nowNanos = nanoTime();
        var pending = new PendingResponse(this, Unpooled.EMPTY_BUFFER, nowNanos, nowNanos);
        outstanding.add(pending);
        gate.hold(ReadGate.Hold.STOPPED);
        pending.close(reason, detail);
    }

    /// Runs `task` on the connection's event loop, immediately if already on it. If the loop has
    /// shut down, runs the task on the calling thread, because the loop no longer accesses the
    /// connection.
    void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            synchronized (this) {
                task.run();
            }
        }
    }

    /// Called when a request has completed. Sends the responses that are ready, up to the first
    /// request that has not completed.
    void onOutcome(PendingResponse completed) {
        uncharge(completed);
        if (released(completed) && !starter.isStarting()) {
            isResuming = true;
            deliverReady();
            isResuming = false;
            resume();
        } else {
            deliverReady();
        }
    }

    private void deliverReady() {
        PendingResponse first = outstanding.peek();
        if (first != null && first.outcome() != null) {
            // If the handler has just produced the first response in the queue synchronously, that
            // response has not waited, so its timestamp can be reused instead of reading the clock.
            boolean isFresh = first.equals(starting);
            long nowNanos = isFresh ? first.respondedNanos() : nanoTime();
            while (first != null && first.outcome() != null) {
                outstanding.remove();
                deliver(first, first.outcome(), nowNanos);
                first = outstanding.peek();
            }
        }
        if (first == null || !first.hasStarted()) {
            resumeAndStart(ReadGate.Hold.AUTHENTICATION);
        }
        resumeIfBelowLimits();
        beginNextResponse();
    }

    /// Builds a large response whose construction was deferred, if it is first in the queue and the
    /// channel has room for it.
    void beginNextResponse() {
        PendingResponse first = outstanding.peek();
        if (first != null
                && first.isDeferred()
                && (closing || !gate.isHeld(ReadGate.Hold.UNSENT))) {
            first.runDeferred();
        }
    }

    private void resumeIfBelowLimits() {
        if (gate.isHeld(ReadGate.Hold.OUTSTANDING)
                && outstanding.size() <= MAX_OUTSTANDING / 2
                && outstandingBytes <= MAX_OUTSTANDING_BYTES / 2) {
            gate.lift(ReadGate.Hold.OUTSTANDING);
        }
    }

    /// Stops reading for the given time. If throttle periods overlap, the one that ends last
    /// applies.
    void throttle(int timeMs) {
        ScheduledFuture<?> before = throttled;
        if (closing || (before != null && before.getDelay(TimeUnit.MILLISECONDS) >= timeMs)) {
            return;
        }
        endThrottling();
        gate.hold(ReadGate.Hold.THROTTLED);
        throttled =
                loop.schedule(
                        () -> resumeAndStart(ReadGate.Hold.THROTTLED),
                        timeMs,
                        TimeUnit.MILLISECONDS);
    }

    private void endThrottling() {
        if (throttled != null) {
            throttled.cancel(false);
        }
    }

    /// Closes the connection immediately, discarding unsent responses.
    void close(CloseReason reason, String detail) {
        ChannelHandlerContext ctx = context;
        if (ctx == null || !ctx.channel().isOpen()) {
            return;
        }
        stop(reason, detail);
        var _ = ctx.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        reading = true;
        ctx.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        reading = false;
        recorder.onReadComplete();
        flush(ctx);
        ctx.fireChannelReadComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            pump(ctx);
        } else {
            gate.hold(ReadGate.Hold.UNSENT);
        }
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closing = true;
        endThrottling();
        responseStream.close();
        unsent.close();
        connection.closed();
        gate.lift(ReadGate.Hold.OUTSTANDING);
        gate.lift(ReadGate.Hold.DISK);
        starter.startWaiting();
        beginNextResponse();
        ctx.fireChannelInactive();
    }

    /// Closes the connection after an exception in the inbound pipeline or a failed write.
    void failed(Throwable cause) {
        if (cause instanceof IOException) {
            log.debug("Connection {} failed: {}", connection, cause.toString());
            close(CloseReason.LOST, cause.toString());
        } else if (cause instanceof OutOfMemoryError) {
            close(
                    CloseReason.MEMORY,
                    "out of memory while receiving a request: " + cause.getMessage());
        } else {
            bugs.report("serving connection ", connection.toString(), cause);
            close(CloseReason.BUG, cause.toString());
        }
    }

    private void deliver(PendingResponse request, PendingResponse.Outcome outcome, long nowNanos) {
        request.written(nowNanos, 0);
        request.releaseResponse();
        switch (outcome) {
            case PendingResponse.Outcome.Responded(OutgoingResponse response) ->
                    send(request, response);
            case PendingResponse.Outcome.NoResponse _ -> recorder.onCompleted(request, nowNanos);
            case PendingResponse.Outcome.Closed(CloseReason reason, String detail) -> {
                recorder.onCompleted(request, nowNanos);
                closeAfterResponses(reason, detail);
            }
        }
    }

    private void send(PendingResponse request, OutgoingResponse response) {
        ChannelHandlerContext ctx = context;
        if (closing || ctx == null) {
            responseStream.discard(response);
            recorder.onCompleted(request, request.writtenNanos());
            return;
        }
        try {
            responseStream.add(response);
            unsent.add(request, response);
            traffic.add(ConnectionTraffic.RESPONSES, 1);
            traffic.peak(ConnectionTraffic.RESPONSE_BYTES, response.sizeBytes());
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            // If this response were skipped, the client would match every later response to the
            // wrong request.
            onWriteFailure(e);
        }
        pump(ctx);
    }

    /// Writes as much of the queued responses as the channel accepts.
    private void pump(ChannelHandlerContext ctx) {
        try {
            responseStream.pump(ctx, this::onReady);
        } catch (IOException e) {
            onReadFailure(e);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            onWriteFailure(e);
        }
        if (ctx.channel().isWritable() && responseStream.isEmpty()) {
            resumeAndStart(ReadGate.Hold.UNSENT);
            beginNextResponse();
        } else {
            gate.hold(ReadGate.Hold.UNSENT);
        }
        scheduleFlush(ctx);
    }

    /// Called when a wait for disk I/O or for the socket has ended.
    private void onReady(@Nullable IOException failure) {
        ChannelHandlerContext ctx = context;
        if (failure != null) {
            onReadFailure(failure);
        } else if (ctx != null) {
            pump(ctx);
        }
    }

    private void onReadFailure(IOException cause) {
        close(CloseReason.STORAGE, "failed to read records: " + cause.getMessage());
    }

    private void onWriteFailure(Throwable cause) {
        if (cause instanceof OutOfMemoryError) {
            close(
                    CloseReason.MEMORY,
                    "out of memory while writing a response: " + cause.getMessage());
        } else {
            bugs.report("writing a response to ", connection.toString(), cause);
            close(CloseReason.BUG, "failed to write a response");
        }
    }

    private void closeAfterResponses(CloseReason reason, String detail) {
        ChannelHandlerContext ctx = context;
        if (closing || ctx == null) {
            return;
        }
        stop(reason, detail);
        responseStream.whenWritten(() ->
                ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE));
        pump(ctx);
    }

    private void stop(CloseReason reason, String detail) {
        if (!closing) {
            closing = true;
            gate.hold(ReadGate.Hold.STOPPED);
            if (reason == CloseReason.SESSION_OVER) {
                traffic.add(ConnectionTraffic.EXPIRED, 1);
            } else if (reason == CloseReason.AUTHENTICATION
                    // Kafka also counts an invalid frame size before authentication as a failed
                    // authentication. The typical cause is a TLS client on a SASL_PLAINTEXT
                    // listener.
                    || (reason == CloseReason.FRAME_SIZE && connection.awaitsAuthentication())) {
                reportFailedAuthentication(detail);
            }
            closeLog.closing(connection.id(), connection.listener(), reason, detail);
            // Queued requests are kept if the connection was lost. A client that closes its socket
            // with unread responses causes a connection reset, but its requests must still be
            // processed; see mayStart().
            if (reason != CloseReason.LOST) {
                starter.dropWaiting();
            }
        }
    }

    /// Schedules a single flush for all responses of one event loop iteration.
    private void scheduleFlush(ChannelHandlerContext ctx) {
        needsFlush = true;
        if (reading || isResuming || flushScheduled) {
            return;
        }
        flushScheduled = true;
        loop.execute(() -> {
            flushScheduled = false;
            flush(ctx);
        });
    }

    /// Flushes only if something was written, because with TLS even an empty flush has a cost.
    private void flush(ChannelHandlerContext ctx) {
        if (needsFlush) {
            needsFlush = false;
            ctx.flush();
            unsent.flushed(ctx);
            responseStream.flushed(ctx, this::onReady);
        }
    }
}
