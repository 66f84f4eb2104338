package dev.odradek.broker.net.frame;

import dev.odradek.broker.dispatch.CloseReason;
import io.netty.buffer.ByteBuf;

/// Receives the frames of a connection. Called on the connection's event loop.
public interface FrameSink {
    /// Whether a frame of this size may be received now. If not, the sink has closed the read gate.
    default boolean admits(int frameBytes) {
        return true;
    }

    /// Called when a frame is complete.
    ///
    /// @param frame its readable bytes are the frame without the length prefix; the sink owns the
    ///   reference
    /// @param receivedNanos the time when its last byte was read
    void onFrame(ByteBuf frame, long receivedNanos);

    /// Called when the input cannot be framed. No further frames follow.
    void onFatalError(CloseReason reason, String detail);
}
