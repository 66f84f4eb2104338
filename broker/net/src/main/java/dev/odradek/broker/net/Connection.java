package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.net.frame.FrameAssembler;
import dev.odradek.broker.net.frame.ReadGate;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.loop.LoopChoice;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.Nullable;

/// One client connection, as the node watches over it.
@OwnedBy("the connection's event loop")
final class Connection {
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long BUSY_NANOS = 1_000 * NANOS_PER_MS;
    private static final long UNREAD_SECONDS = 10;

    private final Channel channel;
    private final ConnectionState state;
    private final ListenerBinding listener;
    private final LoopChoice.Stay stay;
    private final ReadGate gate;
    private final FrameAssembler assembler;
    private final RequestFlow flow;
    private long unsentBefore;
    private volatile long lastActivityNanos;

    Connection(
            Channel channel,
            ConnectionState state,
            ListenerBinding listener,
            LoopChoice.Stay stay,
            ReadGate gate,
            FrameAssembler assembler,
            RequestFlow flow) {
        this.channel = channel;
        this.state = state;
        this.listener = listener;
        this.stay = stay;
        this.gate = gate;
        this.assembler = assembler;
        this.flow = flow;
        this.lastActivityNanos = assembler.lastReadNanos();
    }

    Channel channel() {
        return channel;
    }

    /// What the client calls itself; any thread.
    ClientSoftware software() {
        return state.software();
    }

    /// The listener it came in through.
    ListenerBinding listener() {
        return listener;
    }

    /// When a byte last moved, as of the last look; any thread.
    long lastActivityNanos() {
        return lastActivityNanos;
    }

    /// Closes the connection when it is idle for too long, has stopped in the middle of a request,
    /// or holds scarce memory without reading. It is busy when a byte has moved in the last second,
    /// or it waits for the broker.
    ///
    /// @param idleMs -1 for no limit
    void check(long nowNanos, long idleMs) {
        noteActivity(nowNanos);
        stay.busy(nowNanos - lastActivityNanos < BUSY_NANOS);
        String complaint = assembler.complaint(nowNanos);
        if (complaint != null) {
            close(CloseReason.TOO_SLOW, complaint);
        } else if (nowNanos - lastActivityNanos > UNREAD_SECONDS * 1000 * NANOS_PER_MS
                && holdsScarceMemory()) {
            close(
                    CloseReason.MEMORY,
                    "it read no response for %d s, and other connections need the memory that it holds"
                            .formatted(UNREAD_SECONDS));
        } else if (idleMs >= 0 && nowNanos - lastActivityNanos > idleMs * NANOS_PER_MS) {
            close(CloseReason.IDLE, "idle for " + idleMs + " ms");
        }
    }

    /// Closes the connection at once.
    void close(CloseReason reason, String detail) {
        flow.close(reason, detail);
    }

    /// Takes no more requests, and closes once what was asked is answered.
    void finish() {
        gate.hold(ReadGate.Hold.STOPPED);
    }

    /// Whether every request is answered and every answer sent.
    boolean isQuiet() {
        return !flow.isWaiting() && flow.isWritten() && unsentBytes() == 0;
    }

    /// A client that does not read is not read either, so its other requests cannot finish.
    private boolean holdsScarceMemory() {
        return flow.holdsScarceMemory()
                || (gate.isHeld(ReadGate.Hold.UNSENT)
                        && assembler.holdsMemory()
                        && assembler.isMemoryShort());
    }

    /// Requests behind an unread response wait for the client.
    private boolean waitsForBroker() {
        return (flow.isWaiting() || gate.isHeld(ReadGate.Hold.MEMORY))
                && !gate.isHeld(ReadGate.Hold.UNSENT);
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

    /// What waits for the client to take it, less what is under way: changes when a byte moves.
    private long unsentBytes() {
        @Nullable ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long pending =
                buffer == null || buffer.isEmpty()
                        ? 0
                        : buffer.totalPendingWriteBytes() - buffer.currentProgress();
        return pending + flow.unwrittenBytes();
    }
}
