package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The log directories in which a fetcher is waiting for appends or flushes. A position must not be
/// reported to the leader until they have finished.
///
/// The next fetch normally waits for them, so the fetch session does not change on healthy disks.
/// If a directory takes longer than [#LATE_AFTER_MS], all its partitions are excluded until it is
/// done, and the other directories continue. A stalled directory therefore holds only the responses
/// that were in flight.
@OwnedBy("the fetcher's event loop")
final class BusyDirectories {
    static final int LATE_AFTER_MS = 10;

    private final TaskQueue loop;
    private final Fetcher fetcher;
    private final Map<WriteLane, Directory> busy = new LinkedHashMap<>();
    // Whether a partition of a late directory may still be included in fetches.
    private boolean needsReview;

    interface Fetcher {
        /// Excludes the partition from fetches until [#include] is called.
        void exclude(FollowedPartition partition);

        void include(FollowedPartition partition);

        /// Sends the next fetch if one is due.
        void fetch();
    }

    BusyDirectories(TaskQueue loop, Fetcher fetcher) {
        this.loop = loop;
        this.fetcher = fetcher;
    }

    /// Counts an operation in the directory of `lane`, until [Directory#end].
    Directory begin(WriteLane lane) {
        Directory directory = busy.computeIfAbsent(lane, Directory::new);
        directory.operations++;
        return directory;
    }

    /// Called when a partition has been added to the fetched set.
    void onPartitionAdded() {
        needsReview = true;
    }

    /// Excludes the partitions of late directories, if that lets other partitions continue.
    ///
    /// @return false if the next fetch must wait
    boolean prepareFetch(Collection<FollowedPartition> partitions) {
        if (busy.isEmpty()) {
            return true;
        }
        for (Directory directory : busy.values()) {
            if (!directory.isLate) {
                return false;
            }
        }
        if (!needsReview) {
            return true;
        }
        if (partitions.stream().allMatch(each -> each.paused || directoryOf(each) != null)) {
            return false;
        }
        needsReview = false;
        for (FollowedPartition partition : partitions) {
            Directory directory = directoryOf(partition);
            if (directory != null && !partition.paused) {
                fetcher.exclude(partition);
                partition.waitsForDirectory = true;
                directory.excluded.add(partition);
            }
        }
        return true;
    }

    /// The log may have moved to another directory since its append was submitted.
    private @Nullable Directory directoryOf(FollowedPartition partition) {
        return partition.appendsIn != null ? partition.appendsIn : busy.get(partition.lane());
    }

    /// A directory with operations in progress.
    final class Directory {
        private final WriteLane lane;
        private final List<FollowedPartition> excluded = new ArrayList<>();
        private int operations;
        private @Nullable ScheduledTask lateTimer;
        private boolean isLate;

        private Directory(WriteLane lane) {
            this.lane = lane;
        }

        WriteLane lane() {
            return lane;
        }

        /// Called when an operation does not finish immediately. The fast path never gets here, so
        /// it sets no timer.
        void delayed() {
            if (lateTimer == null) {
                lateTimer = loop.schedule(LATE_AFTER_MS, this::onLate);
            }
        }

        private void onLate() {
            isLate = true;
            needsReview = true;
            fetcher.fetch();
        }

        /// Called when an operation has finished.
        void end() {
            if (--operations > 0) {
                return;
            }
            busy.remove(lane);
            if (lateTimer != null) {
                lateTimer.cancel();
            }
            for (FollowedPartition partition : excluded) {
                if (partition.waitsForDirectory) {
                    partition.waitsForDirectory = false;
                    fetcher.include(partition);
                }
            }
        }
    }
}
