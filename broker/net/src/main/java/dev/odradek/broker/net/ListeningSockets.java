package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.BindAdvice;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ConnectionAdmission;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.loop.EventLoops;
import dev.odradek.broker.net.loop.LoopRole;
import dev.odradek.broker.net.response.ResponseSizeEstimator;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The listening sockets of a node, each with its [Acceptor].
///
/// Sockets are bound and closed by one thread at a time, which must not be an event loop. Any
/// thread may read the list and change which roles are served.
final class ListeningSockets {
    private static final Logger log = LoggerFactory.getLogger(ListeningSockets.class);
    private static final int WRITE_BUFFER_LOW_BYTES = 256 * 1024;
    private static final int WRITE_BUFFER_HIGH_BYTES = 1024 * 1024;

    private record Bound(
            Acceptor acceptor, ConnectionInitializer connections, InetSocketAddress address) {
        ListenerBinding listener() {
            return acceptor.listener();
        }

        void close() {
            acceptor.server().close().awaitUninterruptibly();
        }
    }

    private final NetworkConfig config;
    private final EventLoops loops;
    private final ConnectionInitializer.Shared shared;
    private final Map<ListenerRole, ConnectionAdmission> admissions =
            new EnumMap<>(ListenerRole.class);
    private final List<Bound> sockets = new CopyOnWriteArrayList<>();

    /// The roles whose listeners accept connections. Guarded by this object's monitor, so that a
    /// listener that is being added cannot miss a change.
    private final Set<ListenerRole> served = EnumSet.noneOf(ListenerRole.class);

    ListeningSockets(
            NetworkConfig config,
            ConnectionLimits limits,
            EventLoops loops,
            ConnectionInitializer.Shared shared) {
        this.config = config;
        this.loops = loops;
        this.shared = shared;
        for (ListenerRole role : ListenerRole.values()) {
            admissions.put(role, new ConnectionAdmission(shared.clock(), limits));
        }
    }

    Stream<Acceptor> acceptors() {
        return sockets.stream().map(Bound::acceptor);
    }

    Stream<Acceptor> acceptors(ListenerRole role) {
        return acceptors().filter(each -> each.listener().role() == role);
    }

    List<NetworkServer.BoundListener> bound() {
        return sockets.stream()
                .map(each -> new NetworkServer.BoundListener(each.listener(), each.address()))
                .toList();
    }

    synchronized void serve(ListenerRole role) {
        served.add(role);
        acceptors(role).forEach(Acceptor::accept);
    }

    synchronized void suspend(ListenerRole role) {
        served.remove(role);
        acceptors(role).forEach(Acceptor::suspend);
    }

    void limits(ConnectionLimits changed) {
        admissions.values().forEach(admission -> admission.limits(changed));
        onCapacityAvailable();
    }

    private void onCapacityAvailable() {
        sockets.forEach(socket -> socket.acceptor().onCapacityAvailable());
    }

    /// See [NetworkServer#replaceListeners].
    void replace(Set<String> removed, List<ListenerBinding> added, Runnable beforeServing)
            throws BindFailedException {
        List<Bound> old = named(removed);
        // A socket whose port is taken over has to close first. Its connections stay open until the
        // change has succeeded.
        List<Bound> displaced =
                old.stream()
                        .filter(socket -> added.stream().anyMatch(each -> usesPort(socket, each)))
                        .toList();
        displaced.forEach(Bound::close);
        List<Bound> opened = new ArrayList<>();
        try {
            for (ListenerBinding listener : added) {
                opened.add(
                        bind(
                                listener,
                                address(listener),
                                new ConnectionInitializer(listener, shared)));
            }
        } catch (BindFailedException e) {
            opened.forEach(Bound::close);
            displaced.forEach(this::reopen);
            removeUnusedMeters();
            throw e;
        }
        for (Bound socket : old) {
            socket.close();
            socket.connections().closeConnections();
        }
        beforeServing.run();
        publish(old, opened);
        removeUnusedMeters();
    }

    /// See [NetworkServer#checkListeners].
    void check(Set<String> removed, List<ListenerBinding> added) throws BindFailedException {
        List<Bound> old = named(removed);
        for (ListenerBinding listener : added) {
            InetSocketAddress address = address(listener);
            if (old.stream().noneMatch(socket -> usesPort(socket, listener))) {
                try (var probe = new ServerSocket()) {
                    probe.setReuseAddress(true);
                    probe.bind(address);
                } catch (IOException e) {
                    throw new BindFailedException(listener, BindAdvice.of(listener, e), e);
                }
            }
        }
    }

    private List<Bound> named(Set<String> names) {
        return sockets.stream().filter(each -> names.contains(each.listener().name())).toList();
    }

    private static boolean usesPort(Bound socket, ListenerBinding listener) {
        return socket.address().getPort() == listener.port();
    }

    private void reopen(Bound closed) {
        try {
            publish(
                    List.of(closed),
                    List.of(bind(closed.listener(), closed.address(), closed.connections())));
        } catch (BindFailedException e) {
            log.error(
                    "A listener accepts no new connections until it is changed or the"
                            + " node restarts, because its port was lost during a failed"
                            + " update: {}",
                    e.getMessage());
        }
    }

    private synchronized void publish(List<Bound> closed, List<Bound> opened) {
        sockets.addAll(opened);
        sockets.removeAll(closed);
        for (Bound socket : opened) {
            if (served.contains(socket.listener().role())) {
                socket.acceptor().accept();
            }
        }
    }

    private void removeUnusedMeters() {
        shared.meters()
                .retain(
                        sockets.stream()
                                .map(each -> each.listener().name())
                                .collect(Collectors.toSet()));
    }

    /// Stops accepting. Existing connections stay open.
    void close() {
        sockets.forEach(Bound::close);
    }

    private static InetSocketAddress address(ListenerBinding listener) throws BindFailedException {
        try {
            return listener.host().isEmpty()
                    ? new InetSocketAddress(listener.port())
                    : new InetSocketAddress(
                            InetAddress.getByName(listener.host()), listener.port());
        } catch (UnknownHostException e) {
            throw new BindFailedException(listener, BindAdvice.of(listener, e), e);
        }
    }

    private Bound bind(
            ListenerBinding listener, InetSocketAddress address, ConnectionInitializer connections)
            throws BindFailedException {
        var holder = new @Nullable Acceptor[1];
        ServerBootstrap bootstrap = bootstrap(listener);
        bootstrap.childHandler(connections);
        bootstrap.handler(
                new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel server) {
                        loops.use(server.eventLoop());
                        holder[0] = acceptor(server, listener);
                        server.pipeline().addLast("acceptor", holder[0]);
                    }
                });
        ChannelFuture future = bootstrap.bind(address).awaitUninterruptibly();
        Acceptor acceptor = holder[0];
        Throwable failure = future.cause();
        if (failure != null || acceptor == null) {
            throw new BindFailedException(listener, BindAdvice.of(listener, failure), failure);
        }
        return new Bound(
                acceptor, connections, (InetSocketAddress) acceptor.server().localAddress());
    }

    private Acceptor acceptor(Channel server, ListenerBinding listener) {
        return new Acceptor(
                server,
                loops.queue(server.eventLoop()),
                listener,
                requireNonNull(admissions.get(listener.role())),
                shared.table(),
                shared.closeLog(),
                shared.clock(),
                shared.meters().add(listener),
                this::onCapacityAvailable);
    }

    private ServerBootstrap bootstrap(ListenerBinding listener) {
        var bootstrap = new ServerBootstrap();
        bootstrap
                .group(loops.group(LoopRole.of(listener)))
                .channel(loops.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, config.backlog())
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOCATOR, shared.allocator())
                .childOption(ChannelOption.MESSAGE_SIZE_ESTIMATOR, ResponseSizeEstimator.INSTANCE)
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(WRITE_BUFFER_LOW_BYTES, WRITE_BUFFER_HIGH_BYTES));
        ClientSocketOptions.configure(bootstrap, config, listener, loops.isNative());
        return bootstrap;
    }
}
