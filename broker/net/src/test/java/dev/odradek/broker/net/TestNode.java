package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.broker.dispatch.ApiVersionsHandler;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.FeatureView;
import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.broker.dispatch.heap.NodeHeap;
import dev.odradek.broker.fixture.ManualClock;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// A node that consists only of the network layer and the test's handlers. Closing it checks that
/// every buffer was released.
public final class TestNode implements AutoCloseable {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final List<ListenerBinding> LISTENERS =
            List.of(
                    new ListenerBinding("CLIENTS", "127.0.0.1", 0, ListenerRole.BROKER, false),
                    new ListenerBinding("PEERS", "127.0.0.1", 0, ListenerRole.BROKER, true),
                    new ListenerBinding(
                            "CONTROLLER", "127.0.0.1", 0, ListenerRole.CONTROLLER, false));

    public final ManualClock clock = new ManualClock();
    public final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    final ColdReads coldReads =
            new ColdReads(new ThreadTasks(clock, TestNode::onBug).pool("cold-read", 2), 4, clock);
    public final NetworkServer server;
    private final LargeResponses largeResponses =
            new LargeResponses(new ThreadTasks(clock, TestNode::onBug), () -> 1, clock);
    final NodeHeap heap;
    private final List<RawClient> clients = new ArrayList<>();

    public TestNode(RequestHandler<?, ?>... handlers) {
        this(NetworkConfigs.defaults(), ConnectionLimits.NONE, handlers);
    }

    TestNode(NodeHeap heap, RequestHandler<?, ?>... handlers) {
        this(heap, NetworkConfigs.defaults(), ConnectionLimits.NONE, LISTENERS, handlers);
    }

    public TestNode(
            NetworkConfig config, ConnectionLimits limits, RequestHandler<?, ?>... handlers) {
        this(config, limits, LISTENERS, handlers);
    }

    public TestNode(
            NetworkConfig config,
            ConnectionLimits limits,
            List<ListenerBinding> listeners,
            RequestHandler<?, ?>... handlers) {
        this(NodeHeap.forThisJvm(), config, limits, listeners, handlers);
    }

    private TestNode(
            NodeHeap heap,
            NetworkConfig config,
            ConnectionLimits limits,
            List<ListenerBinding> listeners,
            RequestHandler<?, ?>... handlers) {
        this.heap = heap;
        var all = new ArrayList<RequestHandler<?, ?>>(List.of(handlers));
        all.add(
                new ApiVersionsHandler(
                        List.of(handlers), null, () -> FeatureView.NONE, "cluster", 1));
        var dispatcher = new RequestDispatcher(heap);
        dispatcher.install(all, RequestQuotas.NONE, largeResponses, null);
        try {
            server =
                    NetworkServer.open(
                            config, limits, listeners, dispatcher, coldReads, clock, allocator);
        } catch (BindFailedException e) {
            throw new AssertionError(e);
        }
        server.serve(ListenerRole.BROKER);
        server.serve(ListenerRole.CONTROLLER);
    }

    private static void onBug(String thread, Throwable failure) {
        throw new AssertionError(thread, failure);
    }

    public RawClient client() throws IOException {
        return client("CLIENTS");
    }

    public RawClient client(String listener) throws IOException {
        var client = new RawClient(server.port(listener));
        clients.add(client);
        return client;
    }

    RawClient slowClient() throws IOException {
        var client = new RawClient(server.port("CLIENTS"), 4 * 1024);
        clients.add(client);
        return client;
    }

    public long closed(CloseReason reason) {
        return server.closedCount(reason);
    }

    /// Waits until `condition` holds, polling every millisecond.
    public static void await(String description, BooleanSupplier condition) {
        long end = System.nanoTime() + WAIT_NANOS;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("Timed out waiting until " + description);
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Override
    public void close() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        await("all connections are closed", () -> server.connectionCount() == 0);
        server.close();
        coldReads.close();
        largeResponses.close();
        assertThat(server.requestMemoryUsedBytes()).as("request memory").isZero();
        assertThat(server.responseMemoryUsedBytes()).as("response memory").isZero();
        assertThat(server.parkedResponseBytes()).as("parked responses").isZero();
        assertThat(heap.requests().usedBytes()).as("heap of requests").isZero();
        assertThat(heap.responses().usedBytes()).as("heap of responses").isZero();
        assertThat(allocator.metric().usedDirectMemory()).as("direct buffers").isZero();
        assertThat(allocator.metric().usedHeapMemory()).as("heap buffers").isZero();
    }
}
