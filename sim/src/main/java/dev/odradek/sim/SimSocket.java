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

/// One side of a connection: what its system knows of it, and the way to its owner.
final class SimSocket implements PeerConnection {
    private final SimHost host;
    private final int port;
    // Set when the owner is known: at once for who connects, later for who is asked.
    private @Nullable SimProcess process;
    private @Nullable TaskQueue loop;
    private @Nullable PeerEvents events;
    private @Nullable SimSocket other;
    private @Nullable SimStream out;
    private boolean open;
    // The system's view: nothing comes or goes any more.
    private boolean ended;
    // The owner's view: it wants to hear nothing any more.
    private boolean closed;
    private final List<byte[]> early = new ArrayList<>();

    SimSocket(SimHost host, int port) {
        this.host = host;
        this.port = port;
    }

    void connect(SimSocket server, SimProcess process, TaskQueue loop, PeerEvents events) {
        own(process, loop, events);
        join(server);
        server.join(this);
        out().send(new Packet.Hello());
    }

    private void join(SimSocket other) {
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

    /// The host on the other side; null before there is one.
    @Nullable SimHost far() {
        return other == null ? null : other.host;
    }

    // ---- the owner ----

    @Override
    public void send(ByteBuf frame) {
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        if (ended || hasDied()) {
            return;
        }
        if (open) {
            out().send(new Packet.Frame(bytes));
        } else {
            early.add(bytes);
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

    // ---- the system ----

    /// Nobody took the connection in time.
    void giveUp() {
        if (!open && !ended) {
            out().silence();
            tellOfEnd(DisconnectCause.UNREACHABLE);
        }
    }

    void receive(Packet packet) {
        if (!host.isUp()) {
            return;
        }
        switch (packet) {
            case Packet.Hello _ -> greet();
            case Packet.Welcome _ -> {
                if (!ended) {
                    open = true;
                    tell(PeerEvents::onOpen);
                    early.forEach(bytes -> out().send(new Packet.Frame(bytes)));
                    early.clear();
                }
            }
            case Packet.Frame frame -> {
                if (ended) {
                    refuse();
                } else {
                    tell(events -> events.onFrame(Unpooled.wrappedBuffer(frame.bytes())));
                }
            }
            case Packet.End end -> tellOfEnd(end.how());
        }
    }

    private void greet() {
        SimHost.Port listening = host.listening(port);
        if (listening == null) {
            ended = true;
            out().finish(DisconnectCause.REFUSED);
            return;
        }
        SimAcceptor acceptor = listening.acceptor();
        own(listening.process(), acceptor.loop(), null);
        open = true;
        out().send(new Packet.Welcome());
        onLoop(() -> events = acceptor.accept(this));
    }

    /// Something came for a connection that this system does not know any more.
    private void refuse() {
        SimSocket sender = other;
        if (sender != null) {
            out = host.network().stream(host, sender.host, sender);
            out.finish(DisconnectCause.RESET);
        }
    }

    /// Something on the way cuts the connection; the other side may notice only when it sends.
    void reset() {
        out().silence();
        tellOfEnd(DisconnectCause.RESET);
        SimSocket far = other;
        if (far != null && host.network().random().nextBoolean()) {
            far.out().silence();
            far.tellOfEnd(DisconnectCause.RESET);
        }
    }

    /// The owner is gone, and the system ends its connections.
    void orphan() {
        if (!ended) {
            end();
            out().breakOff(DisconnectCause.RESET);
        }
    }

    /// The system is gone, too.
    void vanish() {
        end();
        out().silence();
    }

    private void tellOfEnd(DisconnectCause how) {
        if (!ended) {
            end();
            tell(events -> events.onClosed(how));
        }
    }

    private void end() {
        ended = true;
        early.clear();
        host.remove(this);
    }

    private interface News {
        void tell(PeerEvents events);
    }

    private void tell(News news) {
        onLoop(() -> {
            PeerEvents listener = events;
            if (!closed && listener != null) {
                news.tell(listener);
            }
        });
    }

    private void onLoop(Runnable task) {
        TaskQueue owner = loop;
        if (owner == null || hasDied()) {
            return;
        }
        if (!owner.tryExecute(task)) {
            // The process is stopping, and its loops have closed before their connections.
            orphan();
        }
    }

    private SimStream out() {
        return java.util.Objects.requireNonNull(out, "not connected");
    }
}
