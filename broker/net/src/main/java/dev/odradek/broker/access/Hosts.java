package dev.odradek.broker.access;

import dev.odradek.base.net.IpAddresses;
import java.net.InetAddress;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Parses the `host[:port]` values of HTTP headers. Names are never resolved.
public final class Hosts {
    private Hosts() {}

    /// The host in lower case, without the port and without the brackets of IPv6.
    public static String name(String authority) {
        boolean hasBrackets = authority.startsWith("[");
        int end = authority.indexOf(hasBrackets ? ']' : ':');
        String name = end < 0 ? authority : authority.substring(hasBrackets ? 1 : 0, end);
        return name.toLowerCase(Locale.ROOT);
    }

    /// The `host[:port]` of a URL or an origin; empty if it has none.
    public static String authority(String url) {
        int scheme = url.indexOf("://");
        return scheme < 0 ? "" : url.substring(scheme + "://".length()).split("/", 2)[0];
    }

    /// Parses an IP address with an optional port; null for anything else.
    public static @Nullable InetAddress address(String authority) {
        boolean isBareIpv6 =
                !authority.startsWith("[") && authority.indexOf(':') != authority.lastIndexOf(':');
        return IpAddresses.parse(isBareIpv6 ? authority : name(authority));
    }

    /// Whether no other site can point the host at this node (DNS rebinding): it is an IP address,
    /// `localhost`, or one of the node's own names.
    ///
    /// @param isOwnName tests a lower-case host name
    public static boolean isOwn(String authority, Predicate<String> isOwnName) {
        String name = name(authority);
        return !name.isEmpty()
                && (name.equals("localhost") || address(authority) != null || isOwnName.test(name));
    }

    /// Whether the host is `localhost` or a loopback address.
    public static boolean isLoopback(String authority) {
        InetAddress address = address(authority);
        return address == null ? name(authority).equals("localhost") : address.isLoopbackAddress();
    }
}
