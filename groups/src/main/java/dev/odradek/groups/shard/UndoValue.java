package dev.odradek.groups.shard;

import java.util.Objects;

/// A value whose changes can be undone, and which shows a read only its committed content.
public final class UndoValue<V> {
    private record Change<V>(UndoValue<V> owner, V before) implements UndoLog.Overwrite {
        @Override
        public Object key() {
            return owner;
        }

        @Override
        public void run() {
            owner.value = before;
        }
    }

    private final UndoLog undo;
    private V value;

    public UndoValue(UndoLog undo, V initial) {
        this.undo = undo;
        value = initial;
    }

    public V get() {
        CommittedView committed = undo.view();
        return committed == null
                ? value
                : Objects.requireNonNull(committed.value(this, this, value));
    }

    public void set(V newValue) {
        V before = value;
        value = newValue;
        if (undo.isRecording()) {
            undo.add(new Change<>(this, before));
        }
    }
}
