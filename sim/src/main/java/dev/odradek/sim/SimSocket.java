package dev.odradek.sim;

import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.sim.SimStream.Packet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One end of a connection: its state in the operating system, and the callbacks to its owner.
final class SimSocket implements PeerConnection {
    private final SimHost host;
    private final int port;
    // Set once the owner is known: immediately for a client, and on accept for a server.
    private @Nullable SimProcess process;
    private @Nullable TaskQueue loop;
    private @Nullable PeerEvents events;
    private @Nullable SimSocket other;
    private @Nullable SimStream out;
    private boolean open;
    // Whether the operating system has closed the connection.
    private boolean ended;
    // Whether the owner has closed the connection and wants no further events.
    private boolean closed;
    private final List<Packet.Frame> pendingFrames = new ArrayList<>();

    SimSocket(SimHost host, int port) {
        this.host = host;
        this.port = port;
    }

    void connect(SimSocket server, SimProcess process, TaskQueue loop, PeerEvents events) {
        own(process, loop, events);
        join(server);
        server.join(this);
        out().send(new Packet.Connect());
    }

    void join(SimSocket other) {
        this.other = other;
        this.out = host.network().stream(host, other.host, other);
    }

    private void own(SimProcess process, TaskQueue loop, @Nullable PeerEvents events) {
        this.process = process;
        this.loop = loop;
        this.events = events;
        host.add(this);
    }

    boolean belongsTo(SimProcess process) {
        return process.equals(this.process);
    }

    SimHost host() {
        return host;
    }

    /// Returns the host at the other end, or null if the socket is not connected yet.
    @Nullable SimHost peerHost() {
        return other == null ? null : other.host;
    }

    long peerReadDelayMs() {
        return other == null ? 0 : other.host.readDelayMs();
    }

    /// Whether the connection is open, but its other end is paused or cannot be reached.
    boolean isPeerStalled() {
        SimProcess reader = other == null ? null : other.process;
        return !ended
                && (out().isBlocked()
                        || (reader != null && reader.isPaused() && !reader.hasEnded()));
    }

    // --- Owner side ------------------------------------------------------------------------------

    @Override
    public void send(ByteBuf frame) {
        send(frame, SimSendBuffer.FileParts.NONE);
    }

    void send(ByteBuf frame, SimSendBuffer.FileParts parts) {
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        if (ended || hasDied()) {
            return;
        }
        var packet = new Packet.Frame(bytes, parts.share(Unpooled.wrappedBuffer(bytes)));
        if (open) {
            out().send(packet);
        } else {
            pendingFrames.add(packet);
        }
    }

    @Override
    public void close() {
        if (hasDied()) {
            return;
        }
        closed = true;
        if (!ended) {
            end();
            out().finish(DisconnectCause.RESET);
        }
    }

    private boolean hasDied() {
        return process != null && process.hasEnded();
    }

    // --- Operating system side -------------------------------------------------------------------

    /// Fails a connection attempt that was not accepted in time.
    void onConnectTimeout() {
        if (!open && !ended) {
            out().silence();
            closeAndNotify(DisconnectCause.UNREACHABLE);
        }
    }

    void receive(Packet packet) {
        if (!host.isUp()) {
            return;
        }
        switch (packet) {
            case Packet.Connect _ -> onConnectRequest();
            case Packet.Accept _ -> {
                if (!ended) {
                    open = true;
                    dispatch(PeerEvents::onOpen);
                    pendingFrames.forEach(out()::send);
                    pendingFrames.clear();
                }
            }
            case Packet.Frame frame -> {
                if (ended) {
                    sendReset();
                } else {
                    dispatch(events -> {
                        frame.pages().forEach(SharedPages::onRead);
                        events.onFrame(Unpooled.wrappedBuffer(frame.bytes()));
                    });
                }
            }
            case Packet.End end -> closeAndNotify(end.cause());
        }
    }

    private void onConnectRequest() {
        SimHost.Port listening = host.listening(port);
        if (listening == null) {
            ended = true;
            out().finish(DisconnectCause.REFUSED);
            return;
        }
        SimAcceptor acceptor = listening.acceptor();
        own(listening.process(), acceptor.loop(), null);
        open = true;
        out().send(new Packet.Accept());
        onLoop(() -> events = acceptor.accept(this));
    }

    /// Sends a reset for a packet on a connection that this host no longer knows.
    private void sendReset() {
        SimSocket sender = other;
        if (sender != null) {
            out = host.network().stream(host, sender.host, sender);
            out.finish(DisconnectCause.RESET);
        }
    }

    /// Simulates a reset by the network. The other end may notice only when it sends.
    void reset() {
        out().silence();
        closeAndNotify(DisconnectCause.RESET);
        SimSocket far = other;
        if (far != null && host.network().random().nextBoolean()) {
            far.out().silence();
            far.closeAndNotify(DisconnectCause.RESET);
        }
    }

    /// Closes the connection after its owning process has exited.
    void orphan() {
        if (!ended) {
            end();
            out().abort(DisconnectCause.RESET);
        }
    }

    /// Drops the connection silently after the host has lost power.
    void dropSilently() {
        end();
        out().silence();
    }

    private void closeAndNotify(DisconnectCause cause) {
        if (!ended) {
            end();
            dispatch(events -> events.onClosed(cause));
        }
    }

    private void end() {
        ended = true;
        pendingFrames.clear();
        host.remove(this);
    }

    private interface Event {
        void dispatch(PeerEvents events);
    }

    private void dispatch(Event event) {
        onLoop(() -> {
            PeerEvents listener = events;
            if (!closed && listener != null) {
                event.dispatch(listener);
            }
        });
    }

    private void onLoop(Runnable task) {
        TaskQueue owner = loop;
        if (owner == null || hasDied()) {
            return;
        }
        if (!owner.tryExecute(task)) {
            // The process is shutting down, and its loops have closed before their connections.
            orphan();
        }
    }

    private SimStream out() {
        return java.util.Objects.requireNonNull(out, "not connected");
    }
}
