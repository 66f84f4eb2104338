package dev.odradek.controller.broker;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import org.jspecify.annotations.Nullable;

/// Exchanges one tagged field with the brokers in their heartbeats.
@FunctionalInterface
public interface HeartbeatHandler {
    /// Called on the active controller's queue for each heartbeat with a valid broker epoch. An
    /// exception is logged and does not affect the heartbeat; invalid input should cause a
    /// [dev.odradek.wire.codec.MalformedMessageException].
    ///
    /// @param image the newest image, without the records that this heartbeat causes
    /// @param field the request's field, or null if it has none
    /// @param nowMs the monotonic time
    /// @return the field of the response, which may be lost, or null for none
    byte @Nullable [] onHeartbeat(
            ClusterImage image,
            BrokerHeartbeatRequest request,
            byte @Nullable [] field,
            long nowMs);
}
