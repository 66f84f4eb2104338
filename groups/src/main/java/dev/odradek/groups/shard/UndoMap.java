package dev.odradek.groups.shard;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A map whose changes can be undone, and which shows a read only its committed entries. Iterates
/// in the order of first insertion.
public final class UndoMap<K, V> {
    private record Change<K, V>(UndoMap<K, V> owner, K key, @Nullable V before)
            implements UndoLog.Overwrite {
        @Override
        public void run() {
            if (before == null) {
                owner.entries.remove(key);
            } else {
                owner.entries.put(key, before);
            }
        }
    }

    private final UndoLog undo;
    private final Map<K, V> entries = new LinkedHashMap<>();

    public UndoMap(UndoLog undo) {
        this.undo = undo;
    }

    public @Nullable V get(K key) {
        return visible().get(key);
    }

    public boolean contains(K key) {
        return visible().containsKey(key);
    }

    public boolean isEmpty() {
        return visible().isEmpty();
    }

    public int size() {
        return visible().size();
    }

    /// @return the previous value, or null
    public @Nullable V put(K key, V value) {
        V before = entries.put(key, value);
        if (undo.isRecording()) {
            undo.add(new Change<>(this, key, before));
        }
        return before;
    }

    /// Like [#put], but does nothing if the key is absent.
    ///
    /// @return the previous value, or null
    public @Nullable V replace(K key, V value) {
        V before = entries.replace(key, value);
        if (before != null && undo.isRecording()) {
            undo.add(new Change<>(this, key, before));
        }
        return before;
    }

    /// @return the previous value, or null
    public @Nullable V remove(K key) {
        V before = entries.remove(key);
        if (before != null && undo.isRecording()) {
            undo.add(new Change<>(this, key, before));
        }
        return before;
    }

    /// Returns a live, unmodifiable view. The caller must not keep it while the map changes.
    public Map<K, V> view() {
        return Collections.unmodifiableMap(visible());
    }

    private Map<K, V> visible() {
        CommittedView committed = undo.view();
        return committed == null ? entries : committed.map(this, entries);
    }
}
