package dev.odradek.groups.shard;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Serves the reads of a shard from its committed state.
///
/// A write is acknowledged only after its commit, so that state contains every acknowledged write,
/// and a read responds at once. It waits only for two kinds of changes, and only if it would show
/// them:
///
/// - Inherited changes, which were loaded from above the high watermark. See [ReadKind].
/// - Changes that it names with [UndoLog#awaitChanges], as an OffsetFetch for stable offsets does.
///
/// A waiting read holds no response. It runs again when those changes are committed, undone or
/// overdue, and never waits for a change that followed its first run.
@OwnedBy("coordinator queue")
final class ShardReads<S> {
    /// The outcome of a read that must run again.
    ///
    /// @param until the position in the undo log after the last change that the read awaits
    record Postponement(ResponseFuture<?> future, long until) {}

    /// @param start the position in the undo log at the read's first run
    private record Waiting<S>(
            ResponseFuture<?> future,
            long start,
            long until,
            BiConsumer<S, CoordinatorResult> action) {
        Waiting<S> revertedTo(long end) {
            return new Waiting<>(future, Math.min(start, end), until > end ? 0 : until, action);
        }
    }

    private static final ErrorCode TIMED_OUT = AppendErrors.toClient(ErrorCode.REQUEST_TIMED_OUT);

    private final UndoLog undo;
    private final BooleanSupplier isCommitOverdue;
    private final ArrayDeque<Waiting<S>> waiting = new ArrayDeque<>();
    private long inheritedUntil;

    /// Whether the inherited changes are missing from the undo log, so that they affect any read.
    private boolean inheritsUnknown;

    ShardReads(UndoLog undo, BooleanSupplier isCommitOverdue) {
        this.undo = undo;
        this.isCommitOverdue = isCommitOverdue;
    }

    /// Notes that the shard has loaded records from above the high watermark.
    void inherit() {
        inheritsUnknown = !undo.isRecording();
        // Stands for the changes that were not recorded, so that reads have a position to await.
        undo.add(() -> {});
        inheritedUntil = undo.mark();
    }

    /// Returns whether the shard can show its committed state.
    boolean isCommittedStateKnown() {
        return !inheritsUnknown || undo.committedUntil() >= inheritedUntil;
    }

    /// Runs `body`, which responds through `result`, on the committed state.
    ///
    /// @param start the position in the undo log at the read's first run
    /// @return null unless the read must [wait][#await]
    @Nullable Postponement read(
            ReadKind kind,
            ResponseFuture<?> future,
            Runnable body,
            long start,
            CoordinatorResult result) {
        result.respondWithoutWaiting();
        boolean isKnown = isCommittedStateKnown();
        CommittedView.Awaited awaited =
                isKnown
                        ? undo.readCommitted(inheritedUntil, start, body)
                        : new CommittedView.Awaited(inheritedUntil, true);
        if (awaited.until() == 0) {
            return null;
        }
        if (!isCommitOverdue.getAsBoolean()) {
            result.responses().clear();
            return new Postponement(future, awaited.until());
        }
        if (!isKnown || (awaited.isInherited() && kind == ReadKind.EXACT)) {
            result.responses().clear();
            result.fail(future, TIMED_OUT);
        }
        return null;
    }

    /// Keeps a postponed read until [#resume] runs its `action` again.
    void await(Postponement read, long start, BiConsumer<S, CoordinatorResult> action) {
        waiting.add(new Waiting<>(read.future(), start, read.until(), action));
    }

    /// Returns whether all entries that `lookups` accesses are committed.
    boolean areCommitted(Runnable lookups) {
        return isCommittedStateKnown()
                && undo.readCommitted(undo.mark(), undo.mark(), lookups).until() == 0;
    }

    /// Notes that the pending changes were undone. Later changes reuse their positions.
    void onReverted() {
        for (int left = waiting.size(); left > 0; left--) {
            waiting.addLast(waiting.removeFirst().revertedTo(undo.mark()));
        }
    }

    /// Runs the reads again whose wait has ended.
    ///
    /// @param rerun receives the action of each read and its start
    void resume(ObjLongConsumer<BiConsumer<S, CoordinatorResult>> rerun) {
        for (int left = waiting.size(); left > 0 && !waiting.isEmpty(); left--) {
            Waiting<S> read = waiting.removeFirst();
            if (read.until() > undo.committedUntil() && !isCommitOverdue.getAsBoolean()) {
                waiting.addLast(read);
                continue;
            }
            try {
                rerun.accept(read.action(), read.start());
            } catch (RuntimeException | Error e) {
                // No later event may come for the others.
                waiting.addFirst(read);
                failAll(ErrorCode.UNKNOWN_SERVER_ERROR);
                throw e;
            }
        }
    }

    void failAll(ErrorCode error) {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().future().fail(error);
        }
    }
}
