package dev.odradek.broker.net;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.frame.ChannelReadGate;
import dev.odradek.broker.net.listener.ConnectionAdmission;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.pipeline.ReadGate;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts the connections of one listener within the connection limits. If accepting fails,
/// typically because file descriptors are exhausted, the acceptor pauses for one second; existing
/// connections are not affected.
final class Acceptor extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(Acceptor.class);
    private static final long PAUSE_MS = 1000;

    private final ListenerBinding listener;
    private final ConnectionAdmission admission;
    private final ConnectionTable connections;
    private final CloseLog closeLog;
    private final RateLimitedLog failures;
    private final Runnable onClosed;
    private final ReadGate gate;
    private final Channel server;
    private final TaskQueue loop;
    private final Clock clock;
    private final NetworkMeters.ListenerMeters meters;
    private long blockedSinceNanos;
    private volatile boolean awaitsCapacity;
    private volatile boolean isAccepting;

    /// @param loop the event loop of `server`
    /// @param onClosed called on any thread when a connection of this listener has closed
    Acceptor(
            Channel server,
            TaskQueue loop,
            ListenerBinding listener,
            ConnectionAdmission admission,
            ConnectionTable connections,
            CloseLog closeLog,
            Clock clock,
            NetworkMeters.ListenerMeters meters,
            Runnable onClosed) {
        this.server = server;
        this.loop = loop;
        this.clock = clock;
        this.meters = meters;
        this.listener = listener;
        this.admission = admission;
        this.connections = connections;
        this.closeLog = closeLog;
        this.failures = ConnectionLogs.limited(log, clock);
        this.onClosed = onClosed;
        this.gate = new ChannelReadGate(server, clock, _ -> {});
    }

    ListenerBinding listener() {
        return listener;
    }

    Channel server() {
        return server;
    }

    /// Called about once a second on the event loop of [#server()].
    void tick() {
        meters.acceptorCounters().tick(clock.nanoTime());
    }

    /// Starts accepting connections. Until then, clients wait in the backlog. May be called on any
    /// thread.
    void accept() {
        // Set before the task runs, so that no connection is rejected after this call.
        isAccepting = true;
        loop.execute(this::open);
    }

    /// Closes the connections in the backlog, and all new ones until [#accept] is called. Has no
    /// effect after [#accept]. May be called on any thread.
    void rejectConnections() {
        loop.offer(this::open); // offer() drops the task if the event loop is shutting down.
    }

    /// Closes the listener's connections, and all new ones until [#accept] is called. May be called
    /// on any thread.
    void suspend() {
        isAccepting = false;
        // Closing on the event loop ensures that a connection being accepted right now is closed
        // too. offer() drops the task if the event loop is shutting down.
        loop.offer(() ->
                connections.closeAll(
                        listener, CloseReason.STORAGE, "the broker has fenced itself"));
    }

    private void open() {
        gate.lift(ReadGate.Hold.STOPPED);
    }

    /// Rechecks the connection limits if the acceptor is waiting for capacity. May be called on any
    /// thread.
    void onCapacityAvailable() {
        if (awaitsCapacity) {
            // offer() drops the task if the event loop is shutting down.
            loop.offer(this::checkLimits);
        }
    }

    private void checkLimits() {
        // Set before the check, so that capacity released during the check triggers another check.
        awaitsCapacity = true;
        long waitMs = admission.hasCapacity(listener) ? admission.waitMs(listener) : -1;
        boolean waited = gate.isHeld(ReadGate.Hold.LIMIT);
        if (waitMs == 0) {
            awaitsCapacity = false;
            if (waited) {
                long nowNanos = clock.nanoTime();
                meters.blocked().mark(nowNanos - blockedSinceNanos, nowNanos);
            }
            gate.lift(ReadGate.Hold.LIMIT);
        } else {
            if (!waited) {
                blockedSinceNanos = clock.nanoTime();
                meters.acceptorCounters().add(AcceptorCounter.THROTTLES, waitMs > 0 ? 1 : 0);
                meters.acceptorCounters().add(AcceptorCounter.THROTTLE_MS, Math.max(0, waitMs));
            }
            gate.hold(ReadGate.Hold.LIMIT);
            if (waitMs > 0) {
                loop.schedule(waitMs, this::checkLimits);
            }
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        gate.hold(ReadGate.Hold.STOPPED);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var child = (Channel) message;
        if (!(child.remoteAddress() instanceof InetSocketAddress remote)) {
            child.unsafe().closeForcibly(); // The client disconnected before it was accepted.
            return;
        }
        if (!isAccepting) {
            child.unsafe().closeForcibly();
            return;
        }
        InetAddress ip = remote.getAddress();
        meters.acceptorCounters().add(AcceptorCounter.ACCEPTED, 1);
        switch (admission.admit(listener, ip)) {
            case ADMITTED -> register(context, child, ip);
            case ADMITTED_WITH_EVICTION -> {
                connections.closeLongestIdle(listener.role());
                register(context, child, ip);
            }
            case IP_LIMIT_EXCEEDED -> {
                logRejection(remote, "its address has reached the maximum number of connections");
                child.unsafe().closeForcibly();
                admission.onClosed(listener, ip);
            }
            case IP_RATE_EXCEEDED -> {
                logRejection(remote, "its address has exceeded the connection creation rate");
                meters.acceptorCounters().add(AcceptorCounter.IP_THROTTLES, 1);
                meters.acceptorCounters().add(AcceptorCounter.IP_THROTTLE_MS, PAUSE_MS);
                loop.schedule(
                        PAUSE_MS,
                        () -> {
                            child.unsafe().closeForcibly();
                            onConnectionClosed(ip);
                        });
            }
        }
        checkLimits();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failures.warn(() ->
                "Error while accepting connections on listener "
                        + listener.name()
                        + ", retrying in "
                        + PAUSE_MS
                        + " ms ("
                        + cause.getMessage()
                        + "); if file descriptors are exhausted, raise the open file limit");
        gate.hold(ReadGate.Hold.FAILED);
        loop.schedule(PAUSE_MS, () -> gate.lift(ReadGate.Hold.FAILED));
    }

    private void register(ChannelHandlerContext context, Channel child, InetAddress ip) {
        child.closeFuture().addListener(_ -> onConnectionClosed(ip));
        context.fireChannelRead(child);
    }

    private void onConnectionClosed(InetAddress ip) {
        admission.onClosed(listener, ip);
        onClosed.run();
    }

    private void logRejection(InetSocketAddress remote, String reason) {
        closeLog.closing(
                remote.getAddress().getHostAddress() + ":" + remote.getPort(),
                listener.name(),
                CloseReason.CONNECTION_LIMIT,
                reason);
    }
}
