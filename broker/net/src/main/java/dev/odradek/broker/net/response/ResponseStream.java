package dev.odradek.broker.net.response;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.log.FileRecords;
import dev.odradek.log.PooledRecords;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.RecordBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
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
public final class ResponseStream {
    /// The number of bytes that a worker thread loads from disk at once. It is larger than a chunk,
    /// so that the next chunks are being read while the current one is sent.
    private static final long LOAD_BYTES = 1024 * 1024;

    private final ByteBufAllocator allocator;
    private final boolean supportsZeroCopy;
    private final SendWindow window;
    private final ColdReads coldReads;
    private final Consumer<Runnable> loop;
    private final LongSupplier nanoTime;
    private final ArrayDeque<FramePart> waiting = new ArrayDeque<>();
    private @Nullable FileRangeSender range;
    // The sender of the first waiting part, if that part has pooled records and is being sent.
    private @Nullable PooledSender pooled;
    private @Nullable Runnable onAllWritten;
    private boolean loading;
    private boolean awaitsDrain;
    private boolean closed;

    // The number of parts that were added, and the number of them that were written to the channel.
    private long added;
    private long written;

    private long diskNanos;

    /// @param supportsZeroCopy whether the channel supports zero-copy transfer from files, which
    ///   TLS does not
    /// @param loop runs a task on the connection's event loop, even after the loop has shut down
    /// @param nanoTime the clock
    public ResponseStream(
            ByteBufAllocator allocator,
            boolean supportsZeroCopy,
            SendWindow window,
            ColdReads coldReads,
            Consumer<Runnable> loop,
            LongSupplier nanoTime) {
        this.allocator = allocator;
        this.supportsZeroCopy = supportsZeroCopy;
        this.window = window;
        this.coldReads = coldReads;
        this.loop = loop;
        this.nanoTime = nanoTime;
    }

    /// Appends a response to the queue. [#pump] writes it.
    public void add(OutgoingResponse response) {
        if (closed) {
            discard(response);
        } else {
            List<FramePart> parts = response.encode(allocator);
            try {
                waiting.addAll(window.admit(parts));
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

    /// Runs `task` once everything that was added has been written.
    public void whenWritten(Runnable task) {
        onAllWritten = task;
    }

    /// Releases the resources of `response`.
    public void discard(OutgoingResponse response) {
        response.discard(allocator);
    }

    /// Whether everything that was added has been written.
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
        return window.holdsScarceMemory();
    }

    /// Writes as much as possible now, without flushing.
    ///
    /// @param onReady called on the event loop after a wait for the disk, with the read failure or
    ///   with null on success
    /// @throws IOException if records cannot be read; part of the frame may have been written, so
    ///   the connection must be closed
    public void pump(ChannelHandlerContext context, Consumer<@Nullable IOException> onReady)
            throws IOException {
        boolean hasRoom = true;
        while (hasRoom && mayWrite(context) && !isEmpty()) {
            FileRangeSender file = range;
            hasRoom = file == null ? sendNextPart(context) : send(context, file, onReady);
        }
        if (isEmpty()) {
            window.onQueueEmpty();
            Runnable task = onAllWritten;
            onAllWritten = null;
            if (task != null) {
                task.run();
            }
        }
    }

    /// Called after the channel was flushed. Ends the current write batch (see [SendWindow]) now if
    /// the socket has accepted all of it, and otherwise once it has.
    ///
    /// @param onReady called when the next write batch can begin
    public void flushed(ChannelHandlerContext context, Consumer<@Nullable IOException> onReady) {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        if (closed || awaitsDrain || buffer == null) {
            return;
        }
        if (buffer.totalPendingWriteBytes() == 0) {
            onDrained(context, 0, onReady);
        } else if (window.needsDrain()) {
            awaitsDrain = true;
            long sinceNanos = nanoTime.getAsLong();
            context.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(write -> {
                        // After a failed write the channel is closed, which releases the
                        // SendWindow's memory.
                        if (write.isSuccess()) {
                            awaitsDrain = false;
                            onDrained(context, nanoTime.getAsLong() - sinceNanos, onReady);
                        }
                    });
        }
    }

    private void onDrained(
            ChannelHandlerContext context,
            long waitedNanos,
            Consumer<@Nullable IOException> onReady) {
        window.onDrained(waitedNanos);
        if (!isEmpty() && mayWrite(context)) {
            onReady.accept(null);
        }
    }

    private boolean mayWrite(ChannelHandlerContext context) {
        return !closed && !loading && !awaitsDrain && context.channel().isWritable();
    }

    /// @return false if the write batch is full
    private boolean sendNextPart(ChannelHandlerContext context) {
        switch (waiting.element()) {
            case FramePart.Bytes(ByteBuf bytes) -> {
                int room = window.reserve(bytes.readableBytes());
                window.written(room);
                if (room == bytes.readableBytes()) {
                    waiting.remove();
                    written++;
                    write(context, bytes);
                } else if (room > 0) {
                    write(context, bytes.readRetainedSlice(room));
                } else {
                    return false;
                }
            }
            case FramePart.Records(PooledRecords records) -> {
                return send(context, records);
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
    private boolean send(ChannelHandlerContext context, PooledRecords records) {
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
        write(context, chunk);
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

    /// Releases everything, after the connection has closed.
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
    private boolean send(
            ChannelHandlerContext context,
            FileRangeSender file,
            Consumer<@Nullable IOException> onReady)
            throws IOException {
        if (file.remainingBytes() == 0) {
            releaseRange();
            written++;
            return true;
        }
        boolean isCopied = file.isCopied(supportsZeroCopy);
        int bytes = isCopied ? window.reserve(file.nextBytes()) : file.nextBytes();
        if (bytes == 0) {
            return false;
        }
        Object chunk = isCopied ? file.nextCopy(allocator, bytes) : file.nextRegion();
        if (chunk == null) {
            load(file, onReady);
            return true;
        }
        if (isCopied) {
            window.written(bytes);
            write(context, chunk);
        } else {
            context.write(chunk)
                    .addListener(write -> onTransferred(context, file, write.cause(), onReady));
        }
        if (file.remainingBytes() == 0 && file.isLong()) {
            coldReads.prefetch(file.lease(), file.nextPosition());
        }
        return true;
    }

    /// Runs before any later byte is sent, so a response whose file changed during a transfer stays
    /// incomplete.
    private static void onTransferred(
            ChannelHandlerContext context,
            FileRangeSender file,
            @Nullable Throwable failure,
            Consumer<@Nullable IOException> onReady) {
        if (file.isTruncated()) {
            onReady.accept(file.truncation());
        } else if (failure != null) {
            context.pipeline().fireExceptionCaught(failure);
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

    private static void write(ChannelHandlerContext context, Object message) {
        var _ = context.write(message, context.voidPromise());
    }
}
