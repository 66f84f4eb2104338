package dev.odradek.base.net;

import java.net.InetAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses and compares hosts that may be IP addresses. An address has many spellings, such as `::1`
/// and `0:0:0:0:0:0:0:1`, so its text must not be compared. No method resolves a host name. Source:
/// RFC 4291 section 2.2, RFC 4007 section 11.
public final class IpAddresses {
    private static final Pattern ZONE = Pattern.compile("%[\\w.-]+(?=]?$)");
    private static final Pattern LEADING_ZEROS = Pattern.compile("(?<=^|\\.)0+(?=\\d)");

    private IpAddresses() {}

    /// Parses an address, with these rules in addition to those of [InetAddress#ofLiteral]:
    ///
    /// - The zone of an IPv6 address is dropped, so the result does not depend on the interfaces of
    ///   this machine. [InetAddress#equals] ignores it too.
    /// - A part of an IPv4 address may have any number of leading zeros, and is still decimal.
    ///
    /// @return null if the text is not an address; an IPv4 address if it is an IPv4-mapped one
    public static @Nullable InetAddress parse(String text) {
        Pattern ignored = text.contains(":") ? ZONE : LEADING_ZEROS;
        try {
            return InetAddress.ofLiteral(ignored.matcher(text).replaceAll(""));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// Like [#parse], but returns null for an IPv4 address with fewer than four parts. The JDK
    /// reads `10.1` as `10.0.0.1`, although its author may have meant a network.
    public static @Nullable InetAddress parseComplete(String text) {
        boolean isComplete = text.contains(":") || text.chars().filter(c -> c == '.').count() == 3;
        return isComplete ? parse(text) : null;
    }

    /// Whether connections to both hosts have the same destination: they are the same text, or the
    /// same address in the same zone.
    public static boolean isSameHost(String one, String other) {
        return one.equals(other)
                || (parse(one) instanceof InetAddress address
                        && address.equals(parse(other))
                        && zone(one).equals(zone(other)));
    }

    /// Whether the host is `localhost` or a loopback address.
    public static boolean isLoopback(String host) {
        return parse(host) instanceof InetAddress address
                ? address.isLoopbackAddress()
                : host.equalsIgnoreCase("localhost");
    }

    private static String zone(String host) {
        var zone = ZONE.matcher(host);
        return zone.find() ? zone.group() : "";
    }
}
