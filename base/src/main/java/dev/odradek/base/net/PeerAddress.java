package dev.odradek.base.net;

/// The address of another node.
///
/// @param host a host name or IP address; a name is resolved again for each connection
/// @param port 1 to 65535
public record PeerAddress(String host, int port) {
    /// Compares the addresses regardless of how an IP address is spelled.
    public boolean isSameAs(PeerAddress other) {
        return port == other.port && IpAddresses.isSameHost(host, other.host);
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
