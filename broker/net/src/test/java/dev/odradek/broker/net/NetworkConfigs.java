package dev.odradek.broker.net;

import dev.odradek.broker.net.loop.LoopCounts;

/// Creates network configurations.
public final class NetworkConfigs {
    private NetworkConfigs() {}

    /// Returns Kafka's defaults, for a machine with two processors.
    public static NetworkConfig defaults() {
        return new NetworkConfig(
                new LoopCounts(2, 0),
                new SendBuffers(102_400, null),
                102_400,
                50,
                104_857_600,
                NetworkConfig.requestMemoryBytes(-1, false),
                600_000,
                true);
    }

    /// Returns a copy with different event loop counts.
    public static NetworkConfig withLoops(NetworkConfig config, LoopCounts counts) {
        return new NetworkConfig(
                counts,
                config.sendBuffers(),
                config.receiveBufferBytes(),
                config.backlog(),
                config.requestBytesMax(),
                config.requestMemoryBytes(),
                config.idleMs(),
                config.nativeTransport());
    }

    /// Returns a copy with a different request memory budget.
    public static NetworkConfig withRequestMemoryBytes(NetworkConfig config, long bytes) {
        return new NetworkConfig(
                config.loops(),
                config.sendBuffers(),
                config.receiveBufferBytes(),
                config.backlog(),
                config.requestBytesMax(),
                bytes,
                config.idleMs(),
                config.nativeTransport());
    }

    /// Returns a copy with a different idle timeout.
    public static NetworkConfig withIdleMs(NetworkConfig config, long ms) {
        return new NetworkConfig(
                config.loops(),
                config.sendBuffers(),
                config.receiveBufferBytes(),
                config.backlog(),
                config.requestBytesMax(),
                config.requestMemoryBytes(),
                ms,
                config.nativeTransport());
    }
}
