package dev.odradek.broker.net.response;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps encoded responses on the heap ("parks" them) while [ResponseBudget] is exhausted. Large
/// responses with the same content share one copy, because thousands of clients that request the
/// metadata of all topics get the same bytes, except for the correlation ID.
///
/// Thread-safe.
public final class ParkedResponses {
    /// The size of the frame length and the correlation ID, which precede the shared part of a
    /// response.
    private static final int PREFIX_BYTES = 2 * Integer.BYTES;

    private static final int MIN_SHARED_BYTES = 16 * 1024;

    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final Map<ByteBuffer, Body> bodies = new ConcurrentHashMap<>();

    /// A copy on the heap.
    ///
    /// @param onRelease to be run once, when the bytes are sent or discarded
    record Copy(ByteBuf bytes, Runnable onRelease) {}

    private record Body(ByteBuffer content, int users) {}

    ParkedResponses(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /// Whether the parked responses exceed their limit, so that connections whose clients do not
    /// read them should be closed.
    boolean isAboveLimit() {
        return usedBytes.get() > limitBytes;
    }

    /// Whether the parked responses exceed 1.5 times their limit, so that parking another large
    /// response would risk exhausting the heap.
    boolean isFull() {
        return usedBytes.get() > limitBytes + limitBytes / 2;
    }

    /// Copies a part of a response. The caller keeps ownership of `part`.
    Copy park(ByteBuf part) {
        int size = part.readableBytes();
        if (size < MIN_SHARED_BYTES) {
            ByteBuf bytes = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(part));
            usedBytes.addAndGet(size);
            return new Copy(bytes, () -> usedBytes.addAndGet(-size));
        }
        int start = part.readerIndex();
        byte[] prefix = ByteBufUtil.getBytes(part, start, PREFIX_BYTES);
        byte[] rest = ByteBufUtil.getBytes(part, start + PREFIX_BYTES, size - PREFIX_BYTES);
        ByteBuffer body = retain(ByteBuffer.wrap(rest));
        return new Copy(Unpooled.wrappedBuffer(prefix, body.array()), () -> release(body));
    }

    private ByteBuffer retain(ByteBuffer content) {
        Body body =
                bodies.merge(
                        content,
                        new Body(content, 1),
                        (existing, _) -> new Body(existing.content(), existing.users() + 1));
        if (body.users() == 1) {
            usedBytes.addAndGet(content.capacity());
        }
        return body.content();
    }

    private void release(ByteBuffer content) {
        Body remaining =
                bodies.computeIfPresent(
                        content,
                        (_, body) ->
                                body.users() == 1 ? null : new Body(content, body.users() - 1));
        if (remaining == null) {
            usedBytes.addAndGet(-content.capacity());
        }
    }
}
