package dev.odradek.sim;

import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.task.TaskQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// The send buffer of a server's socket: it takes a stream of length-prefixed frames, and pushes
/// back in the middle of them.
///
/// Simulated frames are too small to fill a buffer of realistic size, so the positions at which the
/// buffer is full are drawn instead. A frame without such a position costs no additional task.
///
/// | the peer | the buffer is full | until |
/// | --- | --- | --- |
/// | reads slowly | once in every frame | its read delay has passed |
/// | is paused or cut off | in most large frames without [FileParts] | it can read again |
/// | is healthy | in a few large frames, several times | a millisecond later |
public final class SimSendBuffer {
    /// Heartbeats and votes are smaller.
    private static final int LARGE_FRAME_BYTES = 128;

    private static final int HEALTHY_FRAMES_PER_SPLIT = 16;
    private static final int STALLED_FRAMES_PER_FIT = 8;
    private static final int STOPS_PER_FRAME_MAX = 3;
    private static final long PROBE_MS_MAX = 200;

    private final SimSocket socket;
    private final TaskQueue loop;
    private final RandomGenerator random;
    private final UnaryOperator<ByteBuf> filter;
    private final Runnable onRoom;
    private final ArrayDeque<Stop> stops = new ArrayDeque<>();
    // One element for each announced frame that has not been sent.
    private final ArrayDeque<FileParts> fileParts = new ArrayDeque<>();
    // The written bytes from the start of the first frame that has not been sent in full.
    private final ByteBuf unsent = Unpooled.buffer();
    // Positions in the stream: announced >= written >= accepted.
    private long announced;
    private long written;
    private long accepted;
    private boolean awaitsPeer;

    /// The parts of a frame that are sent from files with zero copy.
    @FunctionalInterface
    public interface FileParts {
        FileParts NONE = _ -> List.of();

        /// Makes these parts of the frame's payload follow the pages of their files.
        List<SharedPages> share(ByteBuf payload);
    }

    /// A position in the stream at which the buffer is full for at least `delayMs`.
    private record Stop(long position, long delayMs) {}

    /// @param connection as passed to [SimAcceptor#accept]
    /// @param filter returns the payload to send for that of a complete frame
    /// @param onRoom runs on `loop` when the peer has read from a full buffer; it must [#flush]
    public SimSendBuffer(
            PeerConnection connection,
            TaskQueue loop,
            UnaryOperator<ByteBuf> filter,
            Runnable onRoom) {
        this.socket = (SimSocket) connection;
        this.loop = loop;
        this.random = socket.host().network().random();
        this.filter = filter;
        this.onRoom = onRoom;
    }

    /// Announces the next frame, before any of it is written.
    ///
    /// @param sizeBytes includes the length prefix
    /// @param mayBeReadSlowly whether [SimHost#readDelayMs(long)] applies to it
    public void announce(int sizeBytes, boolean mayBeReadSlowly, FileParts parts) {
        fileParts.add(parts);
        long start = announced;
        announced += sizeBytes;
        long delayMs = mayBeReadSlowly ? socket.peerReadDelayMs() : 0;
        if (delayMs > 0) {
            stops.add(new Stop(random.nextLong(start + 1, announced), delayMs));
        } else if (sizeBytes >= LARGE_FRAME_BYTES
                && (socket.isPeerStalled()
                        ? !fitsWhileStalled(parts)
                        : random.nextInt(HEALTHY_FRAMES_PER_SPLIT) == 0)) {
            random.longs(1 + random.nextInt(STOPS_PER_FRAME_MAX), start + 1, announced)
                    .sorted()
                    .forEach(position -> stops.add(new Stop(position, 1)));
        }
    }

    /// Only the pages of a frame that has left in full can change unnoticed, so most of those fit.
    private boolean fitsWhileStalled(FileParts parts) {
        boolean isRareCase = random.nextInt(STALLED_FRAMES_PER_FIT) == 0;
        return parts.equals(FileParts.NONE) ? isRareCase : !isRareCase;
    }

    /// Returns the number of bytes that can be written before the buffer is full.
    public int roomBytes() {
        return Math.clamp(limit() - written, 0, Integer.MAX_VALUE);
    }

    /// Queues and releases `bytes`. Those beyond [#roomBytes] wait in the memory of the process.
    public void write(ByteBuf bytes) {
        written += bytes.readableBytes();
        unsent.writeBytes(bytes);
        bytes.release();
    }

    /// Whether the operating system has accepted all written bytes.
    public boolean isDrained() {
        return accepted == written;
    }

    /// Accepts the written bytes that fit, and sends the frames that they complete.
    public void flush() {
        accepted = Math.min(written, limit());
        while (hasAcceptedFrame()) {
            int sizeBytes = unsent.readInt();
            socket.send(filter.apply(unsent.readRetainedSlice(sizeBytes)), fileParts.remove());
        }
        unsent.discardSomeReadBytes();
        if (accepted == limit() && !awaitsPeer) {
            awaitsPeer = true;
            loop.schedule(stops.element().delayMs(), this::probe);
        }
    }

    private boolean hasAcceptedFrame() {
        long payloadBytes = unsent.readableBytes() - (written - accepted) - Integer.BYTES;
        return payloadBytes >= 0 && payloadBytes >= unsent.getInt(unsent.readerIndex());
    }

    private long limit() {
        return stops.isEmpty() ? Long.MAX_VALUE : stops.element().position();
    }

    private void probe() {
        if (socket.isPeerStalled()) {
            loop.schedule(random.nextLong(1, PROBE_MS_MAX), this::probe);
            return;
        }
        awaitsPeer = false;
        stops.remove();
        onRoom.run();
    }
}
