package dev.odradek.base.net;

import io.netty.buffer.ByteBuf;

/// The callbacks of an outgoing connection, called on its loop: `onOpen`, then frames, then
/// `onClosed`. If the connection never opens, only `onClosed` is called.
public interface PeerEvents {
    /// Called when the peer has accepted the connection.
    void onOpen();

    /// @param frame the payload without the length prefix; valid until the method returns, unless
    ///   retained
    void onFrame(ByteBuf frame);

    /// Called before [#onClosed] if either side rejected the TLS handshake.
    default void onHandshakeFailed(String reason) {}

    /// Called if the connection was lost or could not be established.
    void onClosed(DisconnectCause reason);

    /// The reason why a connection closed.
    enum DisconnectCause {
        /// The host refused the connection because nothing listens at the address.
        REFUSED,

        /// The connection attempt timed out, or the host name could not be resolved.
        UNREACHABLE,

        /// The peer or its operating system closed the connection.
        RESET
    }
}
