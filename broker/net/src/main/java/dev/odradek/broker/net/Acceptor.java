package dev.odradek.broker.net;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.frame.ReadGate;
import dev.odradek.broker.net.listener.ConnectionAdmission;
import dev.odradek.broker.net.listener.ListenerBinding;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts the connections of one listener within the connection limits. If accepting fails,
/// typically for lack of file descriptors, it pauses for one second; existing connections are not
/// affected.
final class Acceptor extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(Acceptor.class);
    private static final long REST_MS = 1000;

    private final ListenerBinding listener;
    private final ConnectionAdmission admission;
    private final ConnectionTable connections;
    private final CloseLog closeLog;
    private final RateLimitedLog failures;
    private final Runnable onEnded;
    private final ReadGate gate;
    private final Channel server;
    private final TaskQueue loop;
    private final Clock clock;
    private final NetworkMeters.OfListener meters;
    private long limitedNanos;
    private volatile boolean waitsForPlace;
    private volatile boolean serves;

    /// @param loop the event loop of `server`
    /// @param onEnded called on any thread when a connection of this listener has closed
    Acceptor(
            Channel server,
            TaskQueue loop,
            ListenerBinding listener,
            ConnectionAdmission admission,
            ConnectionTable connections,
            CloseLog closeLog,
            Clock clock,
            NetworkMeters.OfListener meters,
            Runnable onEnded) {
        this.server = server;
        this.loop = loop;
        this.clock = clock;
        this.meters = meters;
        this.listener = listener;
        this.admission = admission;
        this.connections = connections;
        this.closeLog = closeLog;
        this.failures = ConnectionLogs.limited(log, clock);
        this.onEnded = onEnded;
        this.gate = new ReadGate(server, clock, _ -> {});
    }

    ListenerBinding listener() {
        return listener;
    }

    Channel server() {
        return server;
    }

    /// Called about once a second on the event loop of [#server()].
    void tick() {
        meters.arrivals().tick(clock.nanoTime());
    }

    /// Starts accepting connections. Until then, clients wait in the backlog. May be called on any
    /// thread.
    void accept() {
        serves = true; // Set immediately, so that no later connection is rejected.
        loop.execute(this::open);
    }

    /// Closes the connections in the backlog, and all new ones until [#accept] is called. Has no
    /// effect after [#accept]. May be called on any thread.
    void turnAway() {
        loop.offer(this::open); // The task is dropped during shutdown.
    }

    /// Closes the listener's connections, and all new ones until [#accept] is called. May be called
    /// on any thread.
    void suspend() {
        serves = false;
        // The task runs after any accept in progress. It is dropped during shutdown.
        loop.offer(() -> connections.closeAll(listener, "the broker has fenced itself"));
    }

    private void open() {
        gate.lift(ReadGate.Hold.STOPPED);
    }

    /// Rechecks the connection limits if the acceptor is waiting for capacity. May be called on any
    /// thread.
    void onPlace() {
        if (waitsForPlace) {
            loop.offer(this::review); // The task is dropped during shutdown.
        }
    }

    private void review() {
        waitsForPlace = true; // Set before the check, so that no released capacity is missed.
        long waitMs = admission.hasPlace(listener) ? admission.waitMs(listener) : -1;
        boolean waited = gate.isHeld(ReadGate.Hold.LIMIT);
        if (waitMs == 0) {
            waitsForPlace = false;
            if (waited) {
                long nowNanos = clock.nanoTime();
                meters.blocked().mark(nowNanos - limitedNanos, nowNanos);
            }
            gate.lift(ReadGate.Hold.LIMIT);
        } else {
            if (!waited) {
                limitedNanos = clock.nanoTime();
                meters.arrivals().add(Arrivals.WAITS, waitMs > 0 ? 1 : 0);
                meters.arrivals().add(Arrivals.WAIT_MS, Math.max(0, waitMs));
            }
            gate.hold(ReadGate.Hold.LIMIT);
            if (waitMs > 0) {
                loop.schedule(waitMs, this::review);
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
        if (!serves) {
            child.unsafe().closeForcibly();
            return;
        }
        InetAddress ip = remote.getAddress();
        meters.arrivals().add(Arrivals.ACCEPTED, 1);
        switch (admission.admit(listener, ip)) {
            case ADMITTED -> take(context, child, ip);
            case ADMITTED_IN_PLACE_OF_ANOTHER -> {
                connections.closeLongestIdle(listener.role());
                take(context, child, ip);
            }
            case TOO_MANY_OF_IP -> {
                refuse(remote, "its address has reached the maximum number of connections");
                child.unsafe().closeForcibly();
                admission.ended(listener, ip);
            }
            case TOO_FAST_OF_IP -> {
                refuse(remote, "its address has exceeded the connection creation rate");
                meters.arrivals().add(Arrivals.WAITS_OF_IP, 1);
                meters.arrivals().add(Arrivals.WAIT_OF_IP_MS, REST_MS);
                loop.schedule(
                        REST_MS,
                        () -> {
                            child.unsafe().closeForcibly();
                            ended(ip);
                        });
            }
        }
        review();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failures.warn(() ->
                "Error while accepting connections on listener " + listener.name() + ", retrying in " + REST_MS + " ms (" + cause.getMessage() + "); if file descriptors are exhausted, raise the open file limit");
        gate.hold(ReadGate.Hold.FAILED);
        loop.schedule(REST_MS, () -> gate.lift(ReadGate.Hold.FAILED));
    }

    private void take(ChannelHandlerContext context, Channel child, InetAddress ip) {
        child.closeFuture().addListener(_ -> ended(ip));
        context.fireChannelRead(child);
    }

    private void ended(InetAddress ip) {
        admission.ended(listener, ip);
        onEnded.run();
    }

    private void refuse(InetSocketAddress remote, String why) {
        closeLog.closing(
                remote.getAddress().getHostAddress() + ":" + remote.getPort(),
                listener.name(),
                CloseReason.CONNECTION_LIMIT,
                why);
    }
}
