package dev.odradek.broker.net.outbound;

import dev.odradek.broker.net.frame.FrameAssembler;
import dev.odradek.broker.net.frame.FrameBuffers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import org.jspecify.annotations.Nullable;

/// Puts the handlers of a connection to another node together.
///
/// ```
/// socket -> FrameAssembler -> frames -> SocketConnection
///                         \-- end, failures -> SocketConnection.Rim
/// ```
final class PeerInitializer extends ChannelInitializer<Channel> {
    private final SocketConnection connection;
    private final ChannelGroup channels;
    private final @Nullable TlsServer tls;

    /// @param tls the other side, where it speaks that
    PeerInitializer(SocketConnection connection, ChannelGroup channels, @Nullable TlsServer tls) {
        this.connection = connection;
        this.channels = channels;
        this.tls = tls;
    }

    @Override
    protected void initChannel(Channel channel) {
        FrameAssembler assembler = connection.assembler(channel);
        channel.config().setRecvByteBufAllocator(new FrameBuffers(assembler, tls != null));
        if (tls != null) {
            tls.meet(channel);
        }
        channel.pipeline().addLast("frames", assembler).addLast("rim", connection.rim(channel));
        channels.add(channel);
    }
}
