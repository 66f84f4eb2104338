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
            // A connection to the host exists nevertheless, and the KDC may know this name.
            return host;
        }
    }
}
