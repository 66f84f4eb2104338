package dev.odradek.broker.dispatch;

import io.netty.buffer.ByteBuf;

/// Intercepts frames before the dispatcher on a connection that requires authentication. Confined
/// to the connection's event loop.
public interface Authenticator {
    /// Consumes a frame that is part of an authentication exchange, and rejects other requests from
    /// an unauthenticated client. No further frame is delivered until `slot` is completed.
    ///
    /// @param frame as for [RequestDispatcher#dispatch]
    /// @return false if the frame is an ordinary request that should go to the dispatcher
    boolean intercept(ByteBuf frame, ResponseSlot slot);

    /// Applies the outcome of authentication to the connection.
    interface Gate {
        /// Lifts the request size limit for unauthenticated clients.
        void open();

        /// Logs and counts an authentication failure before a delayed [#reject], so that a client
        /// cannot avoid being logged by disconnecting during the delay.
        ///
        /// @param detail for the log
        default void reportFailure(String detail) {}

        /// Closes the connection after the pending responses have been sent.
        ///
        /// @param detail for the log
        void reject(String detail);
    }

    /// Creates the authenticators for the connections of one listener. May be called on any thread.
    interface Factory {
        /// The maximum frame size for a client that has not authenticated yet.
        int frameBytesMax();

        /// Called on the event loop of a new connection.
        Authenticator begin(ConnectionState connection, Gate gate);
    }
}
