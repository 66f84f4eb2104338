package dev.odradek.broker.dispatch;

import io.netty.buffer.ByteBuf;

/// Stands before the dispatcher on a connection whose client has to say who it is. Belongs to the
/// connection's event loop.
public interface Authenticator {
    /// Takes a frame that belongs to a login, and refuses what is sent without one. While its slot
    /// is open, no other frame comes.
    ///
    /// @param frame as for [RequestDispatcher#dispatch]
    /// @return false when the frame is an ordinary request, which the dispatcher may have
    boolean takes(ByteBuf frame, ResponseSlot slot);

    /// What an authenticator decides about its connection.
    interface Gate {
        /// Requests may be as long as on any other connection.
        void open();

        /// Logs and counts the failure ahead of a delayed [#refuse], so that a client cannot avoid
        /// the log by disconnecting during the delay.
        ///
        /// @param detail for the log
        default void reportFailure(String detail) {}

        /// Closes the connection after the answers that are due.
        ///
        /// @param detail for the log
        void refuse(String detail);
    }

    /// Makes the authenticators of one listener's connections; any thread.
    interface Factory {
        /// The longest frame of a client that is not known yet.
        int frameBytesMax();

        /// Called on the event loop of a new connection.
        Authenticator begin(ConnectionState connection, Gate gate);
    }
}
