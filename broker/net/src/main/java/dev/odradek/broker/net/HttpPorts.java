package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

/// The listening HTTP sockets of a node. Workers bind them, possibly while the node shuts down. The
/// shutdown therefore waits for a bind in progress, and no later one starts.
@OwnedBy("its monitor, which event loops never take")
final class HttpPorts {
    private final List<Channel> listening = new ArrayList<>();
    private boolean isClosed;

    interface Bind {
        Channel run() throws IOException;
    }

    /// @return the bound port
    /// @throws ClosedChannelException after [#close]
    synchronized int add(Bind bind) throws IOException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
        Channel channel = bind.run();
        listening.add(channel);
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    synchronized void close() {
        isClosed = true;
        listening.forEach(channel -> channel.close().awaitUninterruptibly());
    }
}
