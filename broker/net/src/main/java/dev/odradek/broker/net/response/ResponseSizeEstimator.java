package dev.odradek.broker.net.response;

import io.netty.buffer.ByteBuf;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;

/// Counts file regions toward a channel's write buffer limit like bytes in memory, so that a client
/// that does not read its responses is detected even if they are sent with sendfile.
public enum ResponseSizeEstimator implements MessageSizeEstimator, MessageSizeEstimator.Handle {
    INSTANCE;

    @Override
    public Handle newHandle() {
        return this;
    }

    @Override
    public int size(Object message) {
        return switch (message) {
            case ByteBuf bytes -> bytes.readableBytes();
            case FileRegion region -> Math.toIntExact(region.count());
            default -> 0;
        };
    }
}
