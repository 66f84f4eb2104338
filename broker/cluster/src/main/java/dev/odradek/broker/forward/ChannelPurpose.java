package dev.odradek.broker.forward;

import dev.odradek.broker.peer.Purposes;
import dev.odradek.wire.ApiKey;

/// Requests that share a connection to the controller. Answers come in the order of the requests,
/// so that what keeps this broker alive must not wait behind what clients ask for.
///
/// @param name names the channel
/// @param timeoutMs how long a request may take in all, however many controllers are asked
record ChannelPurpose(String name, int timeoutMs) {
    private static final int CLIENTS_MS = 60_000;

    /// Source of the times: Kafka 4.3.1 BrokerServer, and what it gives to its
    /// NodeToControllerChannelManagers.
    ///
    /// @param sessionTimeoutMs `broker.session.timeout.ms`
    static ChannelPurpose of(ApiKey key, int sessionTimeoutMs) {
        return switch (key) {
            case BROKER_REGISTRATION, BROKER_HEARTBEAT ->
                    new ChannelPurpose(Purposes.HEARTBEAT, Math.max(1, sessionTimeoutMs / 2));
            case ALTER_PARTITION -> new ChannelPurpose(Purposes.ALTER_PARTITION, CLIENTS_MS);
            default -> new ChannelPurpose(Purposes.FORWARDING, CLIENTS_MS);
        };
    }
}
