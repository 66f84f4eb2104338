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

/// Takes in the connections of one listener as the limits allow. When accepting fails, for want of
/// file descriptors above all, it rests for a second; connections that exist go on.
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
    /// @param onEnded told on any thread when a connection of this listener has ended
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

    /// Starts to accept; until then clients wait in the backlog. Any thread.
    void accept() {
        serves = true; // at once, so that nobody who comes from now on is turned away
        loop.execute(this::open);
    }

    /// Closes the connections in the backlog, and those to come until [#accept]; does nothing after
    /// it. Any thread.
    void turnAway() {
        loop.offer(this::open); // refused when the node stops
    }

    /// Closes the listener's connections, and those to come until [#accept]. Any thread.
    void suspend() {
        serves = false;
        // Behind an accept in progress. Refused when the node stops.
        loop.offer(() -> connections.closeAll(listener, "the broker has fenced itself"));
    }

    private void open() {
        gate.lift(ReadGate.Hold.STOPPED);
    }

    /// Looks again whether there is place, if that is what it waits for. Any thread.
    void onPlace() {
        if (waitsForPlace) {
            loop.offer(this::review); // refused when the node stops
        }
    }

    private void review() {
        waitsForPlace = true; // before the look, so that no place that becomes free is missed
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
            child.unsafe().closeForcibly(); // gone before it was taken in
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
                refuse(remote, "its address has as many connections as it may");
                child.unsafe().closeForcibly();
                admission.ended(listener, ip);
            }
            case TOO_FAST_OF_IP -> {
                refuse(remote, "its address opens connections faster than it may");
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
                "Listener "
                        + listener.name()
                        + " cannot accept connections for now ("
                        + cause.getMessage()
                        + "); raise the limit of open files if that is the reason");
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
