package dev.odradek.broker.net;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.net.listener.ListenerBinding;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/// The sizes of the send buffers of accepted connections.
///
/// @param sizeBytes `socket.send.buffer.bytes`; -1 lets the kernel size all buffers
/// @param followerListener the listener on which the kernel sizes the buffers of followers; null if
///   `sizeBytes` applies to them too
public record SendBuffers(int sizeBytes, @Nullable String followerListener) {
    private static final int AUTOTUNED = -1;

    /// The default value does not limit followers even if it is set explicitly, because Kafka's
    /// sample files set it.
    static SendBuffers of(BrokerConfig config) {
        int sizeBytes = config.get(NetworkSettings.SOCKET_SEND_BUFFER_BYTES);
        boolean isDefault = sizeBytes == NetworkSettings.SOCKET_SEND_BUFFER_BYTES.defaultValue();
        return new SendBuffers(
                sizeBytes,
                isDefault && config.isBroker() ? config.listeners().interBroker() : null);
    }

    /// Returns the size with which the listener's connections start, or -1.
    int initialBytes(ListenerBinding listener) {
        return isDeferred(listener) ? AUTOTUNED : sizeBytes;
    }

    /// Returns null if the connection keeps its initial size.
    @Nullable DeferredSendBuffer deferred(ListenerBinding listener, Channel channel) {
        return isDeferred(listener) ? new DeferredSendBuffer(channel, sizeBytes) : null;
    }

    private boolean isDeferred(ListenerBinding listener) {
        return listener.name().equals(followerListener);
    }
}
