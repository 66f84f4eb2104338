package dev.odradek.sim;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A machine on a [SimNetwork], with the operating system's view of its ports and connections.
public final class SimHost {
    private final SimNetwork network;
    private final String name;
    private final TreeMap<Integer, Port> ports = new TreeMap<>();
    // In creation order.
    private final Set<SimSocket> sockets = new LinkedHashSet<>();
    private boolean up = true;
    private long readDelayMs;

    record Port(SimProcess process, SimAcceptor acceptor) {}

    SimHost(SimNetwork network, String name) {
        this.network = network;
        this.name = name;
    }

    /// Returns the host name that other hosts connect to.
    public String name() {
        return name;
    }

    /// Binds a port for a process on this host until that process exits.
    public void listen(SimProcess process, int port, SimAcceptor acceptor) {
        if (!process.hasEnded()) {
            Port before = ports.putIfAbsent(port, new Port(process, acceptor));
            Invariant.check(before == null, "port %d of %s is already in use", port, name);
        }
    }

    /// Stops listening. Existing connections stay open.
    public void unlisten(int port) {
        ports.remove(port);
    }

    /// Returns the connector that a process on this host uses to reach other hosts.
    ///
    /// @param loops the event loops that may own connections
    public Peers peers(SimProcess process, List<TaskQueue> loops) {
        return new Peers() {
            @Override
            public List<TaskQueue> loops() {
                return loops;
            }

            @Override
            public PeerConnection connect(PeerAddress address, TaskQueue loop, PeerEvents events) {
                var client = new SimSocket(SimHost.this, 0);
                if (!process.hasEnded()) {
                    var server = new SimSocket(network.host(address.host()), address.port());
                    client.connect(server, process, loop, events);
                    network.awaitConnection(client);
                }
                return client;
            }
        };
    }

    /// Sets how long this host takes to read each response, or 0 for no delay.
    public void readDelayMs(long delayMs) {
        readDelayMs = delayMs;
    }

    long readDelayMs() {
        return readDelayMs;
    }

    /// Frees the ports of a process that has exited and resets its connections.
    public void onProcessEnded(SimProcess process) {
        ports.values().removeIf(port -> port.process.equals(process));
        for (SimSocket socket : List.copyOf(sockets)) {
            if (socket.belongsTo(process)) {
                socket.orphan();
            }
        }
    }

    /// Cuts the power. No packet gets in or out, and peers are not notified.
    public void powerOff() {
        up = false;
        ports.clear();
        List.copyOf(sockets).forEach(SimSocket::dropSilently);
    }

    /// Restores the power. The host remembers no connection.
    public void powerOn() {
        up = true;
    }

    boolean isUp() {
        return up;
    }

    @Nullable Port listening(int port) {
        return ports.get(port);
    }

    void add(SimSocket socket) {
        sockets.add(socket);
    }

    void remove(SimSocket socket) {
        sockets.remove(socket);
    }

    SimNetwork network() {
        return network;
    }

    @Override
    public String toString() {
        return name;
    }
}
