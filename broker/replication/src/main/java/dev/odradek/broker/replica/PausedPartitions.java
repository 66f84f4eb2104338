package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.replica.TruncationGuard.BatchId;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEndOffset;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles followed partitions that cannot be fetched right now because they are backing off, need
/// their log truncated, or need the leader's offsets. The fetcher's other partitions continue in
/// the meantime.
@OwnedBy("the event loop of the fetcher's channel")
final class PausedPartitions {
    private static final Logger log = LoggerFactory.getLogger(PausedPartitions.class);
    private static final BugLog bugs = new BugLog(log);

    private final LeaderOffsetLookup leader;
    private final TaskQueue loop;
    private final FetcherSettings settings;
    private final Fetcher fetcher;

    /// The fetcher operations that pause and resume partitions.
    interface Fetcher {
        /// Whether this exact instance is still followed.
        boolean isFollowed(FollowedPartition partition);

        /// Excludes the partition from fetches until [#resumeFetching] is called.
        void exclude(FollowedPartition partition);

        void resumeFetching(FollowedPartition partition);
    }

    PausedPartitions(
            TaskQueue loop, LeaderOffsetLookup leader, FetcherSettings settings, Fetcher fetcher) {
        this.leader = leader;
        this.loop = loop;
        this.settings = settings;
        this.fetcher = fetcher;
    }

    /// Pauses the partition with an exponential backoff.
    void pause(FollowedPartition partition) {
        pause(partition, settings.backoffMs(partition.countBackoff()));
    }

    void pause(FollowedPartition partition, long pauseMs) {
        fetcher.exclude(partition);
        if (fetcher.isFollowed(partition)) {
            partition.state().becomeBackingOff(loop.schedule(pauseMs, () -> resume(partition)));
        }
    }

    /// Resumes fetching the partition if it is still followed.
    void resume(FollowedPartition partition) {
        if (fetcher.isFollowed(partition)) {
            fetcher.resumeFetching(partition);
        }
    }

    /// Changes the log on a worker of its directory, then resumes the partition.
    ///
    /// @param change returns whether it made progress; if not, the partition backs off
    void truncateOnWorker(FollowedPartition partition, BooleanSupplier change) {
        fetcher.exclude(partition);
        partition.io().writes().submit(loop, new Truncation(partition, change));
    }

    /// Handles a diverging epoch. If that would remove committed records, the leader's records are
    /// compared first; see [TruncationGuard].
    void truncateDiverged(
            FollowedPartition partition,
            EpochEndOffset leaderEpochEnd,
            long leaderStart,
            long leaderHighWatermark) {
        Consumer<@Nullable BatchId> truncate =
                sample -> {
                    if (fetcher.isFollowed(partition)) {
                        truncateOnWorker(
                                partition,
                                () -> partition.truncate(leaderEpochEnd, leaderStart, sample));
                    }
                };
        long offset = partition.offsetToCompare(leaderEpochEnd, leaderHighWatermark);
        if (offset < 0) {
            truncate.accept(null);
        } else {
            fetcher.exclude(partition);
            leader.batchAt(partition, offset, truncate, () -> pause(partition));
        }
    }

    /// Pauses the partition for [FollowedPartition#mustFlushCopy]. The flush may take seconds, so
    /// the other partitions of its directory do not wait for it.
    void flushCopy(FollowedPartition partition) {
        fetcher.exclude(partition);
        partition
                .io()
                .awaitedFlush(
                        0,
                        () -> {
                            boolean isFlushed = tryChange(partition, "flush", partition::flush);
                            loop.tryExecute(() -> {
                                if (isFlushed) {
                                    partition.onCopyFlushed();
                                    resume(partition);
                                } else {
                                    pause(partition);
                                }
                            });
                        });
    }

    private final class Truncation implements WriteLane.Write {
        private final FollowedPartition partition;
        private final BooleanSupplier change;
        private boolean changed;

        Truncation(FollowedPartition partition, BooleanSupplier change) {
            this.partition = partition;
            this.change = change;
        }

        @Override
        public int sizeBytes() {
            return 0;
        }

        /// Truncation syncs files, which must not happen on an event loop.
        @Override
        public boolean isCostly() {
            return true;
        }

        @Override
        public void run() {
            changed = tryChange(partition, "truncate", change);
        }

        @Override
        public void complete() {
            PartitionLog followed = partition.partition().log();
            if (!changed) {
                pause(partition);
            } else if (followed.durableStartOffset() < followed.logStartOffset()) {
                // The next fetch must report it, because a long download may follow.
                followed.checkpointStartOffset(_ -> loop.tryExecute(() -> resume(partition)));
            } else {
                resume(partition);
            }
        }

        @Override
        public void reject() {
            pause(partition);
        }
    }

    private static boolean tryChange(
            FollowedPartition partition, String verb, BooleanSupplier change) {
        try {
            return change.getAsBoolean();
        } catch (LogFailureException e) {
            if (!partition.isRetrying()) {
                log.warn(
                        "Failed to {} {} for replication, retrying: {}",
                        verb,
                        partition,
                        e.getMessage());
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("replicating " + partition, bug);
        }
        return false;
    }

    /// Handles OFFSET_OUT_OF_RANGE by querying the leader's log start and end offsets and resetting
    /// the log to them.
    void resetOutOfRange(FollowedPartition partition) {
        fetcher.exclude(partition);
        leader.add(partition, List.of(), offsets -> resetToLeaderRange(partition, offsets));
    }

    /// Resets the log to the leader's log start or end offset if its own end is not between them.
    void resetToLeaderRange(FollowedPartition partition, LeaderOffsetLookup.Offsets offsets) {
        long start = offsets.at(OffsetForTime.EARLIEST);
        long end = offsets.at(OffsetForTime.LATEST);
        if (start < 0 || end < 0) {
            pause(partition);
        } else if (fetcher.isFollowed(partition)) {
            truncateOnWorker(partition, () -> partition.resetToLeaderRange(start, end));
        }
    }
}
