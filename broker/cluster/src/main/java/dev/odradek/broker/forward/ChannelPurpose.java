package dev.odradek.broker.forward;

import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.wire.ApiKey;

/// A class of requests that share a connection to the controller. Responses arrive in request
/// order, so heartbeats must not share a connection with client requests.
///
/// @param name the channel name
/// @param timeoutMs the total time that a request may take, across all attempts
record ChannelPurpose(String name, int timeoutMs) {
    private static final int DEFAULT_TIMEOUT_MS = 60_000;

    /// Source of the timeouts: the values that BrokerServer in Kafka 4.3.1 passes to its
    /// NodeToControllerChannelManagers.
    ///
    /// @param sessionTimeoutMs `broker.session.timeout.ms`
    static ChannelPurpose of(ApiKey key, int sessionTimeoutMs) {
        return switch (key) {
            case BROKER_REGISTRATION, BROKER_HEARTBEAT ->
                    new ChannelPurpose(ChannelNames.HEARTBEAT, Math.max(1, sessionTimeoutMs / 2));
            case ALTER_PARTITION ->
                    new ChannelPurpose(ChannelNames.ALTER_PARTITION, DEFAULT_TIMEOUT_MS);
            default -> new ChannelPurpose(ChannelNames.FORWARDING, DEFAULT_TIMEOUT_MS);
        };
    }
}
