package dev.odradek.broker.net;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.tls.TlsEngines;
import io.netty.buffer.ByteBuf;
import java.util.List;

/// The network of a node that only rehearses its startup. It binds no port, and its connections to
/// other nodes never open.
public final class DryRunNetwork implements NodeNetwork, TlsPeers, Peers {
    private static final int QUEUE_CAPACITY = 10_000;

    /// Reported for every listener. Only listeners that are configured with port 0 ask for it.
    private static final int PORT = 9092;

    private final TaskQueue loop;

    private DryRunNetwork(Tasks tasks) {
        this.loop = tasks.queue("dry-run-network", QUEUE_CAPACITY);
    }

    public static NodeNetwork.Opener opener(Tasks tasks) {
        return (_, _, _, _, _, _) -> new DryRunNetwork(tasks);
    }

    @Override
    public Peers peers() {
        return this;
    }

    @Override
    public Peers peers(TlsEngines tls) {
        return this;
    }

    @Override
    public List<TaskQueue> loops() {
        return List.of(loop);
    }

    @Override
    public PeerConnection connect(PeerAddress address, TaskQueue owner, PeerEvents events) {
        return new PeerConnection() {
            @Override
            public void send(ByteBuf frame) {
                frame.release();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public int port(String listener) {
        return PORT;
    }

    @Override
    public int connectionCount() {
        return 0;
    }

    @Override
    public void serve(ListenerRole role) {}

    @Override
    public void serve(String listener) {}

    @Override
    public void rejectConnections(ListenerRole role) {}

    @Override
    public void suspend(ListenerRole role) {}

    @Override
    public void limits(ConnectionLimits changed) {}

    @Override
    public void slowRequestThresholdMs(long ms) {}

    @Override
    public void close() {
        loop.close();
    }

    @Override
    public void close(long graceMs) {
        close();
    }
}
