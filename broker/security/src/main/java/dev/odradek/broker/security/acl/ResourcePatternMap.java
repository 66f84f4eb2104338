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

/// A map from resource patterns (a literal name, a prefix or the wildcard) to values. One thread
/// updates it, and any thread may read it concurrently.
///
/// @param <V> the value type, which must be immutable
final class ResourcePatternMap<V> {
    private final Map<String, V> literal = new ConcurrentHashMap<>();
    private final NavigableMap<String, V> prefixed = new ConcurrentSkipListMap<>();

    /// @param update maps the current value of the entry's pattern (null if absent) to its new
    ///   value (null to remove it)
    void update(AclEntry entry, UnaryOperator<@Nullable V> update) {
        boolean isPrefix = entry.patternType() == PatternType.PREFIXED.code();
        Map<String, V> patterns = isPrefix ? prefixed : literal;
        V next = update.apply(patterns.get(entry.resourceName()));
        if (next == null) {
            patterns.remove(entry.resourceName());
        } else {
            patterns.put(entry.resourceName(), next);
        }
    }

    boolean isEmpty() {
        return literal.isEmpty() && prefixed.isEmpty();
    }

    /// Returns the values of literal patterns by name, including [AclEntry#WILDCARD].
    Map<String, V> literal() {
        return literal;
    }

    Map<String, V> prefixed() {
        return prefixed;
    }

    /// Returns the values of all patterns that match `name`.
    List<V> matching(String name) {
        List<V> found = new ArrayList<>(2);
        add(found, literal.get(name));
        if (!name.equals(AclEntry.WILDCARD)) {
            add(found, literal.get(AclEntry.WILDCARD));
        }
        // Every key that is a prefix of the name is also a prefix of the name's floor key (the
        // greatest key that does not sort after the name). So the search can jump from one floor
        // key to the next. It takes one step per matching prefix, plus one per non-matching key
        // that it lands on.
        var next = prefixed.floorEntry(name);
        while (next != null) {
            int commonPrefixLength = commonPrefixLength(name, next.getKey());
            if (commonPrefixLength == next.getKey().length()) {
                found.add(next.getValue());
                commonPrefixLength--;
            }
            next =
                    commonPrefixLength > 0
                            ? prefixed.floorEntry(name.substring(0, commonPrefixLength))
                            : null;
        }
        return found;
    }

    private static <V> void add(List<V> found, @Nullable V value) {
        if (value != null) {
            found.add(value);
        }
    }

    private static int commonPrefixLength(String one, String other) {
        int maxLength = Math.min(one.length(), other.length());
        int length = 0;
        while (length < maxLength && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }
}
