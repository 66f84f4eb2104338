package dev.odradek.broker.security.acl;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.Principal;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The ACLs, indexed by principal, resource type and resource name, so that the cost of a lookup
/// does not depend on the number of ACLs.
@OwnedBy("the metadata queue for writes; any thread may read")
final class AclIndex {
    private static final Principal EVERYONE = new Principal("User", "*");
    private static final Comparator<AclEntry> DENIALS_FIRST =
            Comparator.comparing(entry -> !isDenial(entry));

    private record Owner(Principal principal, ResourceType resource) {}

    private final Map<Owner, ResourcePatternMap<List<IndexedAcl>>> byOwner =
            new ConcurrentHashMap<>();

    /// The number of ACLs per resource pattern, across all principals.
    private final Map<ResourceType, ResourcePatternMap<Integer>> counts = new ConcurrentHashMap<>();

    /// Applies an ACL change. A concurrent lookup returns a result that is valid either before or
    /// after the change, because DENY entries are added first and removed last.
    void update(Collection<AclEntry> added, Collection<AclEntry> removed) {
        added.stream().sorted(DENIALS_FIRST).forEach(this::add);
        removed.stream().sorted(DENIALS_FIRST.reversed()).forEach(this::remove);
    }

    private void add(AclEntry entry) {
        counts.computeIfAbsent(
                        ResourceType.of(entry.resourceType()), _ -> new ResourcePatternMap<>())
                .update(entry, count -> count == null ? 1 : count + 1);
        byOwner.computeIfAbsent(owner(entry), _ -> new ResourcePatternMap<>())
                .update(
                        entry,
                        before -> {
                            var now = new ArrayList<>(before == null ? List.of() : before);
                            now.add(IndexedAcl.of(entry));
                            return now;
                        });
    }

    private void remove(AclEntry entry) {
        ResourcePatternMap<Integer> all = counts.get(ResourceType.of(entry.resourceType()));
        if (all != null) {
            all.update(entry, count -> count == null || count == 1 ? null : count - 1);
        }
        Owner owner = owner(entry);
        ResourcePatternMap<List<IndexedAcl>> patterns = byOwner.get(owner);
        if (patterns != null) {
            patterns.update(
                    entry,
                    before -> {
                        var now = new ArrayList<>(before == null ? List.of() : before);
                        // Remove only one copy, because another ID may have an equal entry.
                        now.stream()
                                .filter(acl -> acl.entry().equals(entry))
                                .findFirst()
                                .ifPresent(now::remove);
                        return now.isEmpty() ? null : now;
                    });
            if (patterns.isEmpty()) {
                byOwner.remove(owner);
            }
        }
    }

    private static Owner owner(AclEntry entry) {
        return new Owner(Principal.parse(entry.principal()), ResourceType.of(entry.resourceType()));
    }

    /// Returns the deciding ACL: a matching DENY entry if there is one, otherwise a matching ALLOW
    /// entry, or null if no ACL matches.
    @Nullable AclEntry find(
            Principal principal,
            InetAddress client,
            AclOperation operation,
            ResourceType resource,
            String name) {
        AclEntry allowing = null;
        for (Principal each : List.of(principal, EVERYONE)) {
            ResourcePatternMap<List<IndexedAcl>> patterns = byOwner.get(new Owner(each, resource));
            if (patterns == null) {
                continue;
            }
            for (List<IndexedAcl> entries : patterns.matching(name)) {
                for (IndexedAcl acl : entries) {
                    AclEntry entry = acl.entry();
                    if (acl.matchesHost(client) && covers(entry, operation)) {
                        if (isDenial(entry)) {
                            return entry;
                        }
                        allowing = entry;
                    }
                }
            }
        }
        return allowing;
    }

    /// Whether any ACL exists for the resource, for any principal.
    boolean hasAcls(ResourceType resource, String name) {
        ResourcePatternMap<Integer> all = counts.get(resource);
        return all != null && !all.matching(name).isEmpty();
    }

    static boolean isDenial(AclEntry entry) {
        return entry.permissionType() != PermissionType.ALLOW.code();
    }

    /// Allowing READ, WRITE, DELETE or ALTER implies DESCRIBE. Denying them does not deny DESCRIBE.
    private static boolean covers(AclEntry entry, AclOperation requested) {
        AclOperation aclOperation = AclOperation.of(entry.operation());
        if (aclOperation == AclOperation.ALL || aclOperation == requested) {
            return true;
        }
        return !isDenial(entry)
                && switch (requested) {
                    case DESCRIBE ->
                            aclOperation == AclOperation.READ
                                    || aclOperation == AclOperation.WRITE
                                    || aclOperation == AclOperation.DELETE
                                    || aclOperation == AclOperation.ALTER;
                    case DESCRIBE_CONFIGS -> aclOperation == AclOperation.ALTER_CONFIGS;
                    default -> false;
                };
    }

    /// Whether the ACLs allow the operation on at least one resource of the type, including
    /// resources that do not exist yet. Source: Kafka Authorizer.authorizeByResourceType.
    boolean allowsAny(
            Principal principal, InetAddress client, AclOperation operation, ResourceType type) {
        Set<String> allowedNames = new HashSet<>();
        Set<String> allowedPrefixes = new HashSet<>();
        Set<String> deniedNames = new HashSet<>();
        Set<String> deniedPrefixes = new HashSet<>();
        for (Principal each : List.of(principal, EVERYONE)) {
            ResourcePatternMap<List<IndexedAcl>> patterns = byOwner.get(new Owner(each, type));
            if (patterns != null) {
                partitionByPermission(
                        patterns.literal(), client, operation, allowedNames, deniedNames);
                partitionByPermission(
                        patterns.prefixed(), client, operation, allowedPrefixes, deniedPrefixes);
            }
        }
        if (deniedNames.contains(AclEntry.WILDCARD)) {
            return false;
        }
        if (allowedNames.contains(AclEntry.WILDCARD)) {
            return true;
        }
        allowedNames.removeAll(deniedNames);
        allowedNames.addAll(allowedPrefixes);
        return allowedNames.stream().anyMatch(name -> !startsWithAny(name, deniedPrefixes));
    }

    private static void partitionByPermission(
            Map<String, List<IndexedAcl>> patterns,
            InetAddress client,
            AclOperation operation,
            Set<String> allowed,
            Set<String> denied) {
        patterns.forEach((name, entries) -> {
            for (IndexedAcl acl : entries) {
                AclEntry entry = acl.entry();
                AclOperation aclOperation = AclOperation.of(entry.operation());
                if (acl.matchesHost(client)
                        && (aclOperation == AclOperation.ALL || aclOperation == operation)) {
                    (isDenial(entry) ? denied : allowed).add(name);
                }
            }
        });
    }

    private static boolean startsWithAny(String name, Set<String> prefixes) {
        for (int length = 1; length <= name.length(); length++) {
            if (prefixes.contains(name.substring(0, length))) {
                return true;
            }
        }
        return false;
    }
}
