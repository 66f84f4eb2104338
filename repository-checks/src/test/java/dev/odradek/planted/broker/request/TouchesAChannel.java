package dev.odradek.planted.broker.request;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class TouchesAChannel {
    private TouchesAChannel() {}

    static void close(io.netty.channel.Channel channel) {
        channel.flush();
    }
}
