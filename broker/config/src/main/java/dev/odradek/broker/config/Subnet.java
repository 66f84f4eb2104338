package dev.odradek.broker.config;

import java.math.BigInteger;
import java.net.InetAddress;

/// A block of IPv4 or IPv6 addresses. Source: RFC 4632.
///
/// @param prefixBits number of leading bits that its addresses share with `address`
public record Subnet(InetAddress address, int prefixBits) {
    public Subnet {
        if (prefixBits < 0 || prefixBits > bits(address)) {
            throw new IllegalArgumentException("invalid prefix length " + prefixBits);
        }
    }

    /// Parses a CIDR block such as `10.0.0.0/8`, or a single address. Host names are not resolved.
    ///
    /// @throws IllegalArgumentException if the text is neither
    public static Subnet parse(String text) {
        int slash = text.indexOf('/');
        InetAddress address = InetAddress.ofLiteral(slash < 0 ? text : text.substring(0, slash));
        return new Subnet(
                address, slash < 0 ? bits(address) : Integer.parseInt(text.substring(slash + 1)));
    }

    public boolean contains(InetAddress other) {
        return bits(other) == bits(address) && prefix(other).equals(prefix(address));
    }

    private BigInteger prefix(InetAddress of) {
        return new BigInteger(1, of.getAddress()).shiftRight(bits(of) - prefixBits);
    }

    private static int bits(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }
}
