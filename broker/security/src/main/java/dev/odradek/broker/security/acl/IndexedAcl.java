package dev.odradek.broker.security.acl;

import dev.odradek.base.net.Subnet;
import dev.odradek.base.text.LogText;
import dev.odradek.metadata.AclEntry;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An ACL whose host has been parsed in advance, so that authorizing a request parses nothing.
///
/// @param network null unless the host is a valid network
record IndexedAcl(AclEntry entry, @Nullable Subnet network) {
    private static final Logger log = LoggerFactory.getLogger(IndexedAcl.class);

    /// As in Kafka, a stored network applies at every `metadata.version`, and a malformed one
    /// matches no client.
    static IndexedAcl of(AclEntry entry) {
        try {
            return new IndexedAcl(
                    entry, entry.hasNetworkHost() ? Subnet.parseCidr(entry.host()) : null);
        } catch (IllegalArgumentException e) {
            log.warn(
                    "{}",
                    LogText.line(
                            "The ACL of "
                                    + entry.principal()
                                    + " on "
                                    + entry.resourceName()
                                    + " matches no client because its host "
                                    + entry.host()
                                    + " is not a valid network: "
                                    + e.getMessage()
                                    + ". Replace it with kafka-acls.sh"));
            return new IndexedAcl(entry, null);
        }
    }

    boolean matchesHost(InetAddress client) {
        if (network != null) {
            return network.contains(client);
        }
        return entry.host().equals(AclEntry.WILDCARD)
                || entry.host().equals(client.getHostAddress());
    }
}
