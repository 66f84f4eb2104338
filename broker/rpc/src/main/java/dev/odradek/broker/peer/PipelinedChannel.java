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

/// A channel over one connection at a time.
///
/// ```
///  IDLE --request--> CONNECTING --open, versions agreed--> READY
///   ^                     | (and logged in, where a login is set)
///   |                     |                                  |
///   |                   ended                              ended
///   \--nobody waits-- BACKING OFF --time is up, somebody waits--> CONNECTING
/// ```
///
/// A request that is under way when its connection ends has failed: nobody knows whether it was
/// carried out. One that waits for a connection goes on waiting until its own time is up, unless
/// the address refuses, which is told at once.
@OwnedBy("the channel's loop")
final class PipelinedChannel implements PeerChannel {
    private static final Logger log = LoggerFactory.getLogger(PipelinedChannel.class);
    private static final BugLog bugs = new BugLog(log);
    private static final long NANOS_PER_MS = 1_000_000;

    /// Kafka refuses logins that follow each other faster.
    private static final long LOGIN_MS_MIN = 1_000;

    /// After this share of its session a connection logs in again, as Kafka's clients do.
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

    /// @param login how each connection begins; null where the other side does not ask
    /// @param clientId what the channel calls itself in its requests
    /// @param meters count what goes through the channel, and maybe others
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

    /// Fails all that was asked so far; any thread.
    void disconnect() {
        onLoop(() -> {
            end("the connection is given up");
            failAll(waiting, false, "the connection is given up");
        });
    }

    /// Any thread.
    boolean isClosed() {
        return closed;
    }

    /// Runs `task` on the loop; at once when this is the loop, or when there is none any more.
    private void onLoop(Runnable task) {
        if (loop.isOwner()) {
            task.run();
            return;
        }
        if (!loop.tryExecute(task)) {
            task.run();
        }
    }

    /// Tells an outcome that is known while something else is being done: as a task of its own.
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
            failUnsupported(pending, "that node supports no usable version of it");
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

    /// Connects now, or when it is time to.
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

    /// The connection is there, and so are its versions.
    private void onAgreed(Link open, NodeApiVersions agreed) {
        versions = agreed;
        isRejected = false;
        if (isUnreachable) {
            isUnreachable = false;
            log.info("Node at {} is reached again", address);
        }
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            transmit(next, open, agreed);
        }
    }

    /// The connection ended by itself.
    private void onEnded(PeerEvents.Ending ending) {
        boolean refused = ending == PeerEvents.Ending.REFUSED;
        String reason =
                switch (ending) {
                    case REFUSED -> "nobody listens at " + address;
                    case UNREACHABLE -> address + " cannot be reached";
                    case RESET -> "the connection to " + address + " ended";
                };
        end(reason);
        if (refused) {
            failAll(waiting, true, reason);
        }
        goOn(reason);
    }

    /// Ends the connection, since the other side does not do its part.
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
            log.info("No way to ask another node: {}", reason);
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

    /// Sees to it that [#onTime] runs at `deadlineNanos` at the latest. What was answered before
    /// costs nothing: there is one timer, which looks at all that is left.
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
            breakOff(address + " did not answer in time");
        }
        for (PendingRequest<?, ?> pending : underWay) {
            if (pending.deadlineNanos() - now <= 0) {
                if (link != null && versions != null) {
                    // The request may have spent most of its time waiting for this connection.
                    // Another back-off would do the same to the next request.
                    link.needsBackoff = false;
                }
                breakOff(
                        "%s did not answer %s within %d ms"
                                .formatted(address, pending.api(), pending.timeoutMs()));
                break;
            }
        }
        waiting.removeIf(pending -> {
            boolean late = pending.deadlineNanos() - now <= 0;
            if (late) {
                later(() -> pending.fail(false, "no connection to " + address + " in time"));
            }
            return late;
        });
        underWay.forEach(pending -> watchUntil(pending.deadlineNanos()));
        waiting.forEach(pending -> watchUntil(pending.deadlineNanos()));
        if (link != null && versions == null) {
            watchUntil(link.setupUntilNanos);
        }
    }

    /// One connection, from the first try to its end.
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
            // The question about versions is on its way already.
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
                breakOff(address + " sent an answer to nothing");
                return;
            }
            Runnable answer;
            try {
                answer = first.read(frame);
            } catch (MalformedMessageException e) {
                underWay.addFirst(first);
                breakOff("%s answered %s with %s".formatted(address, first.api(), e.getMessage()));
                return;
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                underWay.addFirst(first);
                breakOff("the answer of %s to %s was not read".formatted(address, first.api()));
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
                breakOff("%s answered ApiVersions with %s".formatted(address, e.getMessage()));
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

        /// Whether the next request should be a login: the other side ends connections whose
        /// session is over.
        boolean isSessionEnding() {
            return hasSessionEnd && loginAgainNanos - clock.nanoTime() <= 0;
        }

        /// Lets all other requests wait for a login.
        void logIn() {
            if (login != null) {
                versions = null;
                setupUntilNanos = lastAnswerNanos() + reconnects.setupMs() * NANOS_PER_MS;
                watchUntil(setupUntilNanos);
                new LoginSequence(login, address, this).begin();
            }
        }

        /// When all that is under way must have been answered: the login's answer comes behind it.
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
                                    then(() -> onRefused("it does not know " + api));
                            case PeerOutcome.Failed<R> _ -> {
                                // The connection has ended.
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
            String refusal = "%s refuses the login of this node: %s".formatted(address, reason);
            if (!isRejected) {
                isRejected = true;
                isUnreachable = true;
                log.warn("No way to ask another node: {}", refusal);
            }
            breakOff(refusal);
        }
    }
}
