package dev.odradek.controller.security;

import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import org.jspecify.annotations.Nullable;

/// Picks entries of the access control list; ANY and null pick all. Source: kafka-clients 4.3.1
/// ResourcePatternFilter, AccessControlEntryFilter.
///
/// @param patternType MATCH picks what applies to a resource of that name
record AclFilter(
        ResourceType resourceType,
        @Nullable String resourceName,
        PatternType patternType,
        @Nullable String principal,
        @Nullable String host,
        AclOperation operation,
        PermissionType permissionType) {

    /// The filter of a request, which has the numbers of the enums.
    static AclFilter of(
            byte resourceType,
            @Nullable String resourceName,
            byte patternType,
            @Nullable String principal,
            @Nullable String host,
            byte operation,
            byte permissionType) {
        return new AclFilter(
                ResourceType.of(resourceType),
                resourceName,
                PatternType.of(patternType),
                principal,
                host,
                AclOperation.of(operation),
                PermissionType.of(permissionType));
    }

    /// Why it can pick nothing, in Kafka's words; null when it can.
    @Nullable String fault() {
        if (resourceType == ResourceType.UNKNOWN || patternType == PatternType.UNKNOWN) {
            return "Unknown patternFilter.";
        }
        return operation == AclOperation.UNKNOWN || permissionType == PermissionType.UNKNOWN
                ? "Unknown entryFilter."
                : null;
    }

    boolean matches(AclEntry entry) {
        return (resourceType == ResourceType.ANY || resourceType.code() == entry.resourceType())
                && matchesName(entry)
                && (principal == null || principal.equals(entry.principal()))
                && (host == null || host.equals(entry.host()))
                && (operation == AclOperation.ANY || operation.code() == entry.operation())
                && (permissionType == PermissionType.ANY
                        || permissionType.code() == entry.permissionType());
    }

    private boolean matchesName(AclEntry entry) {
        String name = entry.resourceName();
        return switch (patternType) {
            case ANY -> resourceName == null || resourceName.equals(name);
            case MATCH ->
                    resourceName == null
                            || resourceName.equals(name)
                            || (entry.patternType() == PatternType.PREFIXED.code()
                                    ? resourceName.startsWith(name)
                                    : name.equals(AclEntry.WILDCARD));
            default ->
                    patternType.code() == entry.patternType()
                            && (resourceName == null || resourceName.equals(name));
        };
    }
}
