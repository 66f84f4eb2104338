package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.measure.Tally;
import dev.odradek.broker.dispatch.Answer;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.net.frame.FrameBudget;
import dev.odradek.broker.net.frame.FrameSink;
import dev.odradek.broker.net.frame.ReadGate;
import dev.odradek.broker.net.response.AnswerStream;
import dev.odradek.broker.net.response.ResponseBudget;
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

/// The requests of one connection: starts them in order, holds answers back until those before them
/// have left, and stops reading while too much waits to be answered or to be sent.
@OwnedBy("the connection's event loop")
final class RequestFlow extends ChannelInboundHandlerAdapter implements FrameSink {
    private static final Logger log = LoggerFactory.getLogger(RequestFlow.class);
    private static final BugLog bugs = new BugLog(log);

    /// Requests of one connection that may wait for their answers.
    static final int OUTSTANDING_MAX = 100;

    /// Bytes of requests of one connection that may wait for their answers; one request always may.
    static final long OUTSTANDING_BYTES_MAX = 16L * 1024 * 1024;

    /// Requests up to this size are not charged to the budget.
    static final int FREE_BYTES = FrameBudget.FREE_BYTES;

    private final ConnectionState connection;
    private final RequestDispatcher dispatcher;
    private final EventLoop loop;
    private final FrameBudget.Share share;
    private final ReadGate gate;
    private final AnswerStream answers;
    private final CloseLog closeLog;
    private final RequestWatch watch;
    private final Tally<ConnectionTraffic> traffic;
    private final UnsentAnswers unsent;

    private final ArrayDeque<PendingReply> outstanding = new ArrayDeque<>();
    private final RequestStarter starter = new RequestStarter(this::mayStart, this::start);
    private long outstandingBytes;
    private boolean reading;
    private boolean isResuming;
    private long lastReceivedNanos;

    /// When the login began that is under way; 0 for none.
    private long loginNanos;

    private @Nullable PendingReply starting;
    private boolean needsFlush;
    private boolean flushScheduled;
    private boolean closing;
    private boolean hasFailedAuthentication;
    private @Nullable Authenticator authenticator;
    private @Nullable ScheduledFuture<?> throttled;
    private @Nullable ChannelHandlerContext context;

    /// What the flow is made of.
    ///
    /// @param takesFiles whether the channel can send out of a file
    record Parts(
            ConnectionState connection,
            RequestDispatcher dispatcher,
            EventLoop loop,
            ResponseBudget responses,
            FrameBudget.Share share,
            ReadGate gate,
            ByteBufAllocator allocator,
            boolean takesFiles,
            ColdReads coldReads,
            CloseLog closeLog,
            RequestWatch watch,
            Tally<ConnectionTraffic> traffic) {}

    RequestFlow(Parts parts) {
        this.connection = parts.connection();
        this.dispatcher = parts.dispatcher();
        this.loop = parts.loop();
        this.share = parts.share();
        this.gate = parts.gate();
        this.answers =
                new AnswerStream(
                        parts.allocator(),
                        parts.takesFiles(),
                        new SendWindow(parts.responses()),
                        parts.coldReads(),
                        this::onLoop,
                        this::nanoTime);
        this.closeLog = parts.closeLog();
        this.watch = parts.watch();
        this.traffic = parts.traffic();
        this.unsent = new UnsentAnswers(watch, answers);
    }

    /// Has the client log in before anything else.
    ///
    /// @param onAdmitted run whenever it has
    void authenticate(Authenticator.Factory authenticators, Runnable onAdmitted) {
        connection.awaitsLogin(true);
        authenticator =
                authenticators.begin(
                        connection,
                        new Authenticator.Gate() {
                            @Override
                            public void open() {
                                countLogin();
                                connection.awaitsLogin(false);
                                onAdmitted.run();
                            }

                            @Override
                            public void reportFailure(String detail) {
                                reportFailedAuthentication(detail);
                            }

                            @Override
                            public void refuse(String detail) {
                                onBroken(CloseReason.AUTHENTICATION, detail);
                                starter.dropWaiting();
                            }
                        });
    }

    private void countLogin() {
        if (connection.awaitsLogin()) {
            traffic.add(ConnectionTraffic.LOGINS, 1);
        } else {
            traffic.add(ConnectionTraffic.REPEATED_LOGINS, 1);
            traffic.peak(
                    ConnectionTraffic.REPEATED_LOGIN_MS,
                    TimeUnit.NANOSECONDS.toMillis(nanoTime() - loginNanos));
        }
        loginNanos = 0;
    }

    /// Logs and counts at most one failure per connection.
    private void reportFailedAuthentication(String detail) {
        if (hasFailedAuthentication) {
            return;
        }
        hasFailedAuthentication = true;
        if (connection.awaitsLogin()) {
            traffic.add(ConnectionTraffic.FAILED_LOGINS, 1);
            AuthenticationLog.failed(connection, detail);
        } else {
            traffic.add(ConnectionTraffic.FAILED_REPEATED_LOGINS, 1);
            AuthenticationLog.failedAgain(connection, detail);
        }
    }

    /// Whether the client waits for the node. It does not while the next response waits for the
    /// client to read.
    boolean isWaiting() {
        PendingReply first = outstanding.peek();
        return first != null && !first.awaitsTurn();
    }

    /// Whether every answer is in the channel.
    boolean isWritten() {
        return answers.isEmpty();
    }

    /// Bytes of the answer that is being sent which are not in the channel yet.
    long unwrittenBytes() {
        return answers.leftBytes();
    }

    /// Whether unsent responses hold memory that other connections lack.
    boolean holdsScarceMemory() {
        return answers.holdsScarceMemory();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void onFrame(ByteBuf frame, long receivedNanos) {
        var pending = new PendingReply(this, frame, receivedNanos, startNanos(receivedNanos));
        outstanding.add(pending);
        traffic.add(ConnectionTraffic.REQUESTS, 1);
        traffic.add(ConnectionTraffic.REQUEST_BYTES, Integer.BYTES + pending.frameBytes());
        charge(pending);
        starter.add(pending);
        if (!closing
                && (outstanding.size() >= OUTSTANDING_MAX
                        || outstandingBytes >= OUTSTANDING_BYTES_MAX)) {
            gate.hold(ReadGate.Hold.OUTSTANDING);
        }
    }

    private void start(PendingReply pending) {
        ByteBuf frame = pending.start();
        if (authenticator == null || !authenticator.takes(frame, pending)) {
            starting = pending;
            dispatcher.dispatch(connection, frame, pending.receivedNanos(), pending);
            starting = null;
            if (pending.outcome() == null && !pending.holdsFrame()) {
                pending.outlivesHandler(nanoTime());
            }
        } else {
            loginNanos = loginNanos == 0 ? pending.receivedNanos() : loginNanos;
            if (pending.outcome() == null) {
                gate.hold(ReadGate.Hold.LOGIN);
            }
        }
    }

    /// Requests of a client that has left still start: with acks=0 it believes them written.
    private boolean mayStart() {
        return !gate.isHeld(ReadGate.Hold.LOGIN)
                && (closing
                        || !(gate.isHeld(ReadGate.Hold.THROTTLED)
                                || gate.isHeld(ReadGate.Hold.UNSENT)));
    }

    private void liftAndStart(ReadGate.Hold hold) {
        if (gate.isHeld(hold)) {
            gate.lift(hold);
            if (!starter.isIdle()) {
                loop.execute(starter::startWaiting);
            }
        }
    }

    private void charge(PendingReply request) {
        request.charge();
        outstandingBytes += request.frameBytes();
        if (request.frameBytes() > FREE_BYTES) {
            share.takeAnyway(request.frameBytes());
        }
    }

    private void discharge(PendingReply request) {
        int bytes = request.discharge();
        outstandingBytes -= bytes;
        if (bytes > FREE_BYTES) {
            share.release(bytes);
        }
    }

    /// The current request waits for a disk.
    void awaitDisk() {
        if (!closing) {
            gate.hold(ReadGate.Hold.DISK);
        }
    }

    /// A request without a response yet has released its frame. One that does so as it starts has
    /// made copies, and stays charged for them.
    void onFrameReleased(PendingReply request) {
        released(request);
        if (!starter.isStarting()) {
            request.outlivesHandler(nanoTime());
            discharge(request);
            resume();
        }
    }

    /// @return whether the other requests were waiting for this one
    private boolean released(PendingReply request) {
        boolean wasCurrent = starter.released(request);
        if (wasCurrent) {
            gate.lift(ReadGate.Hold.DISK);
        }
        return wasCurrent;
    }

    /// The appends of a request have ended: starts those behind it, and sends what is ready unless
    /// more appends follow in this turn.
    private void resume() {
        starter.startWaiting();
        reviewOutstanding();
        ChannelHandlerContext here = context;
        if (here != null && needsFlush) {
            if (starter.isIdle() && !reading) {
                flush(here);
            } else {
                scheduleFlush(here);
            }
        }
    }

    /// The clock is asked only where the frame has waited for others, or for the gate.
    private long startNanos(long receivedNanos) {
        boolean isFirstOfRead = reading && receivedNanos != lastReceivedNanos;
        lastReceivedNanos = receivedNanos;
        return isFirstOfRead ? receivedNanos : nanoTime();
    }

    long nanoTime() {
        return watch.nanoTime();
    }

    @Override
    public void onBroken(CloseReason reason, String detail) {
        long nowNanos = nanoTime();
        var pending = new PendingReply(this, Unpooled.EMPTY_BUFFER, nowNanos, nowNanos);
        outstanding.add(pending);
        gate.hold(ReadGate.Hold.STOPPED);
        pending.close(reason, detail);
    }

    /// Runs `task` on the connection's loop: at once, or soon. When the loop has ended, runs it
    /// here: nobody else touches the connection any more.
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

    /// A slot has ended: sends all answers that nothing stands before any more.
    void onOutcome(PendingReply ended) {
        discharge(ended);
        if (released(ended) && !starter.isStarting()) {
            isResuming = true;
            deliverReady();
            isResuming = false;
            resume();
        } else {
            deliverReady();
        }
    }

    private void deliverReady() {
        PendingReply first = outstanding.peek();
        if (first != null && first.outcome() != null) {
            // A reply that its handler gave at once, and that is the next to leave, did not wait.
            boolean isFresh = first.equals(starting);
            long nowNanos = isFresh ? first.repliedNanos() : nanoTime();
            while (first != null && first.outcome() != null) {
                outstanding.remove();
                deliver(first, first.outcome(), nowNanos);
                first = outstanding.peek();
            }
        }
        if (first == null || !first.hasStarted()) {
            liftAndStart(ReadGate.Hold.LOGIN);
        }
        reviewOutstanding();
        beginNextResponse();
    }

    /// Lets a large response be built if it is the next one and the channel has room for it.
    void beginNextResponse() {
        PendingReply first = outstanding.peek();
        if (first != null
                && first.awaitsTurn()
                && (closing || !gate.isHeld(ReadGate.Hold.UNSENT))) {
            first.takeTurn();
        }
    }

    private void reviewOutstanding() {
        if (gate.isHeld(ReadGate.Hold.OUTSTANDING)
                && outstanding.size() <= OUTSTANDING_MAX / 2
                && outstandingBytes <= OUTSTANDING_BYTES_MAX / 2) {
            gate.lift(ReadGate.Hold.OUTSTANDING);
        }
    }

    /// Reads nothing for so long. Of several such times the one that ends last counts.
    void throttle(int timeMs) {
        ScheduledFuture<?> before = throttled;
        if (closing || (before != null && before.getDelay(TimeUnit.MILLISECONDS) >= timeMs)) {
            return;
        }
        endThrottling();
        gate.hold(ReadGate.Hold.THROTTLED);
        throttled =
                loop.schedule(
                        () -> liftAndStart(ReadGate.Hold.THROTTLED), timeMs, TimeUnit.MILLISECONDS);
    }

    private void endThrottling() {
        if (throttled != null) {
            throttled.cancel(false);
        }
    }

    /// Closes the connection at once; answers that wait are not sent.
    void close(CloseReason reason, String detail) {
        ChannelHandlerContext here = context;
        if (here == null || !here.channel().isOpen()) {
            return;
        }
        stop(reason, detail);
        var _ = here.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext here, Object message) {
        reading = true;
        here.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext here) {
        reading = false;
        watch.turned();
        flush(here);
        here.fireChannelReadComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext here) {
        if (here.channel().isWritable()) {
            pump(here);
        } else {
            gate.hold(ReadGate.Hold.UNSENT);
        }
        here.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext here) {
        closing = true;
        endThrottling();
        answers.close();
        unsent.close();
        connection.closed();
        gate.lift(ReadGate.Hold.OUTSTANDING);
        gate.lift(ReadGate.Hold.DISK);
        starter.startWaiting();
        beginNextResponse();
        here.fireChannelInactive();
    }

    /// Something was thrown on the way in, or a write failed: ends the connection.
    void failed(Throwable cause) {
        if (cause instanceof IOException) {
            log.debug("Connection {} failed: {}", connection, cause.toString());
            close(CloseReason.LOST, cause.toString());
        } else if (cause instanceof OutOfMemoryError) {
            close(CloseReason.MEMORY, "no memory for a request: " + cause.getMessage());
        } else {
            bugs.report("serving connection ", connection.toString(), cause);
            close(CloseReason.BUG, cause.toString());
        }
    }

    private void deliver(PendingReply request, PendingReply.Outcome outcome, long nowNanos) {
        request.written(nowNanos, 0);
        request.forgetResponse();
        switch (outcome) {
            case PendingReply.Outcome.Answered(Answer answer) -> send(request, answer);
            case PendingReply.Outcome.Nothing _ -> watch.ended(request, nowNanos);
            case PendingReply.Outcome.Closed(CloseReason reason, String detail) -> {
                watch.ended(request, nowNanos);
                closeAfterAnswers(reason, detail);
            }
        }
    }

    private void send(PendingReply request, Answer answer) {
        ChannelHandlerContext here = context;
        if (closing || here == null) {
            answers.discard(answer);
            watch.ended(request, request.writtenNanos());
            return;
        }
        try {
            answers.add(answer);
            unsent.add(request, answer);
            traffic.add(ConnectionTraffic.ANSWERS, 1);
            traffic.peak(ConnectionTraffic.ANSWER_BYTES, answer.sizeBytes());
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            // Left out, it would make every later answer look like the one to an earlier request.
            unwritable(e);
        }
        pump(here);
    }

    /// Writes what can be written of the answers that wait.
    private void pump(ChannelHandlerContext here) {
        try {
            answers.pump(here, this::onReady);
        } catch (IOException e) {
            unreadable(e);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            unwritable(e);
        }
        if (here.channel().isWritable() && answers.isEmpty()) {
            liftAndStart(ReadGate.Hold.UNSENT);
            beginNextResponse();
        } else {
            gate.hold(ReadGate.Hold.UNSENT);
        }
        scheduleFlush(here);
    }

    /// The wait for a disk or for the socket has ended.
    private void onReady(@Nullable IOException failure) {
        ChannelHandlerContext here = context;
        if (failure != null) {
            unreadable(failure);
        } else if (here != null) {
            pump(here);
        }
    }

    private void unreadable(IOException cause) {
        close(CloseReason.STORAGE, "records could not be read: " + cause.getMessage());
    }

    private void unwritable(Throwable cause) {
        if (cause instanceof OutOfMemoryError) {
            close(CloseReason.MEMORY, "no memory for an answer: " + cause.getMessage());
        } else {
            bugs.report("writing a response to ", connection.toString(), cause);
            close(CloseReason.BUG, "an answer could not be written");
        }
    }

    private void closeAfterAnswers(CloseReason reason, String detail) {
        ChannelHandlerContext here = context;
        if (closing || here == null) {
            return;
        }
        stop(reason, detail);
        answers.whenWritten(() ->
                here.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE));
        pump(here);
    }

    private void stop(CloseReason reason, String detail) {
        if (!closing) {
            closing = true;
            gate.hold(ReadGate.Hold.STOPPED);
            if (reason == CloseReason.SESSION_OVER) {
                traffic.add(ConnectionTraffic.EXPIRED, 1);
            } else if (reason == CloseReason.AUTHENTICATION
                    // As in Kafka; typically a TLS client on a SASL_PLAINTEXT listener.
                    || (reason == CloseReason.FRAME_SIZE && connection.awaitsLogin())) {
                reportFailedAuthentication(detail);
            }
            closeLog.closing(connection.id(), connection.listener(), reason, detail);
            // A client that closes with unread responses resets the connection; see mayStart().
            if (reason != CloseReason.LOST) {
                starter.dropWaiting();
            }
        }
    }

    /// One flush for all answers of a turn of the loop.
    private void scheduleFlush(ChannelHandlerContext here) {
        needsFlush = true;
        if (reading || isResuming || flushScheduled) {
            return;
        }
        flushScheduled = true;
        loop.execute(() -> {
            flushScheduled = false;
            flush(here);
        });
    }

    /// Not after a read that brought no answer: TLS works for a flush of nothing, too.
    private void flush(ChannelHandlerContext here) {
        if (needsFlush) {
            needsFlush = false;
            here.flush();
            unsent.flushed(here);
            answers.flushed(here, this::onReady);
        }
    }
}
