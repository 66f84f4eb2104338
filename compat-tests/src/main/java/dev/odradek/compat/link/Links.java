package dev.odradek.compat.link;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The links between the nodes of one cluster, one per direction. The source of a connection is
/// identified by the process that owns its remote socket.
public final class Links implements AutoCloseable {
    private static final int BACKLOG = 100;

    private final List<ServerSocket> proxies = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Map<Direction, Link> links = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Cluster> cluster = new AtomicReference<>();

    /// A direction between two nodes, by node ID.
    private record Direction(int from, int to) {}

    /// Opens a proxy for a port on which a node of the cluster will listen.
    ///
    /// @return the port of the proxy
    public int proxyTo(int port) {
        try {
            var proxy = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
            proxies.add(proxy);
            Thread.ofVirtual().name("door-to-" + port).start(() -> accept(proxy, port));
            return proxy.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Attaches the cluster. Must be called before any of its nodes starts.
    public void join(Cluster joined) {
        cluster.set(joined);
    }

    /// Blocks traffic from `from` to `to`. The opposite direction is unaffected.
    public void cut(Member from, Member to) {
        link(from.id(), to.id()).cut();
    }

    /// Blocks all traffic between the node and the other nodes.
    public void isolate(Member member) {
        linksOf(member).forEach(Link::cut);
    }

    /// Delays all traffic between nodes.
    public void delay(Duration delay) {
        for (Member from : members()) {
            for (Member to : members()) {
                link(from.id(), to.id()).delay(delay);
            }
        }
    }

    /// Delays the traffic between one node and the others, in each direction.
    public void delay(Member member, Duration delay) {
        linksOf(member).forEach(link -> link.delay(delay));
    }

    /// Removes all cuts and delays, and delivers the bytes that were held back.
    public void heal() {
        links.values().forEach(Link::heal);
    }

    @Override
    public void close() {
        heal();
        proxies.forEach(Links::close);
        sockets.forEach(Links::close);
    }

    static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            // The socket is discarded either way.
        }
    }

    private List<Member> members() {
        Cluster joined = cluster.get();
        if (joined == null) {
            throw new AssertionError("No cluster is attached yet");
        }
        return joined.members();
    }

    /// Returns both directions between a node and each other node.
    private Stream<Link> linksOf(Member member) {
        return members().stream()
                .filter(other -> other != member)
                .flatMap(other ->
                        Stream.of(link(member.id(), other.id()), link(other.id(), member.id())));
    }

    private Link link(int from, int to) {
        return links.computeIfAbsent(new Direction(from, to), _ -> new Link());
    }

    private void accept(ServerSocket proxy, int port) {
        while (!proxy.isClosed()) {
            try {
                Socket caller = proxy.accept();
                Thread.ofVirtual().name("caller").start(() -> connect(caller, port));
            } catch (IOException e) {
                // The proxy was closed, or the caller disconnected.
            }
        }
    }

    private void connect(Socket caller, int port) {
        sockets.add(caller);
        try {
            int from = caller(caller).map(Member::id).orElse(0);
            int to = listener(port).map(Member::id).orElse(0);
            var callee = new Socket(InetAddress.getLoopbackAddress(), port);
            sockets.add(callee);
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            SocketRelay.relay(caller, callee, link(from, to));
            SocketRelay.relay(callee, caller, link(to, from));
        } catch (IOException e) {
            close(caller);
        }
    }

    private Optional<Member> caller(Socket socket) {
        return SocketOwner.socket(socket.getPort(), socket.getLocalPort())
                .flatMap(name ->
                        members().stream()
                                .filter(member -> SocketOwner.holds(member.pid(), name))
                                .findFirst());
    }

    private Optional<Member> listener(int port) {
        return members().stream().filter(member -> member.listensOn(port)).findFirst();
    }
}
