package dev.odradek.groups.shard;

import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The committed values that uncommitted changes have overwritten, by owner and key.
final class OverwrittenValues {
    /// @param value null if the key was absent
    /// @param position the position in the [UndoLog] of the first change that overwrote the value
    record Value(@Nullable Object value, long position) {}

    private final IdentityHashMap<Object, Map<Object, Value>> byOwner = new IdentityHashMap<>();

    /// Adds a change that follows all changes that were added before.
    void add(UndoLog.Overwrite change, long position) {
        byOwner.computeIfAbsent(change.owner(), _ -> new LinkedHashMap<>())
                .putIfAbsent(change.key(), new Value(change.before(), position));
    }

    /// Removes the latest change, because it is undone.
    void remove(UndoLog.Overwrite change, long position) {
        Map<Object, Value> entries = of(change.owner());
        if (entries.get(change.key()) instanceof Value first && first.position() == position) {
            entries.remove(change.key());
            if (entries.isEmpty()) {
                byOwner.remove(change.owner());
            }
        }
    }

    Map<Object, Value> of(Object owner) {
        return byOwner.getOrDefault(owner, Map.of());
    }
}
