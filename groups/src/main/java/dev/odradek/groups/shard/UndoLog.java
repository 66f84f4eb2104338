package dev.odradek.groups.shard;

import java.util.ArrayList;

/// Reverts changes whose records are not in the log yet. For each replayed change, the shard
/// records an inverse: an action that undoes the change. [ShardCore] discards the inverses once the
/// records are appended, or runs them in reverse order if the append fails.
public final class UndoLog {
    private final ArrayList<Runnable> inverses = new ArrayList<>();
    private boolean recording;

    /// @param inverse restores the previous state; run at most once, newest first
    public void add(Runnable inverse) {
        if (recording) {
            inverses.add(inverse);
        }
    }

    public boolean isRecording() {
        return recording;
    }

    /// Enables or disables recording. It is off during loading, which is never undone.
    void setRecording(boolean on) {
        recording = on;
    }

    int mark() {
        return inverses.size();
    }

    void revertTo(int mark) {
        boolean was = recording;
        recording = false;
        for (int i = inverses.size() - 1; i >= mark; i--) {
            inverses.remove(i).run();
        }
        recording = was;
    }

    void clear() {
        inverses.clear();
    }
}
