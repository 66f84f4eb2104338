package dev.odradek.broker.net.outbound;

import dev.odradek.broker.net.frame.FrameAssembler;
import dev.odradek.broker.net.frame.FrameBufferAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import org.jspecify.annotations.Nullable;

/// Builds the channel pipeline of a connection to another node.
///
/// ```
/// socket -> FrameAssembler -> frames -> SocketConnection
///                         \-- close, exceptions -> SocketConnection.LifecycleHandler
/// ```
final class PeerInitializer extends ChannelInitializer<Channel> {
    private final SocketConnection connection;
    private final ChannelGroup channels;
    private final @Nullable PeerTls tls;

    /// @param tls the TLS setup for the other node; null for plaintext
    PeerInitializer(SocketConnection connection, ChannelGroup channels, @Nullable PeerTls tls) {
        this.connection = connection;
        this.channels = channels;
        this.tls = tls;
    }

    @Override
    protected void initChannel(Channel channel) {
        FrameAssembler assembler = connection.assembler(channel);
        channel.config().setRecvByteBufAllocator(new FrameBufferAllocator(assembler, tls != null));
        if (tls != null) {
            tls.install(channel);
        }
        channel.pipeline()
                .addLast("frames", assembler)
                .addLast("rim", connection.lifecycleHandler(channel));
        channels.add(channel);
    }
}
