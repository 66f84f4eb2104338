package dev.odradek.broker.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;

/// Options of the sockets on which clients are served. Linux hands on those of the listening
/// socket, which spares each connection the system calls. TCP_NODELAY is what netty sets by itself.
final class ClientSockets {
    // Of Linux, for level SOL_SOCKET.
    private static final int SOL_SOCKET = 1;
    private static final ChannelOption<Integer> SEND_BUFFER =
            new IntegerUnixChannelOption("SO_SNDBUF", SOL_SOCKET, 7);
    private static final ChannelOption<Integer> KEEP_ALIVE =
            new IntegerUnixChannelOption("SO_KEEPALIVE", SOL_SOCKET, 9);

    /// A connection comes in with its first request, which spares a turn of the event loop; one
    /// that says nothing comes in after so long.
    private static final int SILENT_SECONDS = 1;

    private ClientSockets() {}

    /// @param isInherited whether `bootstrap` makes sockets of Linux
    static void configure(ServerBootstrap bootstrap, NetworkConfig config, boolean isInherited) {
        if (isInherited) {
            bootstrap.option(KEEP_ALIVE, 1);
            bootstrap.option(EpollChannelOption.TCP_DEFER_ACCEPT, SILENT_SECONDS);
        } else {
            bootstrap.childOption(ChannelOption.SO_KEEPALIVE, true);
        }
        int sendBytes = config.sendBufferBytes();
        if (sendBytes > 0) {
            if (isInherited) {
                bootstrap.option(SEND_BUFFER, sendBytes);
            } else {
                bootstrap.childOption(ChannelOption.SO_SNDBUF, sendBytes);
            }
        }
        if (config.receiveBufferBytes() > 0) {
            // On the listening socket everywhere, so that the window is agreed on at connect.
            bootstrap.option(ChannelOption.SO_RCVBUF, config.receiveBufferBytes());
        }
    }
}
