package dev.odradek.metadata;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/// A persistent map that is being modified. It keeps its original state and tracks the touched
/// keys.
final class TrackedMap<K extends Comparable<? super K>, V> {
    private final PSortedMap<K, V> before;
    private final Set<K> touched = new LinkedHashSet<>();
    private PSortedMap<K, V> current;

    /// @param start the map that the records are applied to; empty for a snapshot, which replaces
    ///   everything
    TrackedMap(PSortedMap<K, V> before, PSortedMap<K, V> start) {
        this.before = before;
        this.current = start;
        if (start.isEmpty()) {
            touched.addAll(before.keySet());
        }
    }

    @Nullable V get(K key) {
        return current.get(key);
    }

    V getOrDefault(K key, V other) {
        return current.getOrDefault(key, other);
    }

    void put(K key, V value) {
        touched.add(key);
        current = current.plus(key, value);
    }

    void remove(K key) {
        touched.add(key);
        current = current.minus(key);
    }

    PSortedMap<K, V> current() {
        return current;
    }

    /// Returns the new value of each changed key. An empty value means that the key was removed.
    Map<K, Optional<V>> changes() {
        var changes = new LinkedHashMap<K, Optional<V>>();
        for (K key : touched) {
            V oldValue = before.get(key);
            V newValue = current.get(key);
            if (!Objects.equals(oldValue, newValue)) {
                changes.put(key, Optional.ofNullable(newValue));
            }
        }
        return Collections.unmodifiableMap(changes);
    }
}
