package dev.odradek.broker.simulation.node;

import io.netty.buffer.ByteBuf;

/// Sees the frames of one connection to a node, and may replace its responses.
public interface FrameFilter {
    FrameFilter NONE = new FrameFilter() {};

    /// Must not consume the frame.
    default void onRequest(ByteBuf frame) {}

    /// Returns the frame to send.
    default ByteBuf onResponse(ByteBuf frame) {
        return frame;
    }

    default FrameFilter andThen(FrameFilter next) {
        FrameFilter first = this;
        return new FrameFilter() {
            @Override
            public void onRequest(ByteBuf frame) {
                first.onRequest(frame);
                next.onRequest(frame);
            }

            @Override
            public ByteBuf onResponse(ByteBuf frame) {
                return next.onResponse(first.onResponse(frame));
            }
        };
    }
}
