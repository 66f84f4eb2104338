package dev.odradek.metadata;

import dev.odradek.base.net.PeerAddress;

/// The address of one listener of a node.
///
/// @param listener the listener name, such as `PLAINTEXT`
/// @param port 0 to 65535
/// @param securityProtocol Kafka's code: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL
public record Endpoint(String listener, String host, int port, short securityProtocol) {
    public PeerAddress address() {
        return new PeerAddress(host, port);
    }
}
