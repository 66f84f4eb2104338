package dev.odradek.broker.net.response;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.broker.pipeline.ResponseQueue;
import dev.odradek.log.FileRecords;
import dev.odradek.log.PooledRecords;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.RecordBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Writes the responses of one connection to its channel, in order.
///
/// Bytes in memory are written as they are. Records in files are sent in chunks, as fast as the
/// client reads them: long ranges with sendfile, short ranges by copying. A chunk that is not in
/// the page cache is loaded by a worker thread, which delays only the later data of this
/// connection. [SendWindow] limits the bytes in memory that the socket has not accepted yet.
///
/// ```
///   responses -> [part, part, part ...] -> chunk -- resident --> channel, while it is writable
///                                            ^  |
///                                    worker -+  +-- not resident: wait
/// ```
@OwnedBy("the connection's event loop")
public final class ResponseStream implements ResponseQueue {
    /// The number of bytes that a worker thread loads from disk at once. It is larger than a chunk,
    /// so that the next chunks are being read while the current one is sent.
    private static final long LOAD_BYTES = 1024 * 1024;

    private final ByteBufAllocator allocator;
    private final ResponseSocket socket;
    private final SendWindow window;
    private final ColdReads coldReads;
    private final Consumer<Runnable> loop;
    private final LongSupplier nanoTime;
    private final ArrayDeque<FramePart> waiting = new ArrayDeque<>();
    private @Nullable FileRangeSender range;
    // The sender of the first waiting part, if that part has pooled records and is being sent.
    private @Nullable PooledSender pooled;
    private boolean loading;
    private boolean awaitsDrain;
    private boolean closed;

    // The number of parts that were added, and the number of them that were written to the channel.
    private long added;
    private long written;

    private long diskNanos;

    /// @param loop runs a task on the connection's event loop, even after the loop has shut down
    /// @param nanoTime the clock
    public ResponseStream(
            ByteBufAllocator allocator,
            ResponseSocket socket,
            SendWindow window,
            ColdReads coldReads,
            Consumer<Runnable> loop,
            LongSupplier nanoTime) {
        this.allocator = allocator;
        this.socket = socket;
        this.window = window;
        this.coldReads = coldReads;
        this.loop = loop;
        this.nanoTime = nanoTime;
    }

    @Override
    public void add(OutgoingResponse response) {
        if (closed) {
            discard(response);
        } else {
            List<FramePart> parts = response.encode(allocator);
            try {
                waiting.addAll(window.admit(parts, response.takeCharge()));
            } catch (OutOfMemoryError e) {
                OutgoingResponse.release(parts);
                throw e;
            }
            added += parts.size();
        }
    }

    /// Returns the total time that responses have waited for disk reads.
    public long diskNanos() {
        return diskNanos;
    }

    /// Returns the number of parts added so far. The most recently added response has been written
    /// once [#written()] reaches this value.
    public long added() {
        return added;
    }

    /// Returns the number of parts that have been written to the channel.
    public long written() {
        return written;
    }

    @Override
    public void whenWritten(Runnable task) {
        window.whenQueueEmpty(task);
    }

    @Override
    public void discard(OutgoingResponse response) {
        response.discard();
    }

    @Override
    public boolean isEmpty() {
        return waiting.isEmpty() && range == null;
    }

    /// Returns the unwritten bytes of the part that is being sent.
    public long remainingBytes() {
        if (range != null) {
            return range.remainingBytes();
        }
        if (pooled != null) {
            return pooled.remainingBytes();
        }
        return waiting.peek() instanceof FramePart.Bytes(ByteBuf bytes) ? bytes.readableBytes() : 0;
    }

    /// Whether the responses hold memory that other connections need.
    public boolean holdsScarceMemory() {
        for (FramePart part : waiting) {
            if (part instanceof FramePart.Records(PooledRecords records) && records.isScarce()) {
                return true;
            }
        }
        return scarceCharge() != null;
    }

    /// Returns the first charge of a response on the heap that other requests need, or null.
    public @Nullable HeapCharge scarceCharge() {
        return window.scarceCharge();
    }

    @Override
    public void pump(Consumer<@Nullable IOException> onReady) throws IOException {
        boolean hasRoom = true;
        while (hasRoom && mayWrite() && !isEmpty()) {
            FileRangeSender file = range;
            hasRoom = file == null ? sendNextPart() : send(file, onReady);
        }
        if (isEmpty()) {
            window.onQueueEmpty();
        }
    }

    /// Ends the current write batch (see [SendWindow]) now if the socket has accepted all of it,
    /// and otherwise once it has.
    @Override
    public void flushed(Consumer<@Nullable IOException> onReady) {
        if (closed || awaitsDrain) {
            return;
        }
        if (socket.isDrained()) {
            onDrained(0, onReady);
        } else if (window.needsDrain()) {
            awaitsDrain = true;
            long sinceNanos = nanoTime.getAsLong();
            socket.whenDrained(() -> {
                awaitsDrain = false;
                onDrained(nanoTime.getAsLong() - sinceNanos, onReady);
            });
        }
    }

    private void onDrained(long waitedNanos, Consumer<@Nullable IOException> onReady) {

        window.onDrained(waitedNanos);
        if (!isEmpty() && mayWrite()) {
            onReady.accept(null);
        }
    }

    private boolean mayWrite() {
        return !closed && !loading && !awaitsDrain && socket.isWritable();
    }

    /// @return false if the write batch is full
    private boolean sendNextPart() {
        switch (waiting.element()) {
            case FramePart.Bytes(ByteBuf bytes) -> {
                int room = window.reserve(bytes.readableBytes());
                window.written(room);
                if (room == bytes.readableBytes()) {
                    waiting.remove();
                    written++;
                    socket.write(bytes);
                } else if (room > 0) {
                    socket.write(bytes.readRetainedSlice(room));
                } else {
                    return false;
                }
            }
            case FramePart.Records(PooledRecords records) -> {
                return send(records);
            }
            case FramePart.Records(RecordBytes records) -> {
                waiting.remove();
                range = new FileRangeSender(inFile(records));
            }
        }
        return true;
    }

    /// Writes the next chunk of the first waiting part.
    ///
    /// @return false if the write batch is full
    private boolean send(PooledRecords records) {
        if (pooled == null) {
            pooled = new PooledSender(records);
        }
        int room = window.reserve(pooled.remainingBytes());
        if (room == 0) {
            return false;
        }
        ByteBuf chunk = pooled.next(allocator, room);
        window.written(chunk.readableBytes());
        if (pooled.remainingBytes() == 0) {
            pooled = null;
            waiting.remove();
            written++;
            records.release();
        }
        socket.write(chunk);
        return true;
    }

    /// Casts the records to [FileRecords]. Other records in memory never get here, because they are
    /// encoded with the response instead of forming a separate part.
    private static FileRecords inFile(RecordBytes records) {
        if (records instanceof FileRecords inFile) {
            return inFile;
        }
        throw new IllegalArgumentException("Cannot send records of type " + records.getClass());
    }

    @Override
    public void close() {
        closed = true;
        waiting.forEach(OutgoingResponse::release);
        waiting.clear();
        pooled = null;
        window.close();
        if (!loading) {
            releaseRange();
        }
    }

    /// @return false if the write batch is full
    private boolean send(FileRangeSender file, Consumer<@Nullable IOException> onReady)
            throws IOException {
        if (file.remainingBytes() == 0) {
            releaseRange();
            written++;
            return true;
        }
        Channel channel = socket.zeroCopyChannel();
        if (channel == null || file.isCopied()) {
            int bytes = window.reserve(Math.min(file.nextBytes(), socket.copyBytesMax()));
            if (bytes == 0) {
                return false;
            }
            copy(file, bytes, onReady);
        } else {
            transfer(channel, file, onReady);
        }
        if (file.remainingBytes() == 0 && file.isLong()) {
            coldReads.prefetch(file.lease(), file.nextPosition());
        }
        return true;
    }

    private void copy(FileRangeSender file, int bytes, Consumer<@Nullable IOException> onReady)
            throws IOException {
        ByteBuf chunk = file.nextCopy(allocator, bytes);
        if (chunk == null) {
            load(file, onReady);
        } else {
            window.written(bytes);
            socket.write(chunk);
        }
    }

    private void transfer(
            Channel channel, FileRangeSender file, Consumer<@Nullable IOException> onReady)
            throws IOException {
        RecordsRegion chunk = file.nextRegion();
        if (chunk == null) {
            load(file, onReady);
        } else {
            channel.write(chunk)
                    .addListener(write -> onTransferred(channel, file, write.cause(), onReady));
        }
    }

    /// Runs before any later byte is sent, so a response whose file changed during a transfer stays
    /// incomplete.
    private static void onTransferred(
            Channel channel,
            FileRangeSender file,
            @Nullable Throwable failure,
            Consumer<@Nullable IOException> onReady) {
        if (file.isTruncated()) {
            onReady.accept(file.truncation());
        } else if (failure != null) {
            channel.pipeline().fireExceptionCaught(failure);
        }
    }

    private void load(FileRangeSender file, Consumer<@Nullable IOException> onReady) {
        loading = true;
        long sinceNanos = nanoTime.getAsLong();
        long from = file.nextPosition();
        long bytes = Math.min(LOAD_BYTES, file.remainingBytes());
        coldReads.load(
                file.lease(),
                from,
                bytes,
                file::onDiskError,
                failure ->
                        loop.accept(() -> {
                            loading = false;
                            diskNanos += nanoTime.getAsLong() - sinceNanos;
                            if (closed) {
                                releaseRange();
                                return;
                            }
                            file.loaded();
                            coldReads.prefetch(file.lease(), from + bytes);
                            onReady.accept(failure);
                        }));
    }

    private void releaseRange() {
        FileRangeSender released = range;
        range = null;
        if (released != null) {
            released.release();
        }
    }
}
