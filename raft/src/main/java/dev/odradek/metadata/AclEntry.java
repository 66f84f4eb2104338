package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.AccessControlEntryRecord;

/// An ACL, with Kafka's numeric codes.
///
/// @param resourceType a [ResourceType] code
/// @param patternType a [PatternType] code
/// @param principal a principal such as `User:alice`; `User:*` matches all principals
/// @param host an address in any spelling, a network in CIDR notation (KIP-1276), or [#WILDCARD]
/// @param operation an [AclOperation] code
/// @param permissionType a [PermissionType] code
public record AclEntry(
        byte resourceType,
        String resourceName,
        byte patternType,
        String principal,
        String host,
        byte operation,
        byte permissionType) {

    /// The wildcard. As a literal resource name it matches every resource, and as a host it matches
    /// every host.
    public static final String WILDCARD = "*";

    /// How a resource name is matched. The ordinal is the protocol code. Source: Kafka PatternType.
    public enum PatternType {
        UNKNOWN,
        ANY,
        /// In filters only: matches all ACLs that apply to a resource with the given name.
        MATCH,
        LITERAL,
        PREFIXED;

        private static final PatternType[] BY_CODE = values();

        public byte code() {
            return (byte) ordinal();
        }

        public static PatternType of(int code) {
            return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : UNKNOWN;
        }
    }

    /// Whether an ACL allows or denies. The ordinal is the protocol code. Source: Kafka
    /// AclPermissionType.
    public enum PermissionType {
        UNKNOWN,
        ANY,
        DENY,
        ALLOW;

        private static final PermissionType[] BY_CODE = values();

        public byte code() {
            return (byte) ordinal();
        }

        public static PermissionType of(int code) {
            return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : UNKNOWN;
        }
    }

    static AclEntry of(AccessControlEntryRecord record) {
        return new AclEntry(
                record.resourceType(),
                record.resourceName(),
                record.patternType(),
                record.principal(),
                record.host(),
                record.operation(),
                record.permissionType());
    }

    /// Whether the host is meant as a network. It may still be malformed, because releases before
    /// Kafka 4.4 stored any text.
    public boolean hasNetworkHost() {
        return host.contains("/");
    }

    /// Returns the metadata record that adds this ACL.
    public AccessControlEntryRecord toRecord(Uuid id) {
        return new AccessControlEntryRecord()
                .id(id)
                .resourceType(resourceType)
                .resourceName(resourceName)
                .patternType(patternType)
                .principal(principal)
                .host(host)
                .operation(operation)
                .permissionType(permissionType);
    }
}
