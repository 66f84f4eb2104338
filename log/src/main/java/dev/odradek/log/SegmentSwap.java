package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import java.io.IOException;
import java.util.List;

/// Replaces closed segments with a compacted or repaired copy, in the following crash-safe steps:
///
/// | step | durable before the next step | result of a crash |
/// | --- | --- | --- |
/// | write the `.cleaned` segment | content and names | old segments; `.cleaned` is deleted |
/// | rename its files to `.swap` | names | old segments while any file is still `.cleaned` |
/// | rename the old segments to `.deleted` | names | new segment; startup completes the swap |
/// | drop the `.swap` suffix | names | new segment |
///
/// Source of the names: Kafka 4.3.1 LocalLog.replaceSegments.
final class SegmentSwap {
    private final LogState state;
    private final Disk disk;

    SegmentSwap(LogState state) {
        this.state = state;
        this.disk = state.environment.disk();
    }

    /// Claims the temporary names of the log until [#end]. They have one owner at a time, because
    /// recovery takes any `.cleaned` file as a sign that later `.swap` files are incomplete.
    ///
    /// @return false if they are taken
    boolean begin() {
        boolean isClaimed = !state.isRewriting.getAndSet(true);
        if (isClaimed) {
            state.segmentsPendingDeletion.incrementAndGet();
        }
        return isClaimed;
    }

    /// Creates a segment with empty `.cleaned` files.
    Segment create(long baseOffset) throws IOException {
        Segment cleaned =
                Segment.cleaned(
                        state.environment.handles(),
                        state.directory,
                        baseOffset,
                        state.environment.clock().wallMs());
        cleaned.file().create();
        return cleaned;
    }

    /// Records that the created segments are part of the log, or have been deleted.
    void end() {
        state.segmentsPendingDeletion.decrementAndGet();
        state.isRewriting.set(false);
    }

    /// The caller holds the segments lock.
    ///
    /// @param replaced consecutive closed segments of the log
    /// @param cleaned sealed segments whose content and directory entries are durable. They cover
    ///   the offsets of `replaced`
    /// @throws IOException if the disk failed. Either nothing has changed and `cleaned` is deleted,
    ///   or the log has failed and the swap is completed or rolled back when it is next opened
    void replace(List<Segment> replaced, List<Segment> cleaned) throws IOException {
        state.segmentsLock.checkHeld();
        Segment first = cleaned.getFirst();
        LogMoment.SWAP_BEGINNING.reach();
        try {
            state.inventory.beforeRemoval(state.segments.replacing(replaced, cleaned).all());
            if (cleaned.size() == 1) {
                renameToSwap(cleaned);
            }
        } catch (IOException e) {
            throw undo(cleaned, e);
        }
        try {
            if (cleaned.size() > 1) {
                // Recovery discards the others while the first is `.cleaned`.
                renameToSwap(cleaned.subList(1, cleaned.size()));
                renameToSwap(List.of(first));
            }
            LogMoment.SWAP_COMMITTED.reach();
            swap(cleaned, replaced);
            state.inventory.afterSwap();
        } catch (IOException e) {
            state.health.failedPartway("swap of " + first.logFile(), e);
            throw e;
        }
    }

    private void renameToSwap(List<Segment> cleaned) throws IOException {
        for (Segment segment : cleaned) {
            segment.file().changeSuffix(Suffix.SWAP);
        }
        disk.syncDirectory(state.directory);
    }

    /// Deletes segments whose swap has failed before it was committed, and returns `failure`.
    IOException undo(List<Segment> cleaned, IOException failure) {
        try {
            for (Segment segment : cleaned) {
                segment.file().deleteUnused();
            }
            disk.syncDirectory(state.directory);
        } catch (IOException undoFailure) {
            // The next startup may complete the swap, so nothing may be written until then.
            failure.addSuppressed(undoFailure);
            state.health.failedPartway("swap of " + cleaned.getFirst().logFile(), failure);
        }
        return failure;
    }

    /// Swaps the segments. The log's lock is held during the renames, because a reader that does
    /// not find a file waits on that lock. The lock is released during the directory syncs.
    private void swap(List<Segment> cleaned, List<Segment> replaced) throws IOException {
        var removed = new RemovedSegments(state);
        state.lock.lock();
        try {
            removed.markReplaced(replaced);
            state.segments = state.segments.replacing(replaced, cleaned);
        } finally {
            state.lock.unlock();
        }
        if (replaced.stream().anyMatch(Segment::isDamaged)) {
            state.listeners.onRepaired.run();
        }
        LogMoment.SWAP_ORIGINALS_REMOVED.reach();
        disk.syncDirectory(state.directory);
        state.lock.lock();
        try {
            for (Segment segment : cleaned) {
                segment.file().changeSuffix(Suffix.NONE);
            }
        } finally {
            state.lock.unlock();
        }
        disk.syncDirectory(state.directory);
        removed.deleteLater(replaced);
    }
}
