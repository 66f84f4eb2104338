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
    private static final Logger log = LoggerFactory.getLogger(AdvertisedListeners.class);

    /// This machine's name. It is looked up once, so that a DNS failure can neither change the
    /// address of a running broker nor delay its heartbeats when it registers again.
    private static final class LocalHost {
        static final String NAME = lookUpLocalHost();
    }

    private AdvertisedListeners() {}

    /// Replaces port 0 with the bound port, and a missing host with this machine's name.
    public static List<Listener> resolve(List<Listener> advertised, ListenerControl bound) {
        List<Listener> resolved = new ArrayList<>();
        for (Listener listener : advertised) {
            int port = listener.port() == 0 ? bound.port(listener.name()) : listener.port();
            String host = listener.host() == null ? LocalHost.NAME : listener.host();
            resolved.add(new Listener(listener.name(), listener.protocol(), host, port));
        }
        return resolved;
    }

    private static String lookUpLocalHost() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            log.warn(
                    "Could not resolve the local host name; advertising localhost for listeners"
                            + " without a host");
            return "localhost";
        }
    }
}
