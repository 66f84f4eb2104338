package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// All ACLs, by ID, and indexed by the fields through which tools look for them.
public record AclsImage(
        PSortedMap<Uuid, AclEntry> byId,
        PSortedMap<String, PSortedMap<Uuid, AclEntry>> byResourceName,
        PSortedMap<String, PSortedMap<Uuid, AclEntry>> byPrincipal) {
    public static final AclsImage EMPTY =
            new AclsImage(TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

    public Map<Uuid, AclEntry> ofResourceName(String name) {
        return byResourceName.getOrDefault(name, TreePMap.empty());
    }

    public Map<Uuid, AclEntry> ofPrincipal(String principal) {
        return byPrincipal.getOrDefault(principal, TreePMap.empty());
    }

    public boolean contains(AclEntry entry) {
        Map<Uuid, AclEntry> named = ofResourceName(entry.resourceName());
        Map<Uuid, AclEntry> owned = ofPrincipal(entry.principal());
        return (named.size() < owned.size() ? named : owned).containsValue(entry);
    }

    /// Returns the image after the changes of `acls`, which are based on this one.
    AclsImage after(TrackedMap<Uuid, AclEntry> acls) {
        var names = byResourceName;
        var principals = byPrincipal;
        for (Uuid id : acls.changes().keySet()) {
            if (byId.get(id) instanceof AclEntry removed) {
                names = minus(names, removed.resourceName(), id);
                principals = minus(principals, removed.principal(), id);
            }
            if (acls.get(id) instanceof AclEntry added) {
                names = plus(names, added.resourceName(), id, added);
                principals = plus(principals, added.principal(), id, added);
            }
        }
        return new AclsImage(acls.current(), names, principals);
    }

    private static PSortedMap<String, PSortedMap<Uuid, AclEntry>> plus(
            PSortedMap<String, PSortedMap<Uuid, AclEntry>> index,
            String key,
            Uuid id,
            AclEntry entry) {
        return index.plus(key, index.getOrDefault(key, TreePMap.empty()).plus(id, entry));
    }

    private static PSortedMap<String, PSortedMap<Uuid, AclEntry>> minus(
            PSortedMap<String, PSortedMap<Uuid, AclEntry>> index, String key, Uuid id) {
        PSortedMap<Uuid, AclEntry> rest = index.getOrDefault(key, TreePMap.empty()).minus(id);
        return rest.isEmpty() ? index.minus(key) : index.plus(key, rest);
    }
}
