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
import java.util.concurrent.TimeUnit;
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
    private static final long REAUTHENTICATION_MS_MIN = 1_000;

    /// The silence after which the negotiated versions may be those of an earlier process.
    private static final long SILENCE_MS = 1_000;

    /// The fraction of the session lifetime after which a connection reauthenticates, as in Kafka's
    /// clients.
    private static final double REAUTHENTICATION_FRACTION = 0.85;

    private final Peers peers;
    private final Clock clock;
    private final PeerAddress address;
    private final TaskQueue loop;
    private final VersionCap cap;
    private final @Nullable PeerAuthenticator authenticator;
    private final RequestWriter requests;
    private final PeerMeters meters;

    private final ArrayDeque<PendingRequest<?, ?>> waiting = new ArrayDeque<>();
    private final ArrayDeque<PendingRequest<?, ?>> inFlight = new ArrayDeque<>();
    private final ReconnectSchedule reconnects = new ReconnectSchedule();
    private final RateLimitedLog unsupported = RateLimitedLog.forFailures(log);
    private final RateLimitedLog skipped = RateLimitedLog.once(log);
    private @Nullable Link link;
    private @Nullable NodeApiVersions versions;
    private @Nullable ScheduledTask reconnect;
    private @Nullable ScheduledTask timeoutTask;
    private long timeoutTaskNanos;
    private boolean isUnreachable;
    private boolean authenticationFailed;
    private volatile boolean closed;

    /// @param authenticator authenticates each connection; null if the other node does not require
    ///   SASL
    /// @param clientId the client ID in the channel's requests
    /// @param meters count the channel's traffic; may be shared with other channels
    PipelinedChannel(
            Peers peers,
            Clock clock,
            PeerAddress address,
            TaskQueue loop,
            VersionCap cap,
            @Nullable PeerAuthenticator authenticator,
            String clientId,
            PeerMeters meters) {
        this.peers = peers;
        this.clock = clock;
        this.address = address;
        this.loop = loop;
        this.cap = cap;
        this.authenticator = authenticator;
        this.requests = new RequestWriter(clientId);
        this.meters = meters;
    }

    @Override
    public TaskQueue loop() {
        return loop;
    }

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api,
            RequestBuilder<Q> request,
            int timeoutMs,
            Consumer<PeerOutcome<R>> onDone) {
        long deadline = clock.nanoTime() + timeoutMs * NANOS_PER_MS;
        var pending = new PendingRequest<>(api, request, timeoutMs, deadline, onDone);
        onLoop(() -> begin(pending));
    }

    @Override
    public long untilReauthenticationMs() {
        return link == null || !link.sessionExpires || link.needsReauthentication()
                ? Long.MAX_VALUE
                : Math.ceilDiv(link.reauthenticateAtNanos - clock.nanoTime(), NANOS_PER_MS);
    }

    @Override
    public void close() {
        onLoop(() -> {
            closed = true;
            closeConnection("the channel is closed");
            failAll(waiting, false, "the channel is closed");
        });
    }

    /// Closes the connection and fails all pending requests. May be called on any thread.
    void disconnect() {
        onLoop(() -> {
            closeConnection("the connection was closed by this node");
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
    private void deliverLater(Runnable outcome) {
        if (!loop.tryExecute(outcome)) {
            outcome.run();
        }
    }

    private void begin(PendingRequest<?, ?> pending) {
        if (closed) {
            deliverLater(() -> pending.fail(false, "the channel is closed"));
            return;
        }
        Link open = link;
        if (open != null && versions != null && open.needsReauthentication()) {
            open.authenticate();
        }
        NodeApiVersions negotiated = versions;
        if (negotiated != null && open != null) {
            transmit(pending, open, negotiated);
        } else {
            waiting.add(pending);
            connect();
        }
        scheduleTimeoutCheck(pending.deadlineNanos());
    }

    private void transmit(PendingRequest<?, ?> pending, Link open, NodeApiVersions negotiated) {
        ByteBuf frame;
        try {
            short version = negotiated.highest(pending.api(), cap.highest(pending.api()));
            frame = pending.write(requests, version, negotiated);
        } catch (UnsupportedVersionException e) {
            if (!pending.isOptional() && inFlight.isEmpty() && open.mayBeHalfOpen()) {
                negotiateAgain(pending, open);
            } else {
                failUnsupported(pending, String.valueOf(e.getMessage()));
            }
            return;
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("writing a %s request to %s".formatted(pending.api(), address), bug);
            deliverLater(() -> pending.fail(false, "the request could not be written"));
            return;
        }
        inFlight.add(pending);
        open.send(frame);
    }

    /// The other node may have been upgraded without closing the connection, as after a power
    /// failure. A request that is never sent would not reveal that.
    private void negotiateAgain(PendingRequest<?, ?> pending, Link open) {
        open.needsBackoff = false;
        closeConnection("the versions are negotiated again");
        waiting.add(pending);
        connect();
    }

    private void failUnsupported(PendingRequest<?, ?> pending, String reason) {
        if (pending.isOptional()) {
            skipped.info(
                    pending.api().key(),
                    () ->
                            "Skipping an optional %s request to %s, which runs an older release: %s"
                                    .formatted(pending.api(), address, reason));
        } else {
            unsupported.warn(
                    "%s request to %s was not sent: %s".formatted(pending.api(), address, reason));
        }
        meters.unsupported().add(pending.api().key());
        deliverLater(pending::unsupported);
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
    private void onReady(Link open, NodeApiVersions negotiated) {
        versions = negotiated;
        authenticationFailed = false;
        if (isUnreachable) {
            isUnreachable = false;
            log.info("Connection to node at {} was reestablished", address);
        }
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            transmit(next, open, negotiated);
        }
    }

    /// Handles a connection that failed or was closed by the other node.
    private void onDisconnected(PeerEvents.DisconnectCause ending) {
        boolean refused = ending == PeerEvents.DisconnectCause.REFUSED;
        String reason =
                switch (ending) {
                    case REFUSED -> "connection refused by " + address;
                    case UNREACHABLE -> address + " is unreachable";
                    case RESET -> "the connection to " + address + " was closed";
                };
        closeConnection(reason);
        if (refused) {
            failAll(waiting, true, reason);
        }
        reconnectIfNeeded(reason);
    }

    /// Closes the connection because the other node timed out or violated the protocol.
    private void abort(String reason) {
        closeConnection(reason);
        reconnectIfNeeded(reason);
    }

    private void closeConnection(String reason) {
        if (link != null) {
            if (link.needsBackoff) {
                reconnects.onFailure(clock.monotonicMs());
            }
            link.close();
            link = null;
        }
        versions = null;
        failAll(inFlight, false, reason);
    }

    private void reconnectIfNeeded(String reason) {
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
            deliverLater(() -> pending.fail(refused, reason));
        }
    }

    private void failUnauthenticated(String reason) {
        var failed = waiting.stream().filter(each -> !each.retriesAuthentication()).toList();
        waiting.removeAll(failed);
        failed.forEach(pending -> deliverLater(() -> pending.failUnauthenticated(reason)));
    }

    /// Ensures that [#checkTimeouts] runs no later than `deadlineNanos`. A single timer checks all
    /// pending requests, so completed requests need no cancellation.
    private void scheduleTimeoutCheck(long deadlineNanos) {
        if (timeoutTask != null) {
            if (timeoutTaskNanos - deadlineNanos <= 0) {
                return;
            }
            timeoutTask.cancel();
        }
        long waitNanos = Math.max(0, deadlineNanos - clock.nanoTime());
        timeoutTaskNanos = deadlineNanos;
        timeoutTask =
                loop.schedule((waitNanos + NANOS_PER_MS - 1) / NANOS_PER_MS, this::checkTimeouts);
    }

    private void checkTimeouts() {
        timeoutTask = null;
        long now = clock.nanoTime();
        if (link != null && versions == null && link.setupDeadlineNanos - now <= 0) {
            abort("connection setup with " + address + " timed out");
        }
        for (PendingRequest<?, ?> pending : inFlight) {
            if (pending.deadlineNanos() - now <= 0) {
                if (link != null && versions != null) {
                    // The request may have spent most of its timeout waiting for this connection.
                    // Skip the backoff, which would use up the next request's timeout in the same
                    // way.
                    link.needsBackoff = false;
                }
                abort(
                        "%s request to %s timed out after %d ms"
                                .formatted(pending.api(), address, pending.timeoutMs()));
                break;
            }
        }
        waiting.removeIf(pending -> {
            boolean late = pending.deadlineNanos() - now <= 0;
            if (late) {
                deliverLater(() ->
                        pending.fail(false, "timed out waiting for a connection to " + address));
            }
            return late;
        });
        inFlight.forEach(pending -> scheduleTimeoutCheck(pending.deadlineNanos()));
        waiting.forEach(pending -> scheduleTimeoutCheck(pending.deadlineNanos()));
        if (link != null && versions == null) {
            scheduleTimeoutCheck(link.setupDeadlineNanos);
        }
    }

    /// One connection, from the connect attempt until it closes.
    private final class Link implements PeerEvents, SaslClientSequence.Transport {
        private final VersionNegotiation negotiation = new VersionNegotiation(requests);
        private long setupDeadlineNanos = clock.nanoTime() + reconnects.setupMs() * NANOS_PER_MS;
        private @Nullable PeerConnection connection;
        private @Nullable NodeApiVersions negotiated;
        private boolean sessionExpires;
        private long reauthenticateAtNanos;
        private long lastFrameNanos;
        private boolean needsBackoff = true;
        private boolean isOpen;

        void begin() {
            connection = peers.connect(address, loop, this);
            send(negotiation.request());
            scheduleTimeoutCheck(setupDeadlineNanos);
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
            lastFrameNanos = nowNanos;
            meters.responses().mark(1, nowNanos);
            meters.responseBytes().mark(frame.readableBytes(), nowNanos);
            if (negotiated == null) {
                onVersions(frame);
                return;
            }
            PendingRequest<?, ?> first = inFlight.poll();
            if (first == null) {
                abort(address + " sent a response with no request in flight");
                return;
            }
            Runnable delivery;
            try {
                delivery = first.read(frame);
            } catch (MalformedMessageException e) {
                inFlight.addFirst(first);
                abort(
                        "%s sent a malformed %s response: %s"
                                .formatted(address, first.api(), e.getMessage()));
                return;
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                inFlight.addFirst(first);
                abort("failed to parse the %s response from %s".formatted(first.api(), address));
                throw bug;
            }
            if (versions != null) {
                needsBackoff = false;
                reconnects.onSuccess();
            }
            delivery.run();
        }

        @Override
        public void onHandshakeFailed(String reason) {
            runIfOpen(() -> failUnauthenticated(reason));
        }

        @Override
        public void onClosed(DisconnectCause ending) {
            if (equals(link)) {
                onDisconnected(ending);
            }
        }

        private void onVersions(ByteBuf frame) {
            NodeApiVersions peerVersions;
            try {
                peerVersions = negotiation.onResponse(frame);
            } catch (MalformedMessageException e) {
                abort(
                        "%s sent an invalid ApiVersions response: %s"
                                .formatted(address, e.getMessage()));
                return;
            }
            negotiated = peerVersions;
            if (peerVersions == null) {
                send(negotiation.request());
            } else if (authenticator == null) {
                onReady(this, peerVersions);
            } else {
                authenticate();
            }
        }

        boolean mayBeHalfOpen() {
            return clock.nanoTime() - lastFrameNanos >= SILENCE_MS * NANOS_PER_MS;
        }

        /// Whether to reauthenticate before the next request. The other node closes connections
        /// whose session has expired.
        boolean needsReauthentication() {
            return sessionExpires && reauthenticateAtNanos - clock.nanoTime() <= 0;
        }

        /// Starts authentication, and queues all other requests until it completes.
        void authenticate() {
            if (authenticator != null) {
                versions = null;
                setupDeadlineNanos =
                        lastInFlightDeadlineNanos() + reconnects.setupMs() * NANOS_PER_MS;
                scheduleTimeoutCheck(setupDeadlineNanos);
                new SaslClientSequence(authenticator, address, this).begin();
            }
        }

        /// Returns the latest deadline of the in-flight requests, whose responses precede the
        /// authentication responses.
        private long lastInFlightDeadlineNanos() {
            long last = clock.nanoTime();
            for (PendingRequest<?, ?> pending : inFlight) {
                last = pending.deadlineNanos() - last > 0 ? pending.deadlineNanos() : last;
            }
            return last;
        }

        @Override
        public <Q extends Message, R extends Message> void sendSasl(
                Api<Q, R> api, Q request, Consumer<R> onResult) {
            if (negotiated == null) {
                return;
            }
            Consumer<PeerOutcome<R>> onDone =
                    outcome -> {
                        switch (outcome) {
                            case PeerOutcome.Responded<R> responded ->
                                    onResult.accept(responded.response());
                            case PeerOutcome.Unsupported<R> _ ->
                                    runIfOpen(() ->
                                            onAuthenticationFailed(
                                                    "the node does not support " + api));
                            case PeerOutcome.Failed<R> _ -> {
                                // The connection was closed.
                            }
                        }
                    };
            int timeoutMs = (int) reconnects.setupMs();
            transmit(
                    new PendingRequest<>(api, _ -> request, timeoutMs, setupDeadlineNanos, onDone),
                    this,
                    negotiated);
        }

        @Override
        public void runIfOpen(Runnable task) {
            onLoop(() -> {
                if (equals(link)) {
                    task.run();
                }
            });
        }

        @Override
        public void onAuthenticated(long sessionMs) {
            sessionExpires = sessionMs > 0;
            reauthenticateAtNanos =
                    clock.nanoTime()
                            + TimeUnit.MILLISECONDS.toNanos(
                                    Math.max(
                                            REAUTHENTICATION_MS_MIN,
                                            (long) (sessionMs * REAUTHENTICATION_FRACTION)));
            if (negotiated != null) {
                onReady(this, negotiated);
            }
        }

        @Override
        public void onAuthenticationFailed(String reason) {
            String failure = "Authentication to %s failed: %s".formatted(address, reason);
            if (!authenticationFailed) {
                authenticationFailed = true;
                isUnreachable = true;
                log.warn("{}. Retrying with backoff", failure);
            }
            failUnauthenticated(failure);
            abort(failure);
        }
    }
}
