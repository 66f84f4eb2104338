package dev.odradek.groups.shard;

/// A sum whose changes can be undone. It includes uncommitted changes, even during a read.
public final class UndoCounter {
    private final UndoLog undo;
    private long value;

    public UndoCounter(UndoLog undo) {
        this.undo = undo;
    }

    public long get() {
        return value;
    }

    public void add(long change) {
        value += change;
        if (change != 0 && undo.isRecording()) {
            undo.add(() -> value -= change);
        }
    }
}
