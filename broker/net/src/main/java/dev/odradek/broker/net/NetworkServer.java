package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.net.Peers;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.net.frame.DirectMemory;
import dev.odradek.broker.net.frame.FrameBudget;
import dev.odradek.broker.net.http.HttpListener;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.loop.EventLoops;
import dev.odradek.broker.net.loop.LoopCounts;
import dev.odradek.broker.net.loop.LoopRole;
import dev.odradek.broker.net.outbound.SocketPeers;
import dev.odradek.broker.net.response.ResponseBudget;
import dev.odradek.broker.net.tls.TlsEngines;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The listeners of a node and their connections.
///
/// Methods are called by the thread that starts and stops the node, unless documented otherwise.
public final class NetworkServer implements NodeNetwork, TlsPeers, HttpHost {
    private static final long SWEEP_MS = 1000;
    private static final long CLOSE_POLL_MS = 10;
    private static final long LOOP_SHUTDOWN_TIMEOUT_MS = 2000;

    private final Clock clock;
    private final ByteBufAllocator allocator;
    private final EventLoops loops;
    private final FrameBudget budget;
    private final ResponseBudget responses = ResponseBudget.forThisJvm();
    private final ConnectionTable connections;
    private final CloseLog closeLog;
    private final RequestMeters requests;
    private final NetworkMeters meters;
    private final SlowRequestLog slow;
    private final SocketPeers peers;
    private final ListeningSockets sockets;
    private final HttpPorts http = new HttpPorts();
    private final List<Runnable> everySecond = new CopyOnWriteArrayList<>();
    private boolean closed;

    private NetworkServer(
            NetworkConfig config,
            ConnectionLimits limits,
            List<ListenerBinding> listeners,
            RequestDispatcher dispatcher,
            ColdReads coldReads,
            Clock clock,
            ByteBufAllocator allocator) {
        this.clock = clock;
        this.allocator = allocator;
        this.loops = new EventLoops(config.loops(), config.nativeTransport(), this::startSweeping);
        this.budget = new FrameBudget(config.requestMemoryBytes());
        this.connections = new ConnectionTable(clock, config.idleMs());
        this.closeLog = new CloseLog(clock);
        this.peers = new SocketPeers(loops, allocator, clock);
        this.requests = new RequestMeters(clock, loops.all().size());
        this.meters = new NetworkMeters(clock, loops, listeners);
        this.slow = new SlowRequestLog(clock);
        Map<EventLoop, RequestRecorder> recorders = new IdentityHashMap<>();
        for (EventLoop loop : loops.all()) {
            int number = loops.number(loop);
            recorders.put(
                    loop, new RequestRecorder(clock, requests, slow, meters.work(number), number));
        }
        var shared =
                new ConnectionInitializer.Shared(
                        clock,
                        dispatcher,
                        budget,
                        responses,
                        connections,
                        allocator,
                        coldReads,
                        closeLog,
                        loops::queue,
                        loops::assignment,
                        loop -> requireNonNull(recorders.get(loop)),
                        new AtomicLong(),
                        meters,
                        config.sendBuffers(),
                        config.requestBytesMax());
        this.sockets = new ListeningSockets(config, limits, loops, shared);
    }

    /// Binds `listeners`. Connections wait in the backlog until [#serve] is called.
    ///
    /// @param coldReads performs blocking disk reads off the event loops
    /// @throws BindFailedException if a listener cannot be bound, in which case none stays bound
    public static NetworkServer open(
            NetworkConfig config,
            ConnectionLimits limits,
            List<ListenerBinding> listeners,
            RequestDispatcher dispatcher,
            ColdReads coldReads,
            Clock clock)
            throws BindFailedException {
        var allocator = DirectMemory.allocator(config.loops().totalMax());
        return open(config, limits, listeners, dispatcher, coldReads, clock, allocator);
    }

    static NetworkServer open(
            NetworkConfig config,
            ConnectionLimits limits,
            List<ListenerBinding> listeners,
            RequestDispatcher dispatcher,
            ColdReads coldReads,
            Clock clock,
            ByteBufAllocator allocator)
            throws BindFailedException {
        var server =
                new NetworkServer(
                        config, limits, listeners, dispatcher, coldReads, clock, allocator);
        try {
            server.replaceListeners(Set.of(), listeners, () -> {});
        } catch (BindFailedException e) {
            server.close(0);
            throw e;
        }
        server.loops.use(server.loops.control());
        return server;
    }

    /// Returns the bound addresses, in the order of the listeners. For port 0, the result has the
    /// port that the system chose.
    public List<BoundListener> bound() {
        return sockets.bound();
    }

    /// Removes and adds listeners, all or nothing. A name in both arguments moves a listener.
    /// Removed and moved listeners lose their connections, and new ones accept connections if their
    /// role is being served. Called by one thread at a time, and not after [#close].
    ///
    /// @param beforeServing runs after the last failure is possible, before the new listeners
    ///   accept
    /// @throws BindFailedException if a listener cannot be bound; the previous ones keep serving
    public void replaceListeners(
            Set<String> removed, List<ListenerBinding> added, Runnable beforeServing)
            throws BindFailedException {
        sockets.replace(removed, added, beforeServing);
    }

    /// Checks that [#replaceListeners] could bind the listeners now. May be called on any thread
    /// that may block.
    public void checkListeners(Set<String> removed, List<ListenerBinding> added)
            throws BindFailedException {
        sockets.check(removed, added);
    }

    /// Changes the number of event loops that receive new connections. May be called on any thread.
    public void resizeLoops(LoopCounts counts) {
        loops.resize(counts);
    }

    @Override
    public int port(String listener) {
        for (BoundListener each : bound()) {
            if (each.listener().name().equals(listener)) {
                return each.address().getPort();
            }
        }
        throw new IllegalArgumentException("Unknown listener " + listener);
    }

    /// A listener and its bound address.
    public record BoundListener(ListenerBinding listener, InetSocketAddress address) {}

    @Override
    public void serve(ListenerRole role) {
        sockets.serve(role);
    }

    @Override
    public void serve(String listener) {
        sockets.acceptors()
                .filter(each -> each.listener().name().equals(listener))
                .forEach(Acceptor::accept);
    }

    @Override
    public void rejectConnections(ListenerRole role) {
        sockets.acceptors(role).forEach(Acceptor::rejectConnections);
    }

    @Override
    public void suspend(ListenerRole role) {
        sockets.suspend(role);
    }

    @Override
    public void limits(ConnectionLimits changed) {
        sockets.limits(changed);
    }

    @Override
    public Peers peers() {
        return peers;
    }

    @Override
    public Peers peers(TlsEngines tls) {
        return peers.withTls(tls);
    }

    /// May be called on any thread.
    @Override
    public int serveHttp(InetSocketAddress address, @Nullable TlsEngines tls, HttpPages pages)
            throws IOException {
        EventLoop loop = pages.isApi() ? loops.of(LoopRole.CLIENTS).getLast() : loops.control();
        return http.add(() -> {
            loops.use(loop);
            return HttpListener.open(loop, loops.serverChannel(), allocator, address, tls, pages);
        });
    }

    @Override
    public void everySecond(Runnable task) {
        everySecond.add(task);
    }

    @Override
    public void slowRequestThresholdMs(long ms) {
        slow.limitMs(ms);
    }

    /// Returns the request counters. Thread-safe.
    public RequestMeters requests() {
        return requests;
    }

    /// Returns the counters of event loops, listeners and connections. Thread-safe.
    public NetworkMeters meters() {
        return meters;
    }

    /// Returns the number of connections to a listener on an event loop, by client software.
    /// Thread-safe.
    ///
    /// @param loop the index of the event loop
    public Map<ClientSoftware, Integer> clients(String listener, int loop) {
        var clients = new HashMap<ClientSoftware, Integer>();
        connections.forEach(
                loops.all().get(loop),
                connection -> {
                    if (connection.listener().name().equals(listener)) {
                        clients.merge(connection.software(), 1, Integer::sum);
                    }
                });
        return clients;
    }

    /// Returns the number of tasks queued for an event loop, most of which are responses.
    /// Thread-safe.
    ///
    /// @param loop the index of the event loop
    public int waitingTasks(int loop) {
        return loops.all().get(loop) instanceof SingleThreadEventExecutor executor
                ? executor.pendingTasks()
                : 0;
    }

    /// Returns the total memory that requests may use. Thread-safe.
    public long requestMemoryBytes() {
        return budget.limitBytes();
    }

    /// Returns the number of open connections. Thread-safe.
    @Override
    public int connectionCount() {
        return connections.size();
    }

    /// Returns the number of connections that were closed for this reason. Thread-safe.
    long closedCount(CloseReason reason) {
        return closeLog.count(reason);
    }

    /// Returns the memory that requests currently use. Thread-safe.
    public long requestMemoryUsedBytes() {
        return budget.usedBytes();
    }

    /// Returns the number of connections that are waiting for request memory. Thread-safe.
    public int requestMemoryWaitingCount() {
        return budget.waitingCount();
    }

    /// Returns the total direct memory that responses may use for records that are read from the
    /// log before they are sent. Thread-safe.
    public long responseMemoryBytes() {
        return responses.limitBytes();
    }

    /// Returns the part of [#responseMemoryBytes] that is in use. Thread-safe.
    public long responseMemoryUsedBytes() {
        return responses.usedBytes();
    }

    void forEachConnection(Consumer<Connection> visitor) {
        onEachLoop(loop -> connections.forEach(loop, visitor));
    }

    ResponseBudget responseBudget() {
        return responses;
    }

    /// Returns the size of the unsent responses that were moved to the heap. Thread-safe.
    public long parkedResponseBytes() {
        return responses.parked().usedBytes();
    }

    @Override
    public void close() {
        close(0);
    }

    @Override
    public void close(long graceMs) {
        if (closed) {
            return;
        }
        closed = true;
        sockets.close();
        http.close();
        onEachLoop(connections::stopReading);
        long untilNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(graceMs);
        while (clock.nanoTime() - untilNanos < 0 && !allLoops(connections::isDrained)) {
            pause();
        }
        onEachLoop(connections::closeAll);
        peers.close();
        loops.close(LOOP_SHUTDOWN_TIMEOUT_MS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the periodic task ends with the loop
    private void startSweeping(EventLoop loop) {
        meters.start(loops.number(loop));
        try {
            loop.scheduleWithFixedDelay(
                    () -> sweep(loop), SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The node is shutting down.
        }
    }

    /// Runs the periodic check of all connections now, and waits for it. The check otherwise runs
    /// once a second.
    public void sweep() {
        onEachLoop(this::sweep);
    }

    private void sweep(EventLoop loop) {
        connections.sweep(loop);
        meters.tick(loops.number(loop));
        if (loop.equals(loops.control())) {
            meters.tickUnusedLoops();
            everySecond.forEach(Runnable::run);
        }
        sockets.acceptors()
                .filter(acceptor -> acceptor.server().eventLoop().equals(loop))
                .forEach(Acceptor::tick);
    }

    private void onEachLoop(Consumer<EventLoop> task) {
        boolean done =
                allLoops(loop -> {
                    task.accept(loop);
                    return true;
                });
        Invariant.check(done, "an event loop did not respond");
    }

    private boolean allLoops(Predicate<EventLoop> condition) {
        boolean all = true;
        for (EventLoop loop : loops.used()) {
            try {
                all &= loop.submit(() -> condition.test(loop)).get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return all;
            } catch (ExecutionException e) {
                throw new IllegalStateException("an event loop failed", e.getCause());
            }
        }
        return all;
    }

    /// Waits for one poll interval, using the control loop's timer instead of sleeping.
    private void pause() {
        var elapsed = new CountDownLatch(1);
        peers.controlLoop().schedule(CLOSE_POLL_MS, elapsed::countDown);
        try {
            elapsed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
