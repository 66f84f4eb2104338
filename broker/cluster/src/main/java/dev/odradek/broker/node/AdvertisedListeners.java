package dev.odradek.broker.node;

import dev.odradek.broker.config.Listener;
import dev.odradek.broker.dispatch.ListenerControl;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves advertised listeners to the addresses that other nodes and clients connect to.
public final class AdvertisedListeners {
    private static final Logger log = LoggerFactory.getLogger("dev.odradek.broker.NodeListeners");

    private AdvertisedListeners() {}

    /// Replaces port 0 with the bound port, and a missing host with this machine's name.
    public static List<Listener> resolve(List<Listener> advertised, ListenerControl bound) {
        List<Listener> resolved = new ArrayList<>();
        for (Listener listener : advertised) {
            int port = listener.port() == 0 ? bound.port(listener.name()) : listener.port();
            resolved.add(
                    new Listener(listener.name(), listener.protocol(), hostOf(listener), port));
        }
        return resolved;
    }

    private static String hostOf(Listener listener) {
        if (listener.host() != null) {
            return listener.host();
        }
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            log.warn(
                    "Could not resolve the local host name; advertising localhost for listener"
                            + " {}",
                    listener.name());
            return "localhost";
        }
    }
}
