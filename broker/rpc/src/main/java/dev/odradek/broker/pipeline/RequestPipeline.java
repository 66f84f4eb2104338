package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.heap.ConnectionHeap;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.broker.pipeline.PendingResponse.Outcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/// The request pipeline of one connection. Reads requests ahead, starts them as the
/// [RequestStarter] allows, and sends their responses in order.
///
/// ```
/// frame -> OutstandingRequests -> RequestStarter -> AuthenticationStage -> RequestDispatcher
///                   |                                                             |
///                   | the first request has completed  <------- any thread -------+
///                   v
///            ResponseWriter -> ResponseQueue -> Transport
/// ```
///
/// An adapter calls the public `on` methods, and passes frames only while the [ReadGate] is open.
@OwnedBy("the connection's event loop")
public final class RequestPipeline<R extends PendingResponse> {
    /// The maximum number of outstanding requests per connection.
    public static final int MAX_OUTSTANDING = 100;

    private final ConnectionState connection;
    private final RequestDispatcher dispatcher;
    private final Clock clock;
    private final ReadGate gate;
    private final Transport transport;
    private final PipelineObserver<R> observer;
    private final OutstandingRequests<R> outstanding;
    private final RequestStarter starter;
    private final Runnable startWaiting;
    private final ThrottleTimer throttleTimer;
    private final CleanUpTimer cleanUpTimer;
    private final HeapWait heapWait;
    private final ResponseWriter<R> writer;
    private final FlushScheduler flushes;

    private @Nullable AuthenticationStage authentication;
    private @Nullable PendingResponse dispatching;
    private long lastReceivedNanos;
    private boolean isClosing;
    private boolean hasUnsentResponses;
    // The number of requests that have started since that became true.
    private int startedAhead;

    /// The dependencies of a pipeline.
    ///
    /// @param responses writes to `transport`
    public record Parts<R extends PendingResponse>(
            ConnectionState connection,
            RequestDispatcher dispatcher,
            Clock clock,
            RequestBudget budget,
            ReadGate gate,
            Transport transport,
            ResponseQueue responses,
            PipelineObserver<R> observer) {}

    public RequestPipeline(Parts<R> parts) {
        this.connection = parts.connection();
        this.dispatcher = parts.dispatcher();
        this.clock = parts.clock();
        this.gate = parts.gate();
        this.transport = parts.transport();
        this.observer = parts.observer();
        this.outstanding = new OutstandingRequests<>(parts.budget(), gate);
        this.starter = new RequestStarter(this, outstanding);
        this.startWaiting = starter::startWaiting;
        this.throttleTimer = new ThrottleTimer(connection.loop(), clock, this::onThrottleEnd);
        this.cleanUpTimer = new CleanUpTimer(connection.loop(), outstanding, starter);
        this.heapWait = new HeapWait(connection.loop(), gate, this::restart);
        this.writer = new ResponseWriter<>(this, parts);
        this.flushes = writer.flushes();
        connection.limitHeap(dispatcher.heap());
        connection.setSocketCloser(reason -> close(CloseReason.HANDLER, reason));
    }

    /// Requires the client to authenticate before any other request.
    ///
    /// @param onAuthenticated run after each successful authentication
    public void authenticate(
            Authenticator.Factory authenticators,
            AuthenticationObserver outcomes,
            Runnable onAuthenticated) {
        authentication =
                new AuthenticationStage(
                        this, connection, authenticators, outcomes, onAuthenticated);
    }

    /// Whether the client is waiting for the node. This is false while the next request is waiting
    /// for the client to read.
    public boolean isWaiting() {
        R first = outstanding.first();
        return first != null && (first.hasStarted() || !hasUnsentResponses);
    }

    /// Whether responses are waiting for the client to read, or for their records.
    public boolean hasUnsentResponses() {
        return hasUnsentResponses;
    }

    /// Returns the first charge of an outstanding request that other requests need, or null.
    public @Nullable HeapCharge scarceCharge() {
        return outstanding.scarceCharge();
    }

    /// Whether either side has closed the connection, or the node has decided to close it.
    boolean isClosing() {
        return isClosing;
    }

    ConnectionHeap heap() {
        return connection.heap();
    }

    Overlap overlap(ByteBuf frame) {
        return Overlap.of(frame, connection);
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    void onLoop(Runnable task) {
        connection.onLoop(task);
    }

    // --- Starting requests -----------------------------------------------------------------------

    /// Called before the frames of a socket read. Their responses are flushed together, by
    /// [#onReadComplete].
    public void onReadStarted() {
        flushes.onReadStarted();
    }

    public void onReadComplete() {
        flushes.onReadComplete();
    }

    /// Whether to receive a request of this size now. Otherwise reading pauses until a request
    /// completes. Only a few small requests are read ahead of one that may wait for long, because
    /// larger ones would hold memory that other connections need.
    public boolean admits(int frameBytes) {
        if (starter.waitingBytes() + frameBytes <= RequestBudget.FREE_BYTES
                || isClosing
                || !starter.blocksNewRequests()) {
            return true;
        }
        gate.hold(ReadGate.Hold.OUTSTANDING);
        return false;
    }

    /// Accepts a request.
    ///
    /// @param frame its readable bytes are the header and body; the pipeline releases it
    /// @param receivedNanos the time when its last byte was read
    public void onFrame(ByteBuf frame, long receivedNanos) {
        R request = observer.newRequest(this, frame, receivedNanos, startNanos(receivedNanos));
        observer.onReceived(request);
        outstanding.add(request);
        starter.add(request);
        if (isClosing) {
            starter.startWaiting();
            cleanUpTimer.schedule();
        } else {
            outstanding.pauseIfAtLimit();
        }
    }

    /// Returns the start time of a request. The first frame of a socket read starts when it was
    /// received, so the clock is read only for a frame that has waited for earlier frames or for
    /// the [ReadGate].
    private long startNanos(long receivedNanos) {
        boolean isFirstOfRead = flushes.isReading() && receivedNanos != lastReceivedNanos;
        lastReceivedNanos = receivedNanos;
        return isFirstOfRead ? receivedNanos : nanoTime();
    }

    /// Whether the next request may start. While the connection is closing, throttling and unsent
    /// responses no longer delay requests: they must still be processed, because a producer with
    /// acks=0 considers its records written even if it has disconnected.
    boolean mayStart() {
        return !gate.isHeld(ReadGate.Hold.AUTHENTICATION)
                && (isClosing
                        || !(gate.isHeld(ReadGate.Hold.THROTTLED)
                                || gate.isHeld(ReadGate.Hold.UNSENT)));
    }

    void start(PendingResponse request) {
        if (hasUnsentResponses) {
            startedAhead++;
            onBackPressure();
        }
        ByteBuf frame = request.start();
        if (authentication == null || !authentication.intercept(frame, request)) {
            dispatching = request;
            dispatcher.dispatch(connection, frame, request.receivedNanos(), request);
            dispatching = null;
            if (request.outcome() == null && !request.holdsFrame()) {
                request.outlivesHandler(nanoTime());
            }
        } else if (request.outcome() == null) {
            gate.hold(ReadGate.Hold.AUTHENTICATION);
        }
    }

    /// Pauses reading while the current request waits for disk I/O.
    void awaitDisk() {
        if (!isClosing) {
            gate.hold(ReadGate.Hold.DISK);
        }
    }

    /// Pauses reading until the current request has heap, and then starts it again.
    void awaitHeap(PendingResponse request, long bytes) {
        heapWait.begin(request, bytes);
    }

    private void restart() {
        starter.restart();
        resume();
    }

    /// Neither reads nor starts requests for the given time.
    void throttle(int timeMs) {
        if (!isClosing) {
            gate.hold(ReadGate.Hold.THROTTLED);
            throttleTimer.extend(timeMs);
        }
    }

    private void onThrottleEnd() {
        resumeAndStart(ReadGate.Hold.THROTTLED);
    }

    private void resumeAndStart(ReadGate.Hold hold) {
        if (gate.isHeld(hold)) {
            gate.lift(hold);
            startWaitingLater();
        }
    }

    /// Uses a task of its own, because the caller may be the handler of another connection.
    private void startWaitingLater() {
        if (starter.hasWaiting()) {
            connection.loop().tryExecute(startWaiting);
        }
    }

    /// Called when a request releases its frame before it has a response. If this happens while the
    /// request is being started, its handler has copied the data, so the request remains charged
    /// for the memory of the copy.
    void onFrameReleased(PendingResponse request) {
        released(request);
        if (!starter.isStarting()) {
            request.outlivesHandler(nanoTime());
            outstanding.uncharge(request);
            resume();
        }
    }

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
        outstanding.resumeIfBelowLimits();
        flushes.settle(!starter.isIdle());
    }

    // --- Sending responses -----------------------------------------------------------------------

    /// Whether a response to the request would be encoded without any wait. May be called on any
    /// thread.
    boolean deliversAtOnce(PendingResponse request) {
        return connection.loop().isOwner() && request.equals(outstanding.first());
    }

    /// Called when a request has completed.
    void onOutcome(PendingResponse completed) {
        outstanding.uncharge(completed);
        if (isClosing) {
            discardResponse(completed);
        }
        boolean wasCurrent = released(completed);
        if (wasCurrent && !isClosing && completed.outcome() instanceof Outcome.Closed) {
            // The connection stays open for the earlier responses, but no later request may start.
            gate.hold(ReadGate.Hold.STOPPED);
            starter.dropWaiting();
        }
        if (starter.isStarting()) {
            deliverReady();
        } else if (wasCurrent) {
            flushes.suspend(true);
            deliverReady();
            flushes.suspend(false);
            resume();
        } else {
            deliverReady();
            startWaitingLater();
        }
    }

    /// Sends the responses that are ready, up to the first request that has not completed.
    private void deliverReady() {
        R first = outstanding.first();
        if (first != null && first.outcome() != null) {
            // If the handler has just produced the first response in the queue synchronously, that
            // response has not waited, so its timestamp can be reused instead of reading the clock.
            long nowNanos = first.equals(dispatching) ? first.respondedNanos() : nanoTime();
            while (first != null && first.outcome() != null) {
                outstanding.removeFirst();
                starter.delivered(first);
                deliver(first, nowNanos);
                first = outstanding.first();
            }
        }
        if (first == null || !first.hasStarted()) {
            resumeAndStart(ReadGate.Hold.AUTHENTICATION);
        }
        outstanding.resumeIfBelowLimits();
    }

    private void deliver(R request, long nowNanos) {
        switch (request.takeOutcome(nowNanos)) {
            case Outcome.Responded(OutgoingResponse response) -> writer.send(request, response);
            case Outcome.NoResponse _ -> observer.onNoResponse(request);
            case Outcome.Closed(CloseReason reason, String detail) -> {
                observer.onNoResponse(request);
                if (!isClosing) {
                    stop(reason, detail);
                    writer.finish();
                }
            }
        }
    }

    /// Releases the files and the heap of a response that cannot be sent anymore. It must not wait
    /// for the requests before it, which may take days, or never end because the node shuts down.
    private void discardResponse(PendingResponse request) {
        if (request.outcome() instanceof Outcome.Responded(var response)) {
            request.takeOutcome(nanoTime());
            writer.discard(response);
        }
    }

    /// Called when [Transport#isWritable] has changed.
    public void onWritabilityChanged() {
        if (transport.isWritable()) {
            writer.pump();
        } else {
            onBackPressure();
        }
    }

    void onBackPressure() {
        hasUnsentResponses = true;
        if (startedAhead >= connection.readAheadRequests()) {
            gate.hold(ReadGate.Hold.UNSENT);
        }
    }

    void onAllWritten() {
        hasUnsentResponses = false;
        startedAhead = 0;
        resumeAndStart(ReadGate.Hold.UNSENT);
    }

    // --- Closing ---------------------------------------------------------------------------------

    /// Stops reading, and closes the connection after the responses to all requests so far.
    public void closeAfterResponses(CloseReason reason, String detail) {
        long nowNanos = nanoTime();
        R last = observer.newRequest(this, Unpooled.EMPTY_BUFFER, nowNanos, nowNanos);
        outstanding.add(last);
        gate.hold(ReadGate.Hold.STOPPED);
        last.close(reason, detail);
    }

    /// Closes the connection after a failed authentication. No further request starts.
    void rejectClient(String detail) {
        closeAfterResponses(CloseReason.AUTHENTICATION, detail);
        starter.dropWaiting();
    }

    /// Closes the connection immediately, discarding unsent responses.
    public void close(CloseReason reason, String detail) {
        if (transport.isOpen()) {
            stop(reason, detail);
            transport.close();
        }
    }

    private void stop(CloseReason reason, String detail) {
        if (isClosing) {
            return;
        }
        isClosing = true;
        gate.hold(ReadGate.Hold.STOPPED);
        observer.onClosing(reason, detail);
        outstanding.forEach(this::discardResponse);
        // Queued requests are kept if the connection was lost. A client that closes its socket with
        // unread responses causes a connection reset, but its requests must still be processed; see
        // mayStart().
        if (reason != CloseReason.LOST) {
            starter.dropWaiting();
        }
    }

    /// Called when either side has closed the connection. The adapter then passes the frames that
    /// it still has, while the gate is open.
    public void onClosed() {
        isClosing = true;
        throttleTimer.cancel();
        writer.onClosed();
        outstanding.forEach(this::discardResponse);
        connection.closed();
        gate.lift(ReadGate.Hold.OUTSTANDING);
        gate.lift(ReadGate.Hold.THROTTLED);
        gate.lift(ReadGate.Hold.DISK);
        heapWait.onClosed();
        starter.startWaiting();
        cleanUpTimer.schedule();
    }
}
