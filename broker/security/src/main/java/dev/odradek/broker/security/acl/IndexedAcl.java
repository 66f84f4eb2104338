package dev.odradek.broker.security.acl;

import dev.odradek.base.net.IpAddresses;
import dev.odradek.base.net.Subnet;
import dev.odradek.base.text.LogText;
import dev.odradek.metadata.AclEntry;
import java.net.InetAddress;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An ACL whose host has been parsed in advance, so that authorizing a request parses nothing.
///
/// @param hosts tests the address of a client
record IndexedAcl(AclEntry entry, Predicate<InetAddress> hosts) {
    private static final Logger log = LoggerFactory.getLogger(IndexedAcl.class);

    /// An address matches in any spelling. As in Kafka, a stored network applies at every
    /// `metadata.version`, and a malformed one or a host name matches no client.
    static IndexedAcl of(AclEntry entry) {
        return new IndexedAcl(entry, hosts(entry));
    }

    private static Predicate<InetAddress> hosts(AclEntry entry) {
        if (entry.host().equals(AclEntry.WILDCARD)) {
            return _ -> true;
        }
        if (entry.hasNetworkHost()) {
            try {
                return Subnet.parseCidr(entry.host())::contains;
            } catch (IllegalArgumentException e) {
                warnOfHost(entry, "is not a valid network: " + e.getMessage());
            }
        } else if (IpAddresses.parseComplete(entry.host()) instanceof InetAddress address) {
            return address::equals;
        } else if (AclIndex.isDenial(entry)) {
            // An ALLOW entry without effect needs no warning, because its client gets errors.
            warnOfHost(entry, "is not an IP address");
        }
        return _ -> false;
    }

    private static void warnOfHost(AclEntry entry, String problem) {
        log.warn(
                "{}",
                LogText.line(
                        "The ACL of %s on %s matches no client because its host %s %s. Replace it with kafka-acls.sh"
                                .formatted(
                                        entry.principal(),
                                        entry.resourceName(),
                                        entry.host(),
                                        problem)));
    }

    boolean matchesHost(InetAddress client) {
        return hosts.test(client);
    }
}
