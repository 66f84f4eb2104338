package dev.odradek.broker.simulation.node;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.heap.ConnectionHeap;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.broker.dispatch.heap.NodeHeap;
import dev.odradek.broker.net.response.ResponseBudget;
import dev.odradek.broker.pipeline.RequestBudget;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;

/// The budgets and buffers of one simulated connection. Nothing is shared, so a leak shows as soon
/// as the connection is idle.
final class ConnectionMemory extends AbstractByteBufAllocator implements RequestBudget {
    /// So small that a large response exhausts it.
    private static final long RESPONSE_BYTES = 96 * 1024;

    private static final long HEAP_BYTES = 1L << 30;

    private static final long RIVAL_MS = 200;

    private final ResponseBudget responses = new ResponseBudget(RESPONSE_BYTES);
    private final NodeHeap nodeHeap = NodeHeap.of(HEAP_BYTES);
    private final ConnectionHeap heap;
    private final TaskQueue loop;

    /// The requests of the same user on other connections.
    private final HeapCharge rival;

    private long requestBytes;
    private int buffers;

    ConnectionMemory(ConnectionState connection) {
        connection.limitHeap(nodeHeap);
        heap = connection.heap();
        loop = connection.loop();
        rival = heap.forRequest();
    }

    /// Leaves the user no heap for requests for a while, unless it is already using some.
    void exhaustRequestShare() {
        if (rival.bytes() == 0 && rival.tryClaim(rival.claimBytesMax())) {
            loop.schedule(RIVAL_MS, rival::release);
        }
    }

    boolean exceedsRequestShare() {
        return nodeHeap.requests().usedBytes() > rival.claimBytesMax();
    }

    ResponseBudget responseBudget() {
        return responses;
    }

    boolean holdsRequests() {
        return requestBytes != 0 || requestHeapBytes() != 0;
    }

    boolean holdsResponses() {
        return buffers != 0 || responses.usedBytes() != 0 || responses.parked().usedBytes() != 0;
    }

    private long requestHeapBytes() {
        return heap.requestAllowanceBytes() + nodeHeap.requests().usedBytes() - rival.bytes();
    }

    /// Responses take heap while they are built, and while they wait for earlier ones.
    long responseHeapBytes() {
        return heap.responseAllowanceBytes() + nodeHeap.responses().usedBytes();
    }

    @Override
    public void forceAcquire(long frameBytes) {
        requestBytes += frameBytes;
    }

    @Override
    public void release(long frameBytes) {
        requestBytes -= frameBytes;
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        buffers++;
        return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity) {
            @Override
            protected void deallocate() {
                super.deallocate();
                buffers--;
            }
        };
    }

    /// Uses the heap, which is faster and needs no cleanup after a crash.
    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return newHeapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }

    @Override
    public String toString() {
        return "%d request bytes, %d response bytes and %d buffers"
                .formatted(
                        requestBytes + requestHeapBytes(),
                        responses.usedBytes() + responseHeapBytes(),
                        buffers);
    }
}
