package dev.odradek.controller.security;

import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.AclsImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DescribeAclsRequest;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A filter for ACLs, in which ANY and null match everything. Source: kafka-clients 4.3.1
/// ResourcePatternFilter, AccessControlEntryFilter.
///
/// @param patternType MATCH selects all ACLs that apply to a resource with the given name
/// @param host compared as text, as in Kafka, so that a tool that replaces one spelling of an
///   address with another does not delete both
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

    static AclFilter of(DescribeAclsRequest request) {
        return of(
                request.resourceTypeFilter(),
                request.resourceNameFilter(),
                request.patternTypeFilter(),
                request.principalFilter(),
                request.hostFilter(),
                request.operation(),
                request.permissionType());
    }

    /// Returns the matching ACLs, sorted by ID.
    Map<Uuid, AclEntry> select(AclsImage acls) {
        var selected = new TreeMap<Uuid, AclEntry>();
        for (Map<Uuid, AclEntry> some : candidates(acls)) {
            some.forEach((id, entry) -> {
                if (matches(entry)) {
                    selected.put(id, entry);
                }
            });
        }
        return selected;
    }

    /// Returns the number of ACLs that [#select] visits.
    int cost(AclsImage acls) {
        return size(candidates(acls));
    }

    private List<Map<Uuid, AclEntry>> candidates(AclsImage acls) {
        Map<Uuid, AclEntry> owned = principal == null ? acls.byId() : acls.ofPrincipal(principal);
        if (resourceName == null) {
            return List.of(owned);
        }
        List<Map<Uuid, AclEntry>> named =
                patternType == PatternType.MATCH
                        ? applyingTo(resourceName, acls)
                        : List.of(acls.ofResourceName(resourceName));
        return size(named) < owned.size() ? named : List.of(owned);
    }

    private static int size(List<Map<Uuid, AclEntry>> parts) {
        return parts.stream().mapToInt(Map::size).sum();
    }

    /// Returns the ACLs of the wildcard and of each prefix of `name`. Such a prefix is also one of
    /// the greatest name that does not sort after `name`, so the search can skip all others.
    private static List<Map<Uuid, AclEntry>> applyingTo(String name, AclsImage acls) {
        var found = new ArrayList<>(List.of(acls.ofResourceName(AclEntry.WILDCARD)));
        String next = acls.byResourceName().floorKey(name);
        while (next != null) {
            int length;
            if (name.startsWith(next)) {
                found.add(acls.ofResourceName(next));
                length = next.length() - 1;
            } else {
                length = CharBuffer.wrap(name).mismatch(CharBuffer.wrap(next));
            }
            next = length < 0 ? null : acls.byResourceName().floorKey(name.substring(0, length));
        }
        return found;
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
