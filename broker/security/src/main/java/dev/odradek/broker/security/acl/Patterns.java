package dev.odradek.broker.security.acl;

import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Values by the names that they stand for: one name, all that begin with a prefix, or every one.
/// One thread changes it, any may read meanwhile.
///
/// @param <V> immutable
final class Patterns<V> {
    private final Map<String, V> literal = new ConcurrentHashMap<>();
    private final NavigableMap<String, V> prefixed = new ConcurrentSkipListMap<>();

    /// @param change given the value that the entry's pattern has, if any, its next one; null
    ///   removes it
    void change(AclEntry entry, UnaryOperator<@Nullable V> change) {
        boolean isPrefix = entry.patternType() == PatternType.PREFIXED.code();
        Map<String, V> patterns = isPrefix ? prefixed : literal;
        V next = change.apply(patterns.get(entry.resourceName()));
        if (next == null) {
            patterns.remove(entry.resourceName());
        } else {
            patterns.put(entry.resourceName(), next);
        }
    }

    boolean isEmpty() {
        return literal.isEmpty() && prefixed.isEmpty();
    }

    /// By literal name, [AclEntry#WILDCARD] among them.
    Map<String, V> literal() {
        return literal;
    }

    Map<String, V> prefixed() {
        return prefixed;
    }

    /// The values of all patterns that stand for `name`.
    List<V> of(String name) {
        List<V> found = new ArrayList<>(2);
        add(found, literal.get(name));
        if (!name.equals(AclEntry.WILDCARD)) {
            add(found, literal.get(AclEntry.WILDCARD));
        }
        // The greatest prefix that does not come after a name begins with every prefix of that
        // name, so a search takes one step for each of them, and one for each detour.
        var next = prefixed.floorEntry(name);
        while (next != null) {
            int shared = shared(name, next.getKey());
            if (shared == next.getKey().length()) {
                found.add(next.getValue());
                shared--;
            }
            next = shared > 0 ? prefixed.floorEntry(name.substring(0, shared)) : null;
        }
        return found;
    }

    private static <V> void add(List<V> found, @Nullable V value) {
        if (value != null) {
            found.add(value);
        }
    }

    /// How many characters two texts begin with alike.
    private static int shared(String one, String other) {
        int most = Math.min(one.length(), other.length());
        int same = 0;
        while (same < most && one.charAt(same) == other.charAt(same)) {
            same++;
        }
        return same;
    }
}
