package dev.odradek.broker.net;

import dev.odradek.broker.net.frame.DirectMemory;
import dev.odradek.broker.net.loop.LoopCounts;

/// The startup configuration of the network layer.
///
/// @param loops the number of event loops by role
/// @param receiveBufferBytes `socket.receive.buffer.bytes`; -1 for the OS default
/// @param backlog `socket.listen.backlog.size`
/// @param requestBytesMax `socket.request.max.bytes`
/// @param requestMemoryBytes the total memory for requests that are being received or handled; see
///   `FrameBudget`
/// @param idleMs `connections.max.idle.ms`; -1 for no limit
/// @param nativeTransport whether to use epoll where it is available
public record NetworkConfig(
        LoopCounts loops,
        SendBuffers sendBuffers,
        int receiveBufferBytes,
        int backlog,
        int requestBytesMax,
        long requestMemoryBytes,
        long idleMs,
        boolean nativeTransport) {

    /// Returns the memory budget for requests: `queued.max.request.bytes`, or a share of the
    /// process's direct memory limit if it is not set (-1).
    public static long requestMemoryBytes(long queuedMaxRequestBytes, boolean hasTieredStorage) {
        return queuedMaxRequestBytes > 0
                ? queuedMaxRequestBytes
                : DirectMemory.requestBytes(hasTieredStorage);
    }

    /// Returns a copy with epoll enabled or disabled. Epoll uses native code, for which the JVM
    /// prints a warning.
    public NetworkConfig withNativeTransport(boolean enabled) {
        return new NetworkConfig(
                loops,
                sendBuffers,
                receiveBufferBytes,
                backlog,
                requestBytesMax,
                requestMemoryBytes,
                idleMs,
                enabled);
    }
}
