package dev.odradek.groups.shard;

import dev.odradek.base.check.Invariant;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// The changes of a shard that are not committed yet. For each change, the shard records an
/// inverse: an action that undoes it. Each change has a position, which counts from the shard's
/// first.
///
/// ```
/// committed: forgotten | appended: hidden from reads | pending: hidden, and undone on failure
/// ```
public final class UndoLog {
    /// An inverse that also names the value that was overwritten, so that reads can still see it.
    interface Overwrite extends Runnable {
        /// Returns the [UndoMap] or [UndoValue] that has changed.
        Object owner();

        Object key();

        /// Returns the previous value, or null if the key was absent.
        @Nullable Object before();
    }

    private final ArrayList<Runnable> inverses = new ArrayList<>();
    private boolean recording;
    private long committedUntil;
    private long appendedUntil;

    /// An index of the changes before `indexedUntil`. Only reads extend it, so writes pay nothing.
    private @Nullable OverwrittenValues index;

    private long indexedUntil;
    private @Nullable CommittedView view;

    /// @param inverse restores the previous state; run at most once, newest first
    void add(Runnable inverse) {
        Invariant.check(view == null, "a read has changed the state of its shard");
        inverses.add(inverse);
    }

    boolean isRecording() {
        return recording;
    }

    /// Starts recording. The committed part of the log is loaded without it.
    void startRecording() {
        recording = true;
    }

    /// Returns whether a change that preceded the current read, and is not committed, affects any
    /// of the entries that `lookups` accesses. If so, the read is repeated after the commit. Its
    /// response is sent as it is only if that commit is overdue.
    public boolean awaitChanges(Runnable lookups) {
        return view != null && view.awaitChanges(lookups);
    }

    /// Returns the state that the current read sees, or null if that is the latest state.
    @Nullable CommittedView view() {
        return view;
    }

    /// Runs `body`, in which every [UndoMap] and [UndoValue] shows its committed content.
    ///
    /// @param inheritedUntil the position after the changes that every lookup awaits
    /// @param start the position after the changes that [#awaitChanges] awaits
    CommittedView.Awaited readCommitted(long inheritedUntil, long start, Runnable body) {
        if (inverses.isEmpty()) {
            body.run();
            return CommittedView.Awaited.NOTHING;
        }
        var committed = new CommittedView(updateIndex(), inheritedUntil, start);
        view = committed;
        try {
            body.run();
        } finally {
            view = null;
        }
        return committed.awaited();
    }

    private OverwrittenValues updateIndex() {
        if (index == null) {
            index = new OverwrittenValues();
            indexedUntil = committedUntil;
        }
        for (; indexedUntil < mark(); indexedUntil++) {
            if (inverses.get((int) (indexedUntil - committedUntil)) instanceof Overwrite change) {
                index.add(change, indexedUntil);
            }
        }
        return index;
    }

    /// Returns the position of the next change.
    long mark() {
        return committedUntil + inverses.size();
    }

    /// Returns the position of the first change that is not committed.
    long committedUntil() {
        return committedUntil;
    }

    /// Undoes the pending changes from `mark` on.
    void revertTo(long mark) {
        while (mark() > Math.max(mark, appendedUntil)) {
            Runnable inverse = inverses.removeLast();
            if (index != null && mark() < indexedUntil && inverse instanceof Overwrite change) {
                index.remove(change, mark());
            }
            inverse.run();
        }
        indexedUntil = Math.min(indexedUntil, mark());
    }

    /// Keeps all changes so far from being undone, and returns the position after them.
    long appended() {
        appendedUntil = mark();
        return appendedUntil;
    }

    /// Shows the appended changes before `position` to reads.
    void committed(long position) {
        if (position > committedUntil) {
            inverses.subList(0, (int) (position - committedUntil)).clear();
            committedUntil = position;
            index = null;
        }
    }
}
