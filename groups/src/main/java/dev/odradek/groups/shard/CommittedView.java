package dev.odradek.groups.shard;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The committed state of a shard, as one read sees it: the latest state, with the overwritten
/// values in place of the uncommitted ones. It also notes the changes that the read awaits.
@SuppressWarnings("unchecked") // An owner's overwritten keys and values have the owner's types.
final class CommittedView {
    /// The uncommitted changes that a read should show.
    ///
    /// @param until the position in the [UndoLog] after the last of them, or 0 if there is none
    /// @param isInherited whether any of them was loaded from the log
    record Awaited(long until, boolean isInherited) {
        static final Awaited NOTHING = new Awaited(0, false);
    }

    private final OverwrittenValues overwritten;
    private final long inheritedUntil;
    private final long start;

    /// The position before which a change is awaited if a lookup meets it.
    private long horizon;

    private int awaitedCount;
    private long awaitedUntil;
    private boolean awaitsInherited;

    /// See [UndoLog#readCommitted].
    CommittedView(OverwrittenValues overwritten, long inheritedUntil, long start) {
        this.overwritten = overwritten;
        this.inheritedUntil = inheritedUntil;
        this.start = start;
        horizon = inheritedUntil;
    }

    /// Returns the committed value of one key, or null if the key is absent.
    <V> @Nullable V value(Object owner, Object key, @Nullable V latest) {
        OverwrittenValues.Value entry = overwritten.of(owner).get(key);
        if (entry == null) {
            return latest;
        }
        meet(entry);
        return (V) entry.value();
    }

    /// Returns the committed content of a map. Only iteration takes time in its size.
    <K, V> Map<K, V> map(Object owner, Map<K, V> latest) {
        Map<Object, OverwrittenValues.Value> changed = overwritten.of(owner);
        if (changed.isEmpty()) {
            return latest;
        }
        return new AbstractMap<>() {
            @Override
            public @Nullable V get(Object key) {
                return value(owner, key, latest.get(key));
            }

            @Override
            public boolean containsKey(Object key) {
                return get(key) != null;
            }

            @Override
            public int size() {
                int size = latest.size();
                for (var each : changed.entrySet()) {
                    size += containsKey(each.getKey()) ? 1 : 0;
                    size -= latest.containsKey(each.getKey()) ? 1 : 0;
                }
                return size;
            }

            @Override
            public Set<Map.Entry<K, V>> entrySet() {
                var committed = new LinkedHashMap<>(latest);
                changed.forEach((key, entry) -> {
                    meet(entry);
                    committed.compute((K) key, (_, _) -> (V) entry.value());
                });
                return Collections.unmodifiableMap(committed).entrySet();
            }
        };
    }

    /// See [UndoLog#awaitChanges].
    boolean awaitChanges(Runnable lookups) {
        int before = awaitedCount;
        horizon = start;
        lookups.run();
        horizon = inheritedUntil;
        return awaitedCount != before;
    }

    Awaited awaited() {
        return new Awaited(awaitedUntil, awaitsInherited);
    }

    private void meet(OverwrittenValues.Value entry) {
        if (entry.position() < horizon) {
            awaitedCount++;
            awaitedUntil = Math.max(awaitedUntil, entry.position() + 1);
            awaitsInherited |= entry.position() < inheritedUntil;
        }
    }
}
