package dev.odradek.base.net;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.regex.Pattern;

/// A block of IPv4 or IPv6 addresses. Parsing never resolves a host name. Source: RFC 4632.
///
/// @param prefixBits number of leading bits that its addresses share with `address`
public record Subnet(InetAddress address, int prefixBits) {
    private static final Pattern IPV4_CIDR = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}/\\d{1,2}");

    public Subnet {
        if (prefixBits < 0 || prefixBits > bits(address)) {
            throw new IllegalArgumentException(
                    "the prefix length must be between 0 and " + bits(address));
        }
    }

    /// Parses a CIDR block such as `10.0.0.0/8`, or a single address.
    ///
    /// @throws IllegalArgumentException if the text is neither
    public static Subnet parse(String text) {
        int slash = text.indexOf('/');
        InetAddress address = address(slash < 0 ? text : text.substring(0, slash));
        return new Subnet(
                address, slash < 0 ? bits(address) : Integer.parseInt(text.substring(slash + 1)));
    }

    /// Parses a CIDR block in the notation that Kafka accepts in ACLs (KIP-1276). Unlike [#parse],
    /// it rejects single addresses, abbreviated IPv4 addresses such as `10/8`, and IPv4-mapped IPv6
    /// addresses.
    ///
    /// @throws IllegalArgumentException with the reason if the text is not such a block
    public static Subnet parseCidr(String text) {
        boolean isIpv6 = text.contains(":");
        if (isIpv6 ? !text.contains("/") : !IPV4_CIDR.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "expected a network such as 10.0.0.0/8 or 2001:db8::/32");
        }
        int slash = text.indexOf('/');
        InetAddress address = address(text.substring(0, slash));
        if (isIpv6 && !(address instanceof Inet6Address)) {
            throw new IllegalArgumentException(
                    "an IPv4-mapped network must be written in IPv4 notation");
        }
        return new Subnet(address, Integer.parseInt(text.substring(slash + 1)));
    }

    private static InetAddress address(String text) {
        InetAddress address = IpAddresses.parse(text);
        if (address == null) {
            throw new IllegalArgumentException(text + " is not an IP address");
        }
        return address;
    }

    /// Whether the block contains the address. The first and the last address are included, and
    /// addresses of the other IP version never are.
    public boolean contains(InetAddress other) {
        byte[] own = address.getAddress();
        byte[] others = other.getAddress();
        if (own.length != others.length) {
            return false;
        }
        int at = Arrays.mismatch(own, others);
        if (at < 0) {
            return true;
        }
        int difference = (own[at] ^ others[at]) << (Integer.SIZE - Byte.SIZE);
        return at * Byte.SIZE + Integer.numberOfLeadingZeros(difference) >= prefixBits;
    }

    private static int bits(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }
}
