package dev.odradek.broker.config;

import org.jspecify.annotations.Nullable;

/// One entry of `listeners` or `advertised.listeners`.
///
/// @param name the listener name in upper case
/// @param protocol the security protocol
/// @param host the host name or address, IPv6 without brackets; null if the entry has none, which
///   binds all interfaces and advertises the canonical host name of this machine
/// @param port the port; 0 binds any free port and advertises the port that was bound
public record Listener(String name, SecurityProtocol protocol, @Nullable String host, int port) {

    /// Returns `host:port`, with an IPv6 address in brackets.
    public String address() {
        String shown = host == null ? "" : host.contains(":") ? "[" + host + "]" : host;
        return shown + ":" + port;
    }

    @Override
    public String toString() {
        return name + "://" + address();
    }
}
