package dev.odradek.broker.net.listener;

import java.net.InetAddress;
import java.util.Map;

/// Limits on the number of connections and their creation rate. They apply once to all broker
/// listeners together, and separately to all controller listeners. All of them can be updated
/// dynamically. Source: KIP-402, KIP-612.
///
/// @param connectionsMax `max.connections`; above it, only privileged listeners accept connections
/// @param perIpMax `max.connections.per.ip`
/// @param perIpMaxOverrides `max.connections.per.ip.overrides`, with host names resolved
/// @param creationRateMax `max.connection.creation.rate`, in connections per second
/// @param perIpRateMax the default `connection_creation_rate` quota of an IP address, in
///   connections per second
/// @param perIpRateOverrides that quota for individual IP addresses
/// @param listeners the limits of individual listeners, by name
public record ConnectionLimits(
        int connectionsMax,
        int perIpMax,
        Map<InetAddress, Integer> perIpMaxOverrides,
        int creationRateMax,
        int perIpRateMax,
        Map<InetAddress, Integer> perIpRateOverrides,
        Map<String, Listener> listeners) {

    /// No limits, which is Kafka's default.
    public static final ConnectionLimits NONE =
            new ConnectionLimits(
                    Integer.MAX_VALUE,
                    Integer.MAX_VALUE,
                    Map.of(),
                    Integer.MAX_VALUE,
                    Integer.MAX_VALUE,
                    Map.of(),
                    Map.of());

    public ConnectionLimits {
        perIpMaxOverrides = Map.copyOf(perIpMaxOverrides);
        perIpRateOverrides = Map.copyOf(perIpRateOverrides);
        listeners = Map.copyOf(listeners);
    }

    /// Limits of one listener: `listener.name.<name>.max.connections` and
    /// `listener.name.<name>.max.connection.creation.rate`.
    public record Listener(int connectionsMax, int creationRateMax) {
        static final Listener NONE = new Listener(Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    Listener listener(String name) {
        return listeners.getOrDefault(name, Listener.NONE);
    }

    int perIpMax(InetAddress ip) {
        return perIpMaxOverrides.getOrDefault(ip, perIpMax);
    }

    int perIpRateMax(InetAddress ip) {
        return perIpRateOverrides.getOrDefault(ip, perIpRateMax);
    }
}
