package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.log.LogFailureException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What becomes of followed partitions that cannot be fetched at once: they pause, have their log
/// changed first, or ask the leader where its log lies. The others of the fetcher go on meanwhile.
@OwnedBy("the loop of the fetcher's channel")
final class PausedPartitions {
    private static final Logger log = LoggerFactory.getLogger(PausedPartitions.class);
    private static final BugLog bugs = new BugLog(log);

    private final PeerChannel channel;
    private final TaskQueue loop;
    private final FetcherSettings settings;
    private final Fetcher fetcher;

    /// The fetcher, as its partitions leave it and come back.
    interface Fetcher {
        /// Whether this very partition is still followed.
        boolean isFollowed(FollowedPartition partition);

        /// Does not ask for the partition until [#goOn].
        void leaveOut(FollowedPartition partition);

        void goOn(FollowedPartition partition);
    }

    PausedPartitions(PeerChannel channel, FetcherSettings settings, Fetcher fetcher) {
        this.channel = channel;
        this.loop = channel.loop();
        this.settings = settings;
        this.fetcher = fetcher;
    }

    /// Asks for the partition again after a while, longer each time.
    void pause(FollowedPartition partition) {
        pause(partition, settings.pauseMs(partition.failures++));
    }

    void pause(FollowedPartition partition, long pauseMs) {
        fetcher.leaveOut(partition);
        if (fetcher.isFollowed(partition)) {
            partition.pause = loop.schedule(pauseMs, () -> resume(partition));
        }
    }

    /// Fetches the partition again, if it is still followed.
    void resume(FollowedPartition partition) {
        partition.pause = null;
        if (fetcher.isFollowed(partition)) {
            fetcher.goOn(partition);
        }
    }

    /// Changes the log on a worker of its directory, and continues with the partition afterwards.
    ///
    /// @param change tells whether it brought the partition any further
    void onWorker(FollowedPartition partition, BooleanSupplier change) {
        fetcher.leaveOut(partition);
        partition.lane().submit(loop, new Truncation(partition, change));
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

        /// It forces files, which a loop's thread must not do.
        @Override
        public boolean isCostly() {
            return true;
        }

        @Override
        public void run() {
            changed = isDone(partition, change);
        }

        @Override
        public void complete() {
            if (changed) {
                resume(partition);
            } else {
                pause(partition);
            }
        }

        @Override
        public void reject() {
            pause(partition);
        }
    }

    private static boolean isDone(FollowedPartition partition, BooleanSupplier change) {
        try {
            return change.getAsBoolean();
        } catch (LogFailureException e) {
            if (partition.failures == 0) {
                log.warn("{} cannot be followed: {}", partition, e.getMessage());
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("replicating " + partition, bug);
        }
        return false;
    }

    /// The leader's log does not hold the offset: asks where it starts and ends.
    void askForBounds(FollowedPartition partition) {
        fetcher.leaveOut(partition);
        new LeaderOffsets(channel, settings, partition)
                .ask((start, end) -> {
                    if (start < 0) {
                        pause(partition);
                    } else if (fetcher.isFollowed(partition)) {
                        onWorker(partition, () -> partition.moveInto(start, end));
                    }
                });
    }
}
