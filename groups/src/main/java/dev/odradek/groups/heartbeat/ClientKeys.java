package dev.odradek.groups.heartbeat;

import java.util.Collections;
import java.util.Map;
import java.util.Set;

/// Makes collections immutable whose keys a client has chosen. The JDK's immutable collections are
/// the smallest, but filling one takes quadratic time if the hash codes collide. So a large
/// collection is only wrapped.
public final class ClientKeys {
    /// This many colliding keys take a few milliseconds.
    private static final int COPIED_KEYS_MAX = 2_048;

    private ClientKeys() {}

    /// @param keys must not be modified afterward
    public static Set<String> freeze(Set<String> keys) {
        return keys.size() <= COPIED_KEYS_MAX
                ? Set.copyOf(keys)
                : Collections.unmodifiableSet(keys);
    }

    /// @param entries must not be modified afterward
    public static Map<String, String> freeze(Map<String, String> entries) {
        return entries.size() <= COPIED_KEYS_MAX
                ? Map.copyOf(entries)
                : Collections.unmodifiableMap(entries);
    }
}
