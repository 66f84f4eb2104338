package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.broker.net.frame.FrameAssembler;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.loop.EventLoopChooser;
import dev.odradek.broker.net.response.ResponseStream;
import dev.odradek.broker.pipeline.ReadGate;
import dev.odradek.broker.pipeline.RequestPipeline;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One client connection, monitored for idleness, stalls and memory use.
@OwnedBy("the connection's event loop")
final class Connection {
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long BUSY_NANOS = 1_000 * NANOS_PER_MS;
    private static final long UNREAD_SECONDS = 10;

    private final Channel channel;
    private final ConnectionState state;
    private final ListenerBinding listener;
    private final EventLoopChooser.Assignment assignment;
    private final ReadGate gate;
    private final FrameAssembler assembler;
    private final RequestPipeline<?> pipeline;
    private final ResponseStream responses;
    private long unsentBefore;
    private @Nullable HeapCharge scarceCharge;
    private long scarceSinceNanos;
    private volatile long lastActivityNanos;

    Connection(
            Channel channel,
            ConnectionState state,
            ListenerBinding listener,
            EventLoopChooser.Assignment assignment,
            ReadGate gate,
            FrameAssembler assembler,
            RequestPipeline<?> pipeline,
            ResponseStream responses) {
        this.channel = channel;
        this.state = state;
        this.listener = listener;
        this.assignment = assignment;
        this.gate = gate;
        this.assembler = assembler;
        this.pipeline = pipeline;
        this.responses = responses;
        this.lastActivityNanos = assembler.lastReadNanos();
    }

    Channel channel() {
        return channel;
    }

    /// Returns the client's software name and version. May be called on any thread.
    ClientSoftware software() {
        return state.software();
    }

    /// Returns the listener that accepted the connection.
    ListenerBinding listener() {
        return listener;
    }

    /// Returns the time of the last read or write, as of the last check. May be called on any
    /// thread.
    long lastActivityNanos() {
        return lastActivityNanos;
    }

    /// Closes the connection if it has been idle for too long, has stalled in the middle of a
    /// request, or holds memory that other connections need, either for long or while its client is
    /// not reading responses. Also reports to [EventLoopChooser] whether the connection is busy,
    /// that is, it transferred data in the last second or is waiting for the broker.
    ///
    /// @param idleMs the maximum idle time; -1 for no limit
    void check(long nowNanos, long idleMs) {
        noteActivity(nowNanos);
        assignment.busy(nowNanos - lastActivityNanos < BUSY_NANOS);
        String stallReason = assembler.stallReason(nowNanos);
        if (stallReason != null) {
            close(CloseReason.TOO_SLOW, stallReason);
        } else if (nowNanos - lastActivityNanos > UNREAD_SECONDS * 1000 * NANOS_PER_MS
                && holdsScarceMemory()) {
            close(
                    CloseReason.MEMORY,
                    ("the client has not read a response for %d s, and other connections need"
                                    + " the memory that it holds")
                            .formatted(UNREAD_SECONDS));
        } else if (scarceHeapNanos(nowNanos) > HeapCharge.SCARCE_MS_MAX * NANOS_PER_MS) {
            close(
                    CloseReason.MEMORY,
                    ("a request or response has held or awaited heap for %d s, while the share of"
                                    + " its user was used up. Send fewer or smaller requests at a"
                                    + " time, or raise -Xmx")
                            .formatted(HeapCharge.SCARCE_MS_MAX / 1000));
        } else if (idleMs >= 0
                && nowNanos - lastActivityNanos > TimeUnit.MILLISECONDS.toNanos(idleMs)) {
            close(CloseReason.IDLE, "idle for " + idleMs + " ms");
        }
    }

    /// Closes the connection immediately.
    void close(CloseReason reason, String detail) {
        pipeline.close(reason, detail);
    }

    /// Stops reading requests, so that the connection can be closed once the pending responses are
    /// sent.
    void stopReading() {
        gate.hold(ReadGate.Hold.STOPPED);
    }

    /// Whether every request has completed and every response has been sent.
    boolean isDrained() {
        return !pipeline.isWaiting() && responses.isEmpty() && unsentBytes() == 0;
    }

    /// Whether the connection holds memory that other connections need. This includes the memory of
    /// a partly read request: the broker stops reading from a client that does not read its
    /// responses, so such a request cannot complete.
    private boolean holdsScarceMemory() {
        return responses.holdsScarceMemory()
                || (gate.isHeld(ReadGate.Hold.UNSENT)
                        && assembler.holdsMemory()
                        && assembler.isMemoryExhausted());
    }

    /// Returns the time for which the same request or response has had heap that others need. A
    /// long poll or a client that reads a few bytes at a time could otherwise keep it forever.
    private long scarceHeapNanos(long nowNanos) {
        HeapCharge scarce =
                responses.scarceCharge() instanceof HeapCharge unsent
                        ? unsent
                        : pipeline.scarceCharge();
        if (scarce == null || !scarce.equals(scarceCharge)) {
            scarceCharge = scarce;
            scarceSinceNanos = nowNanos;
        }
        return nowNanos - scarceSinceNanos;
    }

    /// Whether the connection is waiting for the broker. Requests queued behind an unread response
    /// are waiting for the client instead.
    private boolean waitsForBroker() {
        return (pipeline.isWaiting() || gate.isHeld(ReadGate.Hold.MEMORY))
                && !pipeline.hasUnsentResponses();
    }

    private void noteActivity(long nowNanos) {
        long lastRead = assembler.lastReadNanos();
        if (lastRead - lastActivityNanos > 0) {
            lastActivityNanos = lastRead;
        }
        long unsent = unsentBytes();
        if (unsent != unsentBefore || waitsForBroker()) {
            lastActivityNanos = nowNanos;
        }
        unsentBefore = unsent;
    }

    /// Returns the response bytes that have not been written to the socket yet. The value changes
    /// whenever a write makes progress.
    private long unsentBytes() {
        @Nullable ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long pending =
                buffer == null || buffer.isEmpty()
                        ? 0
                        : buffer.totalPendingWriteBytes() - buffer.currentProgress();
        return pending + responses.remainingBytes();
    }
}
