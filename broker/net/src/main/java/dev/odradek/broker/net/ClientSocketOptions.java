package dev.odradek.broker.net;

import dev.odradek.broker.net.listener.ListenerBinding;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;

/// Sets the socket options of client connections. On Linux, accepted sockets inherit the options of
/// the listening socket, which saves system calls for each connection. Netty sets TCP_NODELAY
/// itself.
final class ClientSocketOptions {
    // Linux constants for the SOL_SOCKET level.
    private static final int SOL_SOCKET = 1;
    private static final ChannelOption<Integer> SEND_BUFFER =
            new IntegerUnixChannelOption("SO_SNDBUF", SOL_SOCKET, 7);
    private static final ChannelOption<Integer> KEEP_ALIVE =
            new IntegerUnixChannelOption("SO_KEEPALIVE", SOL_SOCKET, 9);

    /// The TCP_DEFER_ACCEPT timeout. With this option, a connection is accepted only when its first
    /// request arrives, which saves an event loop iteration. A connection that sends nothing is
    /// accepted after this time.
    private static final int DEFER_ACCEPT_SECONDS = 1;

    private ClientSocketOptions() {}

    /// @param isInherited whether `bootstrap` creates native Linux sockets, which inherit options
    static void configure(
            ServerBootstrap bootstrap,
            NetworkConfig config,
            ListenerBinding listener,
            boolean isInherited) {
        if (isInherited) {
            bootstrap.option(KEEP_ALIVE, 1);
            bootstrap.option(EpollChannelOption.TCP_DEFER_ACCEPT, DEFER_ACCEPT_SECONDS);
        } else {
            bootstrap.childOption(ChannelOption.SO_KEEPALIVE, true);
        }
        int sendBytes = config.sendBuffers().initialBytes(listener);
        if (sendBytes > 0) {
            if (isInherited) {
                bootstrap.option(SEND_BUFFER, sendBytes);
            } else {
                bootstrap.childOption(ChannelOption.SO_SNDBUF, sendBytes);
            }
        }
        if (config.receiveBufferBytes() > 0) {
            // SO_RCVBUF is set on the listening socket on all platforms, because the TCP window is
            // negotiated during connection setup, before the socket is accepted.
            bootstrap.option(ChannelOption.SO_RCVBUF, config.receiveBufferBytes());
        }
    }
}
