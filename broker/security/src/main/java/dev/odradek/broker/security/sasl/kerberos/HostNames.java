package dev.odradek.broker.security.sasl.kerberos;

import java.net.InetAddress;
import java.net.UnknownHostException;

/// Resolves the host names that Kerberos and other mechanisms use.
public final class HostNames {
    private HostNames() {}

    /// Returns the name of a host that may be given as an IP address. May block on a DNS lookup.
    public static String of(String host) {
        try {
            return InetAddress.getByName(host).getHostName();
        } catch (UnknownHostException _) {
            // Use the name as it is. The lookup failed, but this node is already connected to the
            // host, and the KDC may know the host by this name.
            return host;
        }
    }
}
