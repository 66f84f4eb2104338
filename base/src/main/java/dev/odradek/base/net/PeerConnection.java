package dev.odradek.base.net;

import io.netty.buffer.ByteBuf;

/// A connection to another node. Frames arrive whole, exactly once and in order until the
/// connection closes, when any number of the last frames may be lost.
///
/// Not thread-safe: used only on the connection's event loop.
public interface PeerConnection {
    /// Sends a frame as soon as the connection is open. The frame is dropped if the connection has
    /// closed.
    ///
    /// @param frame the payload without the length prefix; released by the connection
    void send(ByteBuf frame);

    /// Closes the connection. [PeerEvents#onClosed] is not called afterwards.
    void close();
}
