package dev.odradek.broker.net.listener;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.tls.TlsEngines;
import org.jspecify.annotations.Nullable;

/// A listener to open.
///
/// @param name as in `listeners`, such as PLAINTEXT
/// @param host name or address to bind; empty for every address of the machine
/// @param port 0 for any that is free
/// @param role which handlers it serves
/// @param privileged whether it is kept free for brokers among themselves: `max.connections` does
///   not stop it
/// @param tls encrypts its connections; null where they are plaintext
public record ListenerBinding(
        String name,
        String host,
        int port,
        ListenerRole role,
        boolean privileged,
        @Nullable TlsEngines tls) {

    /// A plaintext listener.
    public ListenerBinding(
            String name, String host, int port, ListenerRole role, boolean privileged) {
        this(name, host, port, role, privileged, null);
    }

    /// The same listener with its connections encrypted; plaintext where `engines` is null.
    public ListenerBinding by(@Nullable TlsEngines engines) {
        return new ListenerBinding(name, host, port, role, privileged, engines);
    }

    /// The address as `host:port`, the form in which settings and messages show it.
    public String address() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
