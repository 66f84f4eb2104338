package dev.odradek.broker.simulation;

import io.netty.buffer.ByteBuf;

/// Sees the frames of one connection to a node, and may replace its responses.
interface FrameFilter {
    FrameFilter NONE = new FrameFilter() {};

    /// Must not consume the frame.
    default void onRequest(ByteBuf frame) {}

    /// Returns the frame to send.
    default ByteBuf onResponse(ByteBuf frame) {
        return frame;
    }
}
