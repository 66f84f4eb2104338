package dev.odradek.broker.net.outbound;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.frame.ChannelReadGate;
import dev.odradek.broker.net.frame.FrameAssembler;
import dev.odradek.broker.net.frame.FrameBudget;
import dev.odradek.broker.net.frame.FrameClass;
import dev.odradek.broker.net.frame.FrameSink;
import dev.odradek.broker.pipeline.ReadGate;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection to another node, starting with the first connection attempt.
///
/// ```
///   RESOLVING -> CONNECTING --accepted--> OPEN -> CLOSED
///                 ^     \--refused or unreachable--^
///                 \_ next address of the host
/// ```
@OwnedBy("the connection's event loop")
final class SocketConnection implements PeerConnection, FrameSink {
    private static final Logger log = LoggerFactory.getLogger(SocketConnection.class);
    private static final BugLog bugs = new BugLog(log);

    /// The maximum response size. Buffers grow as bytes arrive, so a high limit costs nothing.
    private static final int MAX_FRAME_BYTES = 1024 * 1024 * 1024;

    /// ECONNREFUSED, as it appears in the messages of Netty's epoll transport.
    private static final String REFUSED_NATIVE = "(-111)";

    private static final String ANY_NATIVE = "error(-";

    private final PeerAddress address;
    private final TaskQueue loop;
    private final PeerEvents events;
    private final Clock clock;

    /// Frames that were passed to [#send] before the connection was open. They are written when it
    /// opens.
    private final ArrayDeque<ByteBuf> pendingFrames = new ArrayDeque<>();

    private @Nullable Channel channel;
    private @Nullable ReadGate gate;
    private boolean open;
    private boolean isClosed;
    private boolean flushScheduled;

    SocketConnection(PeerAddress address, TaskQueue loop, PeerEvents events, Clock clock) {
        this.address = address;
        this.loop = loop;
        this.events = events;
        this.clock = clock;
    }

    /// Tries the addresses in order until a connection succeeds.
    void open(Bootstrap bootstrap, List<InetAddress> addresses) {
        tryNext(bootstrap, new ArrayDeque<>(addresses), !addresses.isEmpty());
    }

    @Override
    public void send(ByteBuf frame) {
        loop.checkOwner();
        Channel current = channel;
        if (isClosed) {
            frame.release();
        } else if (open && current != null) {
            write(current, frame);
        } else {
            pendingFrames.add(frame);
        }
    }

    @Override
    public void close() {
        loop.checkOwner();
        closeSilently();
    }

    @Override
    public void onFrame(ByteBuf frame, long receivedNanos) {
        try {
            if (!isClosed) {
                events.onFrame(frame);
            }
        } finally {
            frame.release();
        }
    }

    @Override
    public void onFatalError(CloseReason reason, String detail) {
        log.warn(
                "Closing the connection to {} after an invalid response frame: {}",
                address,
                detail);
        closeAndNotify(PeerEvents.DisconnectCause.RESET);
    }

    /// Returns the assembler that splits the bytes of `newChannel` into frames.
    FrameAssembler assembler(Channel newChannel) {
        var reads = new ChannelReadGate(newChannel, clock, _ -> {});
        gate = reads;
        // The budget is unlimited, because only requested responses arrive and the requester bounds
        // their size.
        FrameBudget.Share share =
                new FrameBudget(Long.MAX_VALUE).share(FrameClass.Origin.CLUSTER, () -> {});
        return new FrameAssembler(clock, share, reads, this, MAX_FRAME_BYTES, MAX_FRAME_BYTES);
    }

    /// Returns the handler that is notified when `newChannel` closes or fails.
    ChannelHandler lifecycleHandler(Channel newChannel) {
        return new LifecycleHandler(newChannel);
    }

    private void tryNext(
            Bootstrap bootstrap, ArrayDeque<InetAddress> remaining, boolean allRefused) {
        if (isClosed) {
            return;
        }
        InetAddress next = remaining.poll();
        if (next == null) {
            closeAndNotify(
                    allRefused
                            ? PeerEvents.DisconnectCause.REFUSED
                            : PeerEvents.DisconnectCause.UNREACHABLE);
            return;
        }
        var opening = bootstrap.connect(new InetSocketAddress(next, address.port()));
        channel = opening.channel();
        opening.addListener(_ -> {
            Throwable failure = opening.cause();
            if (failure == null) {
                opened(opening.channel());
            } else {
                log.debug(
                        "Connection to {} could not be established: {}",
                        address,
                        failure.toString());
                tryNext(bootstrap, remaining, allRefused && isConnectionRefused(failure));
            }
        });
    }

    private void opened(Channel current) {
        if (isClosed) {
            var _ = current.close();
            return;
        }
        open = true;
        for (ByteBuf frame = pendingFrames.poll(); frame != null; frame = pendingFrames.poll()) {
            write(current, frame);
        }
        events.onOpen();
    }

    /// Whether the connection was refused, as opposed to the host being unreachable or the attempt
    /// timing out.
    private static boolean isConnectionRefused(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof ConnectException
                && !(failure instanceof io.netty.channel.ConnectTimeoutException)
                && (message.contains(REFUSED_NATIVE) || !message.contains(ANY_NATIVE));
    }

    private void write(Channel current, ByteBuf frame) {
        int length = frame.readableBytes();
        if (frame.isDirect()) {
            ByteBuf prefix = current.alloc().directBuffer(Integer.BYTES).writeInt(length);
            var _ = current.write(prefix, current.voidPromise());
            var _ = current.write(frame, current.voidPromise());
        } else {
            // A heap buffer would be copied to direct memory anyway, so the length prefix shares
            // that copy.
            ByteBuf whole = current.alloc().directBuffer(Integer.BYTES + length);
            whole.writeInt(length).writeBytes(frame);
            frame.release();
            var _ = current.write(whole, current.voidPromise());
        }
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(() -> {
                flushScheduled = false;
                current.flush();
            });
        }
    }

    private void closeAndNotify(PeerEvents.DisconnectCause ending) {
        if (!isClosed) {
            closeSilently();
            events.onClosed(ending);
        }
    }

    private void closeSilently() {
        isClosed = true;
        pendingFrames.forEach(ByteBuf::release);
        pendingFrames.clear();
        if (gate != null) {
            gate.hold(ReadGate.Hold.STOPPED);
        }
        if (channel != null) {
            var _ = channel.close();
        }
    }

    /// The last handler in the pipeline.
    private final class LifecycleHandler extends ChannelInboundHandlerAdapter {
        private final Channel newChannel;

        LifecycleHandler(Channel newChannel) {
            this.newChannel = newChannel;
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (newChannel.equals(channel)) {
                closeAndNotify(PeerEvents.DisconnectCause.RESET);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof IOException) {
                log.debug("Connection to {} failed: {}", address, cause.toString());
            } else {
                bugs.report("communicating with " + address, cause);
            }
            closeAndNotify(PeerEvents.DisconnectCause.RESET);
        }
    }
}
