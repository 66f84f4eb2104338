package dev.odradek.broker.forward;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.wire.ApiKey;

/// A class of requests that share connections to the controller. A connection runs one request at a
/// time, so those that keep the broker working must not share one with client requests.
///
/// @param name the channel name
/// @param timeoutMs the total time that a request may take, across all attempts
/// @param isPooled whether each request has a connection to itself, because it may wait for a
///   plug-in, a handover, or until the controller's node has applied it
record ChannelPurpose(String name, int timeoutMs, boolean isPooled) {
    private static final int DEFAULT_TIMEOUT_MS = 60_000;

    /// Source of the timeouts: the values that BrokerServer in Kafka 4.3.1 passes to its
    /// NodeToControllerChannelManagers.
    ///
    /// @param sessionTimeoutMs `broker.session.timeout.ms`
    static ChannelPurpose of(ApiKey key, int sessionTimeoutMs) {
        return switch (key) {
            case BROKER_REGISTRATION, BROKER_HEARTBEAT ->
                    new ChannelPurpose(
                            ChannelNames.HEARTBEAT, Math.max(1, sessionTimeoutMs / 2), false);
            case ALTER_PARTITION ->
                    new ChannelPurpose(ChannelNames.ALTER_PARTITION, DEFAULT_TIMEOUT_MS, false);
            case ALLOCATE_PRODUCER_IDS, ASSIGN_REPLICAS_TO_DIRS, CONTROLLER_REGISTRATION ->
                    new ChannelPurpose(ChannelNames.FORWARDING, DEFAULT_TIMEOUT_MS, false);
            default -> new ChannelPurpose(ChannelNames.FORWARDING, DEFAULT_TIMEOUT_MS, true);
        };
    }

    /// Returns the channel for one attempt.
    PeerChannel channel(PeerChannels channels, PeerAddress controller) {
        return isPooled ? channels.lease(name, controller) : channels.channel(name, controller);
    }
}
