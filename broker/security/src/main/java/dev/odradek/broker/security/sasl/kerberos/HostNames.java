package dev.odradek.broker.security.sasl.kerberos;

import java.net.InetAddress;
import java.net.UnknownHostException;

/// The names under which Kerberos and other mechanisms know hosts.
public final class HostNames {
    private HostNames() {}

    /// The name of a host that is perhaps given by its address. This may ask DNS.
    public static String of(String host) {
        try {
            return InetAddress.getByName(host).getHostName();
        } catch (UnknownHostException _) {
            // Yet there is a connection to it; the KDC may know the name.
            return host;
        }
    }
}
