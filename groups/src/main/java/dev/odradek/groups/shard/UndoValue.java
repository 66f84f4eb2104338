package dev.odradek.groups.shard;

/// A value whose changes can be undone.
public final class UndoValue<V> {
    private final UndoLog undo;
    private V value;

    public UndoValue(UndoLog undo, V initial) {
        this.undo = undo;
        value = initial;
    }

    public V get() {
        return value;
    }

    public void set(V newValue) {
        V before = value;
        value = newValue;
        if (undo.isRecording()) {
            undo.add(() -> value = before);
        }
    }
}
