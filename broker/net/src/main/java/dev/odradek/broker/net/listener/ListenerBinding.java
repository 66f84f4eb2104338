package dev.odradek.broker.net.listener;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.tls.TlsEngines;
import org.jspecify.annotations.Nullable;

/// A listener to bind.
///
/// @param name the name in `listeners`, such as PLAINTEXT
/// @param host the host name or address to bind; empty for all interfaces
/// @param port 0 for any free port
/// @param role selects the request handlers that the listener serves
/// @param privileged whether the listener is reserved for inter-broker traffic, and so is exempt
///   from `max.connections`
/// @param tls encrypts the connections; null for plaintext
public record ListenerBinding(
        String name,
        String host,
        int port,
        ListenerRole role,
        boolean privileged,
        @Nullable TlsEngines tls) {

    /// Creates a plaintext listener.
    public ListenerBinding(
            String name, String host, int port, ListenerRole role, boolean privileged) {
        this(name, host, port, role, privileged, null);
    }

    /// Returns a copy that uses these TLS engines, or plaintext if `engines` is null.
    public ListenerBinding withTls(@Nullable TlsEngines engines) {
        return new ListenerBinding(name, host, port, role, privileged, engines);
    }

    /// Returns the address as `host:port`, the form used in settings and messages.
    public String address() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
