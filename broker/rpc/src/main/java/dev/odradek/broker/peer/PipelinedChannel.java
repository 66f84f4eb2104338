package dev.odradek.broker.peer;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.UnsupportedVersionException;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A channel that pipelines requests over one connection at a time.
///
/// ```
///  IDLE --request--> CONNECTING --open, versions negotiated--> READY
///   ^                     | (and authenticated, with SASL)       |
///   |                     |                                      |
///   |                   closed                                 closed
///   \--queue empty-- BACKING OFF --backoff over, requests queued--> CONNECTING
/// ```
///
/// A request that is in flight when its connection closes fails, and whether it took effect is
/// unknown. A request that is waiting for a connection keeps waiting until its own deadline, unless
/// the connection is refused, which fails it immediately.
@OwnedBy("the channel's event loop")
final class PipelinedChannel implements PeerChannel {
    private static final Logger log = LoggerFactory.getLogger(PipelinedChannel.class);
    private static final BugLog bugs = new BugLog(log);
    private static final long NANOS_PER_MS = 1_000_000;

    /// Kafka rejects reauthentication at shorter intervals.
    private static final long LOGIN_MS_MIN = 1_000;

    /// The fraction of the session lifetime after which a connection reauthenticates, as in Kafka's
    /// clients.
    private static final double SESSION_SHARE = 0.85;

    private final Peers peers;
    private final Clock clock;
    private final PeerAddress address;
    private final TaskQueue loop;
    private final VersionCap cap;
    private final @Nullable PeerLogin login;
    private final RequestWriter requests;
    private final PeerMeters meters;

    private final ArrayDeque<PendingRequest<?, ?>> waiting = new ArrayDeque<>();
    private final ArrayDeque<PendingRequest<?, ?>> underWay = new ArrayDeque<>();
    private final ReconnectSchedule reconnects = new ReconnectSchedule();
    private final RateLimitedLog unsupported = RateLimitedLog.forFailures(log);
    private @Nullable Link link;
    private @Nullable NodeApiVersions versions;
    private @Nullable ScheduledTask reconnect;
    private @Nullable ScheduledTask watch;
    private long watchNanos;
    private boolean isUnreachable;
    private boolean isRejected;
    private volatile boolean closed;

    /// @param login authenticates each connection; null if the other node does not require SASL
    /// @param clientId the client ID in the channel's requests
    /// @param meters count the channel's traffic; may be shared with other channels
    PipelinedChannel(
            Peers peers,
            Clock clock,
            PeerAddress address,
            TaskQueue loop,
            VersionCap cap,
            @Nullable PeerLogin login,
            String clientId,
            PeerMeters meters) {
        this.peers = peers;
        this.clock = clock;
        this.address = address;
        this.loop = loop;
        this.cap = cap;
        this.login = login;
        this.requests = new RequestWriter(clientId);
        this.meters = meters;
    }

    @Override
    public TaskQueue loop() {
        return loop;
    }

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, RequestForm<Q> request, int timeoutMs, Consumer<PeerOutcome<R>> onDone) {
        long deadline = clock.nanoTime() + timeoutMs * NANOS_PER_MS;
        var pending = new PendingRequest<>(api, request, timeoutMs, deadline, onDone);
        onLoop(() -> begin(pending));
    }

    @Override
    public void close() {
        onLoop(() -> {
            closed = true;
            end("the channel is closed");
            failAll(waiting, false, "the channel is closed");
        });
    }

    /// Closes the connection and fails all pending requests. May be called on any thread.
    void disconnect() {
        onLoop(() -> {
            end("the connection was closed by this node");
            failAll(waiting, false, "the connection was closed by this node");
        });
    }

    /// May be called on any thread.
    boolean isClosed() {
        return closed;
    }

    /// Runs `task` on the event loop, or immediately if called on the loop or if the loop has shut
    /// down.
    private void onLoop(Runnable task) {
        if (loop.isOwner()) {
            task.run();
            return;
        }
        if (!loop.tryExecute(task)) {
            task.run();
        }
    }

    /// Delivers an outcome in a separate task, so that the callback cannot reenter the operation in
    /// progress.
    private void later(Runnable outcome) {
        if (!loop.tryExecute(outcome)) {
            outcome.run();
        }
    }

    private void begin(PendingRequest<?, ?> pending) {
        if (closed) {
            later(() -> pending.fail(false, "the channel is closed"));
            return;
        }
        Link open = link;
        if (open != null && versions != null && open.isSessionEnding()) {
            open.logIn();
        }
        NodeApiVersions agreed = versions;
        if (agreed != null && open != null) {
            transmit(pending, open, agreed);
        } else {
            waiting.add(pending);
            connect();
        }
        watchUntil(pending.deadlineNanos());
    }

    private void transmit(PendingRequest<?, ?> pending, Link open, NodeApiVersions agreed) {
        short version = agreed.highest(pending.api(), cap.highest(pending.api()));
        if (version == NodeApiVersions.NONE) {
            failUnsupported(pending, "the node supports no usable version of this API");
            return;
        }
        ByteBuf frame;
        try {
            frame = pending.write(requests, version, agreed);
        } catch (UnsupportedVersionException e) {
            failUnsupported(pending, String.valueOf(e.getMessage()));
            return;
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report(
                    "writing a %s v%d request to %s".formatted(pending.api(), version, address),
                    bug);
            later(() -> pending.fail(false, "the request could not be written"));
            return;
        }
        underWay.add(pending);
        open.send(frame);
    }

    private void failUnsupported(PendingRequest<?, ?> pending, String reason) {
        unsupported.warn(
                "%s request to %s was not sent: %s".formatted(pending.api(), address, reason));
        later(pending::unsupported);
    }

    /// Connects now, or once the reconnect backoff has elapsed.
    private void connect() {
        if (link != null || reconnect != null) {
            return;
        }
        long delayMs = reconnects.remainingMs(clock.monotonicMs());
        if (delayMs == 0) {
            link = new Link();
            link.begin();
            return;
        }
        reconnect =
                loop.schedule(
                        delayMs,
                        () -> {
                            reconnect = null;
                            if (!waiting.isEmpty() && !closed) {
                                link = new Link();
                                link.begin();
                            }
                        });
    }

    /// Marks the connection as ready and sends the queued requests.
    private void onAgreed(Link open, NodeApiVersions agreed) {
        versions = agreed;
        isRejected = false;
        if (isUnreachable) {
            isUnreachable = false;
            log.info("Connection to node at {} was reestablished", address);
        }
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            transmit(next, open, agreed);
        }
    }

    /// Handles a connection that failed or was closed by the other node.
    private void onEnded(PeerEvents.Ending ending) {
        boolean refused = ending == PeerEvents.Ending.REFUSED;
        String reason =
                switch (ending) {
                    case REFUSED -> "connection refused by " + address;
                    case UNREACHABLE -> address + " is unreachable";
                    case RESET -> "the connection to " + address + " was closed";
                };
        end(reason);
        if (refused) {
            failAll(waiting, true, reason);
        }
        goOn(reason);
    }

    /// Closes the connection because the other node timed out or violated the protocol.
    private void breakOff(String reason) {
        end(reason);
        goOn(reason);
    }

    private void end(String reason) {
        if (link != null) {
            if (link.needsBackoff) {
                reconnects.onFailure(clock.monotonicMs());
            }
            link.close();
            link = null;
        }
        versions = null;
        failAll(underWay, false, reason);
    }

    private void goOn(String reason) {
        if (reconnects.isFailing() && !isUnreachable) {
            isUnreachable = true;
            log.info("Connection to node at {} could not be established: {}", address, reason);
        }
        if (!waiting.isEmpty()) {
            connect();
        }
    }

    private void failAll(ArrayDeque<PendingRequest<?, ?>> all, boolean refused, String reason) {
        List<PendingRequest<?, ?>> failed = List.copyOf(all);
        all.clear();
        for (PendingRequest<?, ?> pending : failed) {
            later(() -> pending.fail(refused, reason));
        }
    }

    /// Ensures that [#onTime] runs no later than `deadlineNanos`. A single timer checks all pending
    /// requests, so completed requests need no cancellation.
    private void watchUntil(long deadlineNanos) {
        if (watch != null) {
            if (watchNanos - deadlineNanos <= 0) {
                return;
            }
            watch.cancel();
        }
        long waitNanos = Math.max(0, deadlineNanos - clock.nanoTime());
        watchNanos = deadlineNanos;
        watch = loop.schedule((waitNanos + NANOS_PER_MS - 1) / NANOS_PER_MS, this::onTime);
    }

    private void onTime() {
        watch = null;
        long now = clock.nanoTime();
        if (link != null && versions == null && link.setupUntilNanos - now <= 0) {
            breakOff("connection setup with " + address + " timed out");
        }
        for (PendingRequest<?, ?> pending : underWay) {
            if (pending.deadlineNanos() - now <= 0) {
                if (link != null && versions != null) {
                    // The request may have spent most of its timeout waiting for this connection.
                    // Another backoff would do the same to the next request.
                    link.needsBackoff = false;
                }
                breakOff(
                        "%s request to %s timed out after %d ms".formatted(pending.api(), address, pending.timeoutMs()));
                break;
            }
        }
        waiting.removeIf(pending -> {
            boolean late = pending.deadlineNanos() - now <= 0;
            if (late) {
                later(() -> pending.fail(false, "timed out waiting for a connection to " + address));
            }
            return late;
        });
        underWay.forEach(pending -> watchUntil(pending.deadlineNanos()));
        waiting.forEach(pending -> watchUntil(pending.deadlineNanos()));
        if (link != null && versions == null) {
            watchUntil(link.setupUntilNanos);
        }
    }

    /// One connection, from the connect attempt until it closes.
    private final class Link implements PeerEvents, LoginSequence.Line {
        private final VersionNegotiation negotiation = new VersionNegotiation(requests);
        private long setupUntilNanos = clock.nanoTime() + reconnects.setupMs() * NANOS_PER_MS;
        private @Nullable PeerConnection connection;
        private @Nullable NodeApiVersions agreed;
        private boolean hasSessionEnd;
        private long loginAgainNanos;
        private boolean needsBackoff = true;
        private boolean isOpen;

        void begin() {
            connection = peers.connect(address, loop, this);
            send(negotiation.question());
            watchUntil(setupUntilNanos);
        }

        void send(ByteBuf frame) {
            if (connection != null) {
                long nowNanos = clock.nanoTime();
                meters.requests().mark(1, nowNanos);
                meters.requestBytes().mark(frame.readableBytes(), nowNanos);
                connection.send(frame);
            }
        }

        void close() {
            if (isOpen) {
                isOpen = false;
                meters.closed().mark(1);
            }
            if (connection != null) {
                connection.close();
            }
        }

        @Override
        public void onOpen() {
            // The ApiVersions request has already been queued.
            isOpen = true;
            meters.opened().mark(1);
        }

        @Override
        public void onFrame(ByteBuf frame) {
            if (!equals(link)) {
                return;
            }
            long nowNanos = clock.nanoTime();
            meters.answers().mark(1, nowNanos);
            meters.answerBytes().mark(frame.readableBytes(), nowNanos);
            if (agreed == null) {
                onVersions(frame);
                return;
            }
            PendingRequest<?, ?> first = underWay.poll();
            if (first == null) {
                breakOff(address + " sent a response with no request in flight");
                return;
            }
            Runnable answer;
            try {
                answer = first.read(frame);
            } catch (MalformedMessageException e) {
                underWay.addFirst(first);
                breakOff("%s sent a malformed %s response: %s".formatted(address, first.api(), e.getMessage()));
                return;
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                underWay.addFirst(first);
                breakOff("failed to parse the %s response from %s".formatted(first.api(), address));
                throw bug;
            }
            if (versions != null) {
                needsBackoff = false;
                reconnects.onSuccess();
            }
            answer.run();
        }

        @Override
        public void onClosed(Ending ending) {
            if (equals(link)) {
                onEnded(ending);
            }
        }

        private void onVersions(ByteBuf frame) {
            NodeApiVersions theirs;
            try {
                theirs = negotiation.onAnswer(frame);
            } catch (MalformedMessageException e) {
                breakOff("%s sent an invalid ApiVersions response: %s".formatted(address, e.getMessage()));
                return;
            }
            agreed = theirs;
            if (theirs == null) {
                send(negotiation.question());
            } else if (login == null) {
                onAgreed(this, theirs);
            } else {
                logIn();
            }
        }

        /// Whether to reauthenticate before the next request. The other node closes connections
        /// whose session has expired.
        boolean isSessionEnding() {
            return hasSessionEnd && loginAgainNanos - clock.nanoTime() <= 0;
        }

        /// Starts authentication, and queues all other requests until it completes.
        void logIn() {
            if (login != null) {
                versions = null;
                setupUntilNanos = lastAnswerNanos() + reconnects.setupMs() * NANOS_PER_MS;
                watchUntil(setupUntilNanos);
                new LoginSequence(login, address, this).begin();
            }
        }

        /// Returns the latest deadline of the in-flight requests, whose responses precede the
        /// authentication responses.
        private long lastAnswerNanos() {
            long last = clock.nanoTime();
            for (PendingRequest<?, ?> pending : underWay) {
                last = pending.deadlineNanos() - last > 0 ? pending.deadlineNanos() : last;
            }
            return last;
        }

        @Override
        public <Q extends Message, R extends Message> void ask(
                Api<Q, R> api, Q request, Consumer<R> onAnswer) {
            if (agreed == null) {
                return;
            }
            Consumer<PeerOutcome<R>> onDone =
                    outcome -> {
                        switch (outcome) {
                            case PeerOutcome.Answered<R> answered ->
                                    onAnswer.accept(answered.response());
                            case PeerOutcome.Unsupported<R> _ ->
                                    then(() -> onRefused("the node does not support " + api));
                            case PeerOutcome.Failed<R> _ -> {
                                // The connection was closed.
                            }
                        }
                    };
            int timeoutMs = (int) reconnects.setupMs();
            transmit(
                    new PendingRequest<>(api, _ -> request, timeoutMs, setupUntilNanos, onDone),
                    this,
                    agreed);
        }

        @Override
        public void then(Runnable task) {
            onLoop(() -> {
                if (equals(link)) {
                    task.run();
                }
            });
        }

        @Override
        public void onLogin(long sessionMs) {
            hasSessionEnd = sessionMs > 0;
            loginAgainNanos =
                    clock.nanoTime()
                            + Math.max(LOGIN_MS_MIN, (long) (sessionMs * SESSION_SHARE))
                                    * NANOS_PER_MS;
            if (agreed != null) {
                onAgreed(this, agreed);
            }
        }

        @Override
        public void onRefused(String reason) {
            String refusal = "Authentication to %s failed: %s".formatted(address, reason);
            if (!isRejected) {
                isRejected = true;
                isUnreachable = true;
                log.warn("{}. Retrying with backoff", refusal);
            }
            breakOff(refusal);
        }
    }
}
