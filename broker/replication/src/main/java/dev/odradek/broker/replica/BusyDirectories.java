package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.DiskThresholds;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.log.DirectoryIo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tracks the log directories in which a replica fetcher is waiting for appends or flushes. The
/// fetcher must not report a partition's new fetch offset to the leader until these have finished.
///
/// The next fetch normally waits for them, so the fetch session does not change while the disks are
/// healthy. A directory that takes longer than [DiskThresholds#FOLLOWER_WAIT_MS] is considered
/// late. All its partitions are then excluded from fetches until it is done, and the other
/// directories continue. A stalled directory therefore keeps in memory only the responses that were
/// already in flight.
@OwnedBy("the fetcher's event loop")
final class BusyDirectories {
    private final TaskQueue loop;
    private final Fetcher fetcher;
    private final Map<DirectoryIo, Directory> busy = new LinkedHashMap<>();
    // Whether a partition of a late directory may still be included in fetches.
    private boolean needsReview;

    interface Fetcher {
        /// Excludes the partition from fetches until [#include] is called.
        void awaitDirectory(FollowedPartition partition);

        void include(FollowedPartition partition);

        /// Sends the next fetch if one is due.
        void fetch();
    }

    BusyDirectories(TaskQueue loop, Fetcher fetcher) {
        this.loop = loop;
        this.fetcher = fetcher;
    }

    /// Records the start of an append or flush in a log directory. The caller must call
    /// [Directory#end] when it has finished.
    Directory begin(DirectoryIo io) {
        Directory directory = busy.computeIfAbsent(io, Directory::new);
        directory.operations++;
        // A log may have moved into a directory that is already late.
        needsReview |= directory.isLate;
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
        if (partitions.stream()
                .allMatch(each -> !each.state().isFetching() || directoryOf(each) != null)) {
            return false;
        }
        needsReview = false;
        for (FollowedPartition partition : partitions) {
            Directory directory = directoryOf(partition);
            if (directory != null && partition.state().isFetching()) {
                fetcher.awaitDirectory(partition);
                directory.excluded.add(partition);
            }
        }
        return true;
    }

    /// Returns the busy directory of the partition, or null if its directory is idle. An append in
    /// progress takes precedence, because the log may have moved to another directory since the
    /// append was submitted.
    private @Nullable Directory directoryOf(FollowedPartition partition) {
        FetchedAppends.Append append = partition.state().append();
        return append != null ? append.directory : busy.get(partition.io());
    }

    /// A directory with operations in progress.
    final class Directory {
        private final DirectoryIo io;
        private final List<FollowedPartition> excluded = new ArrayList<>();
        private int operations;
        private @Nullable ScheduledTask lateTimer;
        private boolean isLate;

        private Directory(DirectoryIo io) {
            this.io = io;
        }

        DirectoryIo io() {
            return io;
        }

        /// Starts the timer that marks this directory as late. Called only when an operation does
        /// not finish immediately, so the fast path needs no timer.
        void delayed() {
            if (lateTimer == null) {
                lateTimer = loop.schedule(DiskThresholds.FOLLOWER_WAIT_MS, this::onLate);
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
            busy.remove(io);
            if (lateTimer != null) {
                lateTimer.cancel();
            }
            for (FollowedPartition partition : excluded) {
                if (partition.state().phase() == FetchState.Phase.AWAITING_DIRECTORY) {
                    fetcher.include(partition);
                }
            }
        }
    }
}
