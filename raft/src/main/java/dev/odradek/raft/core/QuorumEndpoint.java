package dev.odradek.raft.core;

/// The address at which a voter listens for quorum requests.
///
/// @param listener the listener name, in upper case
/// @param port 1 to 65535
public record QuorumEndpoint(String listener, String host, int port) {
    /// Returns `host:port`.
    public String address() {
        return host + ":" + port;
    }

    /// Compares the endpoints without their listener names.
    public boolean hasSameAddress(QuorumEndpoint other) {
        return port == other.port && host.equals(other.host);
    }
}
