package dev.odradek.broker.net.outbound;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.frame.FrameAssembler;
import dev.odradek.broker.net.frame.FrameBudget;
import dev.odradek.broker.net.frame.FrameClass;
import dev.odradek.broker.net.frame.FrameSink;
import dev.odradek.broker.net.frame.ReadGate;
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
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.net.SocketConnection");
    private static final BugLog bugs = new BugLog(log);

    /// The maximum response size. Buffers grow as bytes arrive, so a high limit costs nothing.
    private static final int FRAME_BYTES_MAX = 1024 * 1024 * 1024;

    /// ECONNREFUSED, as it appears in the messages of Netty's epoll transport.
    private static final String REFUSED_NATIVE = "(-111)";

    private static final String ANY_NATIVE = "error(-";

    private final PeerAddress address;
    private final TaskQueue loop;
    private final PeerEvents events;
    private final Clock clock;

    /// Frames that were sent before the connection was open.
    private final ArrayDeque<ByteBuf> early = new ArrayDeque<>();

    private @Nullable Channel channel;
    private @Nullable ReadGate gate;
    private boolean open;
    private boolean ended;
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
        Channel here = channel;
        if (ended) {
            frame.release();
        } else if (open && here != null) {
            write(here, frame);
        } else {
            early.add(frame);
        }
    }

    @Override
    public void close() {
        loop.checkOwner();
        end();
    }

    @Override
    public void onFrame(ByteBuf frame, long receivedNanos) {
        try {
            if (!ended) {
                events.onFrame(frame);
            }
        } finally {
            frame.release();
        }
    }

    @Override
    public void onBroken(CloseReason reason, String detail) {
        log.warn("Closing the connection to {} after an invalid response frame: {}", address, detail);
        endItself(PeerEvents.Ending.RESET);
    }

    /// Returns the assembler that splits the bytes of `newChannel` into frames.
    FrameAssembler assembler(Channel made) {
        var reads = new ReadGate(made, clock, _ -> {});
        gate = reads;
        // The budget is unlimited, because only requested responses arrive and the requester bounds
        // their size.
        FrameBudget.Share share =
                new FrameBudget(Long.MAX_VALUE).share(FrameClass.Origin.CLUSTER, () -> {});
        return new FrameAssembler(clock, share, reads, this, FRAME_BYTES_MAX, FRAME_BYTES_MAX);
    }

    /// Returns the handler that is notified when `newChannel` closes or fails.
    ChannelHandler rim(Channel made) {
        return new Rim(made);
    }

    private void tryNext(Bootstrap bootstrap, ArrayDeque<InetAddress> left, boolean allRefused) {
        if (ended) {
            return;
        }
        InetAddress next = left.poll();
        if (next == null) {
            endItself(allRefused ? PeerEvents.Ending.REFUSED : PeerEvents.Ending.UNREACHABLE);
            return;
        }
        var opening = bootstrap.connect(new InetSocketAddress(next, address.port()));
        channel = opening.channel();
        opening.addListener(_ -> {
            Throwable failure = opening.cause();
            if (failure == null) {
                opened(opening.channel());
            } else {
                log.debug("Connection to {} could not be established: {}", address, failure.toString());
                tryNext(bootstrap, left, allRefused && isRefusal(failure));
            }
        });
    }

    private void opened(Channel here) {
        if (ended) {
            var _ = here.close();
            return;
        }
        open = true;
        for (ByteBuf frame = early.poll(); frame != null; frame = early.poll()) {
            write(here, frame);
        }
        events.onOpen();
    }

    /// Whether the connection was refused, as opposed to the host being unreachable or the attempt
    /// timing out.
    private static boolean isRefusal(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof ConnectException
                && !(failure instanceof io.netty.channel.ConnectTimeoutException)
                && (message.contains(REFUSED_NATIVE) || !message.contains(ANY_NATIVE));
    }

    private void write(Channel here, ByteBuf frame) {
        int length = frame.readableBytes();
        if (frame.isDirect()) {
            ByteBuf prefix = here.alloc().directBuffer(Integer.BYTES).writeInt(length);
            var _ = here.write(prefix, here.voidPromise());
            var _ = here.write(frame, here.voidPromise());
        } else {
            // A heap buffer would be copied to direct memory anyway, so the length prefix shares
            // that copy.
            ByteBuf whole = here.alloc().directBuffer(Integer.BYTES + length);
            whole.writeInt(length).writeBytes(frame);
            frame.release();
            var _ = here.write(whole, here.voidPromise());
        }
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(() -> {
                flushScheduled = false;
                here.flush();
            });
        }
    }

    private void endItself(PeerEvents.Ending ending) {
        if (!ended) {
            end();
            events.onClosed(ending);
        }
    }

    private void end() {
        ended = true;
        early.forEach(ByteBuf::release);
        early.clear();
        if (gate != null) {
            gate.hold(ReadGate.Hold.STOPPED);
        }
        if (channel != null) {
            var _ = channel.close();
        }
    }

    /// The last handler in the pipeline.
    private final class Rim extends ChannelInboundHandlerAdapter {
        private final Channel made;

        Rim(Channel made) {
            this.made = made;
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (made.equals(channel)) {
                endItself(PeerEvents.Ending.RESET);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof IOException) {
                log.debug("Connection to {} failed: {}", address, cause.toString());
            } else {
                bugs.report("communicating with " + address, cause);
            }
            endItself(PeerEvents.Ending.RESET);
        }
    }
}
