package dev.odradek.broker.net;

import dev.odradek.broker.net.frame.DirectMemory;
import dev.odradek.broker.net.loop.LoopCounts;

/// What the network side is told when it starts.
///
/// @param loops the number of event loops by role
/// @param sendBufferBytes `socket.send.buffer.bytes`; -1 leaves it to the system
/// @param receiveBufferBytes `socket.receive.buffer.bytes`; -1 leaves it to the system
/// @param backlog `socket.listen.backlog.size`
/// @param requestBytesMax `socket.request.max.bytes`
/// @param requestMemoryBytes what all requests that arrive or are being answered may hold together;
///   see `FrameBudget`
/// @param idleMs `connections.max.idle.ms`; -1 for no limit
/// @param nativeTransport whether to use epoll where it is there
public record NetworkConfig(
        LoopCounts loops,
        int sendBufferBytes,
        int receiveBufferBytes,
        int backlog,
        int requestBytesMax,
        long requestMemoryBytes,
        long idleMs,
        boolean nativeTransport) {

    /// Kafka's defaults, on two processors.
    public static NetworkConfig defaults() {
        return new NetworkConfig(
                new LoopCounts(2, 0),
                102_400,
                102_400,
                50,
                104_857_600,
                requestMemoryBytes(-1),
                600_000,
                true);
    }

    /// The budget for requests: what `queued.max.request.bytes` says, or half of the direct memory
    /// that the process may use when it says nothing (-1).
    public static long requestMemoryBytes(long queuedMaxRequestBytes) {
        return queuedMaxRequestBytes > 0 ? queuedMaxRequestBytes : DirectMemory.requestBytes();
    }

    /// The same with other event loops.
    public NetworkConfig withLoops(LoopCounts counts) {
        return new NetworkConfig(
                counts,
                sendBufferBytes,
                receiveBufferBytes,
                backlog,
                requestBytesMax,
                requestMemoryBytes,
                idleMs,
                nativeTransport);
    }

    /// The same with another byte budget.
    public NetworkConfig withRequestMemoryBytes(long bytes) {
        return new NetworkConfig(
                loops,
                sendBufferBytes,
                receiveBufferBytes,
                backlog,
                requestBytesMax,
                bytes,
                idleMs,
                nativeTransport);
    }

    /// The same with another idle time.
    public NetworkConfig withIdleMs(long ms) {
        return new NetworkConfig(
                loops,
                sendBufferBytes,
                receiveBufferBytes,
                backlog,
                requestBytesMax,
                requestMemoryBytes,
                ms,
                nativeTransport);
    }

    /// The same with or without epoll, which is native code: a JVM tells its user about that.
    public NetworkConfig withNativeTransport(boolean wanted) {
        return new NetworkConfig(
                loops,
                sendBufferBytes,
                receiveBufferBytes,
                backlog,
                requestBytesMax,
                requestMemoryBytes,
                idleMs,
                wanted);
    }
}
