package dev.odradek.controller.security;

import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import org.jspecify.annotations.Nullable;

/// A filter for ACLs, in which ANY and null match everything. Source: kafka-clients 4.3.1
/// ResourcePatternFilter, AccessControlEntryFilter.
///
/// @param patternType MATCH selects all ACLs that apply to a resource with the given name
record AclFilter(
        ResourceType resourceType,
        @Nullable String resourceName,
        PatternType patternType,
        @Nullable String principal,
        @Nullable String host,
        AclOperation operation,
        PermissionType permissionType) {

    /// Creates a filter from the enum codes in a request.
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

    /// Returns Kafka's error message if the filter is invalid, otherwise null.
    @Nullable String validationError() {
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
