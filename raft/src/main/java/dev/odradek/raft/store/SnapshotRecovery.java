package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.recover.DamagedFiles;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.record.OffsetAndEpoch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes sure at startup that an intact snapshot covers the records before the log. A damaged one
/// is set aside if the log reaches back far enough. Otherwise the node starts with an empty log, if
/// its [DamagePolicy] allows that.
final class SnapshotRecovery {
    private static final Logger log = LoggerFactory.getLogger(SnapshotRecovery.class);

    private final Disk disk;
    private final Path directory;
    private final DamagePolicy policy;
    private final SnapshotFiles files;
    private final DamagedFiles kept;
    private final NavigableSet<OffsetAndEpoch> snapshots = new TreeSet<>();
    private final NavigableSet<OffsetAndEpoch> damaged = new TreeSet<>();
    private final NavigableSet<Long> segments = new TreeSet<>();
    // The files that describe the segments.
    private final List<String> derived =
            new ArrayList<>(List.of(FlushMark.FILE_NAME, EpochCheckpoint.FILE_NAME));
    private boolean isRefused;

    SnapshotRecovery(Disk disk, Path directory, DamagePolicy policy, long nowMs)
            throws IOException {
        this.policy = policy;
        this.disk = disk;
        this.directory = directory;
        this.files = new SnapshotFiles(disk, directory);
        this.kept = new DamagedFiles(disk, directory, nowMs);
        for (String name : disk.exists(directory) ? disk.list(directory) : List.<String>of()) {
            if (SnapshotName.parse(name) instanceof SnapshotName snapshot) {
                // No other node has the snapshot that formatting wrote.
                if (snapshot.kind() == SnapshotName.Kind.COMPLETE && snapshot.id().offset() > 0) {
                    snapshots.add(snapshot.id());
                }
            } else if (SegmentFiles.parse(name) instanceof SegmentFiles.Name file
                    && file.suffix() == SegmentFiles.Suffix.NONE) {
                if (file.kind() == SegmentFiles.Kind.LOG) {
                    segments.add(file.offset());
                } else {
                    derived.add(name);
                }
            }
        }
    }

    /// Runs before the log is recovered.
    ///
    /// @return the end offset of the latest intact snapshot, or 0
    long begin() throws IOException {
        while (!snapshots.isEmpty() && !files.isIntact(snapshots.last(), Disk.Access.READ)) {
            damaged.add(snapshots.removeLast());
        }
        long coveredOffset = snapshots.isEmpty() ? 0 : snapshots.last().offset();
        if (!segments.isEmpty() && segments.first() > coveredOffset && acceptLoss()) {
            setAsideLog();
        }
        return coveredOffset;
    }

    /// Sets the damaged snapshots aside.
    ///
    /// @param logEnd the end of the recovered log
    void finish(OffsetAndEpoch logEnd) throws IOException {
        if (damaged.isEmpty()
                || isRefused
                || (logEnd.compareTo(damaged.last()) < 0 && !acceptLoss())) {
            return;
        }
        for (OffsetAndEpoch id : damaged) {
            log.error(
                    "Snapshot {} is corrupt, starting without it. Check the disk, which may be failing",
                    files.path(id));
            kept.move(files.path(id));
        }
        disk.syncDirectory(directory);
    }

    /// @return false if the files must stay, so that reading them reports the problem
    private boolean acceptLoss() throws IOException {
        isRefused = policy == DamagePolicy.REFUSE;
        if (policy == DamagePolicy.ABSTAIN_AND_FETCH) {
            new Marks(disk, directory).set(Mark.INCOMPLETE);
        }
        return !isRefused;
    }

    /// The first segment goes last, so that a startup after a crash comes to the same result.
    private void setAsideLog() throws IOException {
        log.error(
                "No intact snapshot in {} covers the records before its log. Fetching them again from the quorum",
                directory);
        for (String name : derived) {
            disk.delete(directory.resolve(name));
        }
        for (long baseOffset : segments.descendingSet()) {
            disk.syncDirectory(directory);
            kept.move(SegmentFiles.path(directory, baseOffset, SegmentFiles.Kind.LOG));
        }
        disk.syncDirectory(directory);
    }
}
