package dev.odradek.broker.net.frame;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.frame.FrameBudget.Reservation;
import dev.odradek.broker.pipeline.ReadGate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Splits the bytes of a connection into frames: an int32 length, followed by that many bytes.
///
/// ```
/// nothing buffered --read--> complete frames: passed on as slices of the read buffer
///                     \----> a partial frame: moved to its own buffer, into which the kernel
///                            writes the rest; grown as bytes arrive until it fits the frame
/// ```
///
/// A frame is always one contiguous buffer. The buffer is at most four times the size of the bytes
/// received, or as large as the connection's previous frame, unless [FrameBudget] can only grant a
/// reservation for the whole frame. The connection is not read while no memory is available.
@OwnedBy("the connection's event loop")
public final class FrameAssembler extends ChannelInboundHandlerAdapter {
    /// The minimum size of the buffer for a partial frame.
    private static final int MIN_BUFFER_BYTES = 1024;

    /// The maximum ratio of a buffer's size to the bytes received.
    private static final int GROWTH = 4;

    /// Frames up to this size are allocated in full if the client's previous frame was as large.
    public static final int MAX_PREALLOCATED_BYTES = 2 * 1024 * 1024;

    private static final int LENGTH_AND_KEY_BYTES = Integer.BYTES + Short.BYTES;

    private final Clock clock;
    private final FrameBudget.Share share;
    private final ReadGate gate;
    private final FrameSink sink;
    private final int maxPreallocatedBytes;
    private final SenderProgress progress = new SenderProgress();
    private int frameBytesMax;

    /// Bytes that have not been passed on yet. The reader index is at a length prefix.
    private @Nullable ByteBuf input;

    /// Bytes that follow `input` in separate buffers, such as decrypted TLS records.
    private final ArrayDeque<ByteBuf> backlog = new ArrayDeque<>(1);

    /// The memory reservation of `input`, if this class allocated that buffer.
    private @Nullable Reservation reservation;

    private boolean isDisconnected;
    private boolean isClosed;
    private int previousFrameBytes;
    private long lastReadNanos;

    /// @param frameBytesMax the maximum frame size
    /// @param maxPreallocatedBytes frames up to this size are allocated in full if the previous
    ///   frame was as large
    public FrameAssembler(
            Clock clock,
            FrameBudget.Share share,
            ReadGate gate,
            FrameSink sink,
            int frameBytesMax,
            int maxPreallocatedBytes) {
        this.clock = clock;
        this.share = share;
        this.gate = gate;
        this.sink = sink;
        this.frameBytesMax = frameBytesMax;
        this.maxPreallocatedBytes = maxPreallocatedBytes;
        this.lastReadNanos = clock.nanoTime();
    }

    /// Changes the maximum frame size, for example after successful authentication.
    public void frameBytesMax(int bytes) {
        frameBytesMax = bytes;
    }

    public long lastReadNanos() {
        return lastReadNanos;
    }

    /// Returns the partly filled buffer that the next read should fill, or null.
    @Nullable ByteBuf partialBuffer() {
        return reservation != null && input != null && input.isWritable() && backlog.isEmpty()
                ? input
                : null;
    }

    /// Counts bytes that were read from the socket.
    void received(int bytes) {
        progress.received(bytes);
    }

    /// Whether any connection is waiting for memory.
    public boolean isMemoryExhausted() {
        return share.isMemoryExhausted();
    }

    /// Whether the connection's requests hold memory beyond the [FrameBudget#FREE_BYTES] that any
    /// request may use without waiting.
    public boolean holdsMemory() {
        return (reservation != null && reservation.frameClass() != null) || share.holdsMemory();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // compares the identity of the buffer, not its content
    public void channelRead(ChannelHandlerContext context, Object message) {
        var read = (ByteBuf) message;
        lastReadNanos = clock.nanoTime();
        if (isClosed || input == read) {
            read.release(); // This releases the extra reference that was taken for the read.
        } else if (input == null && backlog.isEmpty()) {
            input = read;
        } else {
            backlog.add(read);
        }
        drain(context.alloc());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        // A producer with acks=0 may close right after its last request, so the buffered requests
        // are still passed on. They do not wait for the budget, because they are already in memory.
        isDisconnected = true;
        share.cancelWait();
        gate.lift(ReadGate.Hold.MEMORY);
        drain(context.alloc());
        close();
        context.fireChannelInactive();
    }

    /// Resumes passing on frames after the [ReadGate] has paused reading for `heldNanos`.
    public void resume(ByteBufAllocator allocator, long heldNanos) {
        // The time for which reading was paused is not counted as request queue time: requests that
        // arrived meanwhile were waiting for their quota or for earlier requests, not for this
        // node.
        lastReadNanos += heldNanos;
        if (reservation != null) {
            progress.restart(clock.nanoTime());
        }
        drain(allocator);
    }

    /// Checks that an incomplete request is still making progress. Time during which the connection
    /// was not read does not count.
    ///
    /// @return the reason to close the connection, or null
    public @Nullable String stallReason(long nowNanos) {
        if (reservation == null || !gate.isOpen()) {
            progress.restart(nowNanos);
            return null;
        }
        progress.check(nowNanos);
        if (progress.isStalled(nowNanos)) {
            return "timed out receiving a request: fewer than %d bytes arrived in %d s"
                    .formatted(SenderProgress.STEP_BYTES, SenderProgress.STEP_SECONDS);
        }
        if (progress.isSilent(nowNanos)
                && reservation.frameClass() != null
                && isMemoryExhausted()) {
            return ("the client sent nothing for %d s, and other requests are waiting for the"
                            + " memory that its incomplete request holds")
                    .formatted(SenderProgress.SILENT_SECONDS);
        }
        return null;
    }

    /// Discards all buffered bytes. No further frames are passed on.
    void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (input != null) {
            input.release();
            input = null;
        }
        backlog.forEach(ByteBuf::release);
        backlog.clear();
        share.cancelWait();
        release(takeReservation());
    }

    private void drain(ByteBufAllocator allocator) {
        while (gate.isOpen()) {
            if (input == null) {
                input = backlog.poll();
            }
            ByteBuf from = input;
            if (from == null || !advance(allocator, from)) {
                return;
            }
        }
    }

    /// Passes on one frame, or moves bytes from the backlog into the incomplete frame.
    ///
    /// @return false if no further progress is possible now
    private boolean advance(ByteBufAllocator allocator, ByteBuf from) {
        int arrived = from.readableBytes();
        if (arrived == 0) {
            from.release();
            input = null;
            return true;
        }
        int neededBytes = MIN_BUFFER_BYTES;
        if (arrived >= Integer.BYTES) {
            int length = from.getInt(from.readerIndex());
            if (length < 0 || length > frameBytesMax) {
                rejectLength(length);
                return false;
            }
            if (!sink.admits(length)) {
                return false;
            }
            if (arrived - Integer.BYTES >= length) {
                return emitFrame(from, length);
            }
            neededBytes = Math.clamp((long) Integer.BYTES + length, 0, Integer.MAX_VALUE);
        }
        ByteBuf target =
                reservation != null && from.isWritable()
                        ? from
                        : grow(allocator, from, neededBytes);
        return target != null && fill(target);
    }

    private boolean emitFrame(ByteBuf from, int length) {
        Reservation memory = takeReservation();
        if (memory == null && length > FrameBudget.FREE_BYTES) {
            // The frame arrived in a single read. It needs no buffer, but must not start while the
            // budget is exceeded.
            memory = reserve(from, Integer.BYTES + length, Integer.BYTES + length);
            if (memory == null) {
                return false;
            }
        }
        from.skipBytes(Integer.BYTES);
        ByteBuf frame;
        if (from.readableBytes() == length) {
            frame = from;
            input = null;
        } else {
            frame = from.readRetainedSlice(length);
        }
        previousFrameBytes = Math.min(Integer.BYTES + length, maxPreallocatedBytes);
        try {
            sink.onFrame(frame, lastReadNanos);
        } finally {
            // Release the reservation only after the sink has charged the frame to the budget.
            // Otherwise a waiting request could be granted memory that is still in use.
            release(memory);
        }
        return true;
    }

    private void rejectLength(int length) {
        String problem =
                length < 0
                        ? "Invalid receive (size = " + length + ")"
                        : "Invalid receive (size = "
                                + length
                                + " larger than "
                                + frameBytesMax
                                + ")";
        close();
        sink.onFatalError(CloseReason.FRAME_SIZE, problem + FrameHint.of(length));
    }

    /// Moves a partial frame into a larger buffer.
    ///
    /// @return the new buffer, or null if no memory is available
    private @Nullable ByteBuf grow(ByteBufAllocator allocator, ByteBuf partial, int neededBytes) {
        int wantedBytes = (int) Math.min(neededBytes, allowedBytes(partial.readableBytes()));
        Reservation larger =
                wantedBytes <= FrameBudget.FREE_BYTES
                        ? share.reserveFree(wantedBytes)
                        : reserve(partial, neededBytes, wantedBytes);
        if (larger == null) {
            return null;
        }
        Reservation smaller = reservation;
        reservation = larger;
        try {
            if (larger.bufferBytes() > DirectMemory.bufferBytesMax()) {
                rejectOversized(neededBytes);
                return null;
            }
            if (smaller == null) {
                progress.restart(lastReadNanos);
            }
            ByteBuf buffer = allocator.directBuffer(larger.bufferBytes(), larger.bufferBytes());
            input = buffer.writeBytes(partial);
            partial.release();
            return buffer;
        } finally {
            release(smaller);
        }
    }

    private long allowedBytes(int arrived) {
        // The buffer stays minimal until the API key has arrived, because the key determines the
        // request's FrameClass, which a larger reservation needs.
        return arrived < LENGTH_AND_KEY_BYTES
                ? MIN_BUFFER_BYTES
                : Math.max((long) GROWTH * arrived, Math.max(previousFrameBytes, MIN_BUFFER_BYTES));
    }

    private @Nullable Reservation reserve(ByteBuf frame, int neededBytes, int wantedBytes) {
        if (isDisconnected) {
            long arrived =
                    frame.readableBytes()
                            + backlog.stream().mapToLong(ByteBuf::readableBytes).sum();
            return arrived < neededBytes ? null : share.reserveFree(neededBytes);
        }
        short apiKey = frame.getShort(frame.readerIndex() + Integer.BYTES);
        Reservation granted = share.reserve(apiKey, neededBytes, wantedBytes);
        if (granted == null) {
            gate.hold(ReadGate.Hold.MEMORY);
        }
        return granted;
    }

    private void rejectOversized(int frameBytes) {
        close();
        sink.onFatalError(
                CloseReason.MEMORY,
                ("a request of %d bytes does not fit in direct memory; raise"
                                + " -XX:MaxDirectMemorySize")
                        .formatted(frameBytes));
    }

    /// Copies bytes from the first buffer of the backlog into `target`.
    ///
    /// @return false if the backlog is empty
    private boolean fill(ByteBuf target) {
        ByteBuf next = backlog.peek();
        if (next == null) {
            return false;
        }
        target.writeBytes(next, Math.min(target.writableBytes(), next.readableBytes()));
        if (!next.isReadable()) {
            backlog.remove().release();
        }
        return true;
    }

    private @Nullable Reservation takeReservation() {
        Reservation taken = reservation;
        reservation = null;
        return taken;
    }

    private void release(@Nullable Reservation memory) {
        if (memory != null) {
            share.release(memory);
        }
    }
}
