package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.recover.LeftoverFiles.RemainingFiles;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.SegmentExtent;
import java.io.IOException;
import java.util.List;

/// The result of the first step of recovery, which cleans up a partition directory and determines
/// which segments must be scanned.
///
/// @param window the segments that may have incomplete writes, and the kind of shutdown or crash
///   that the scan assumes
/// @param start the stored values from which the log start offset is determined
/// @param files the files that remain after the cleanup
/// @param segments the unopened segments in offset order, including one-byte placeholders for lost
///   ones
/// @param firstScanned the index of the first segment to scan, or the number of segments if none is
///   scanned
/// @param wasTruncating whether the previous process stopped during a truncation
/// @param hasLostEnd whether the files of the newest segments are missing
record RecoveryPlan(
        CrashWindow window,
        LogStart start,
        RemainingFiles files,
        List<Segment> segments,
        int firstScanned,
        boolean wasTruncating,
        boolean hasLostEnd) {

    /// Prepares the recovery of a log: completes or rolls back interrupted file operations, creates
    /// placeholder files for lost segments, and reads the leader epoch checkpoint into `epochs`.
    ///
    /// The kind of shutdown or crash in `request` determines the segments to scan, with two
    /// exceptions. A process crash during a truncation counts as a power failure; see
    /// [Mark#TRUNCATING]. And if a log needs no scan but has no leader epochs, its last non-empty
    /// segment is scanned as after a process crash. That supplies the latest epoch, without which a
    /// follower could not find where its log diverges from the leader's.
    static RecoveryPlan prepare(RecoveryRequest request, LostRecords lost, RecoveredEpochs epochs)
            throws IOException {
        Disk disk = request.handles().disk();
        boolean wasTruncating = new Marks(disk, request.directory()).isSet(Mark.TRUNCATING);
        Trust afterStop =
                wasTruncating && request.trust() == Trust.PAGE_CACHE
                        ? Trust.FLUSHED
                        : request.trust();
        var leftovers = new LeftoverFiles(disk, request.directory(), afterStop);
        RemainingFiles files = leftovers.cleanUp();
        LogStart start = request.start().withMark(Mark.LOG_START.offsetIn(files.fileNames()));
        var window =
                CrashWindow.of(
                        afterStop,
                        request.recoveryPoint(),
                        files.fileNames(),
                        start.recorded(),
                        lost.readInventory(files));
        boolean hasLostEnd = lost.reportMissingEnd(files.segments());
        lost.markMissing(files.segments(), files.orphanOffsets(), window);
        leftovers.deleteOrphans(files);
        epochs.readCheckpoint();

        List<Segment> segments = files.segments().stream().map(request::newSegment).toList();
        int firstUntrusted = untrustedFrom(segments, window);
        int firstScanned =
                firstUntrusted == segments.size() && epochs.current().isEmpty()
                        ? lastWithRecords(disk, segments)
                        : firstUntrusted;
        return new RecoveryPlan(
                firstScanned < firstUntrusted ? window.with(Trust.PAGE_CACHE) : window,
                start,
                files,
                segments,
                firstScanned,
                wasTruncating,
                hasLostEnd);
    }

    /// Whether recovery must scan the end of the log.
    boolean scans() {
        return firstScanned < segments.size();
    }

    /// Returns the base offset of the first segment to scan, or `Long.MAX_VALUE` if there is none.
    long scanFromOffset() {
        return scans() ? segments.get(firstScanned).baseOffset() : Long.MAX_VALUE;
    }

    /// Returns the index of the first segment that must be scanned because of a crash, or the
    /// number of segments if there is none.
    private static int untrustedFrom(List<Segment> found, CrashWindow window) {
        int first = found.size();
        long nextBaseOffset = SegmentExtent.UNKNOWN_END;
        while (first > 0 && window.isScanned(nextBaseOffset)) {
            nextBaseOffset = found.get(--first).baseOffset();
        }
        return first;
    }

    /// Returns the index of the last segment with records, or the number of segments if all are
    /// empty.
    private static int lastWithRecords(Disk disk, List<Segment> found) throws IOException {
        for (int i = found.size() - 1; i >= 0; i--) {
            if (disk.sizeBytes(found.get(i).logFile()) > 0) {
                return i;
            }
        }
        return found.size();
    }
}
