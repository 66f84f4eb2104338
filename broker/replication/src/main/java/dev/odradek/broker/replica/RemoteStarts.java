package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.RemoteLookups;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.replica.LeaderOffsetLookup.Offsets;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.PartitionLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restarts the logs of followers after the records that are in remote storage (KIP-405, KIP-1023).
///
/// ```
///   query the leader's offsets -> download the state ([RemoteStateDownload]) -> restart the log
/// ```
///
/// The partition is paused meanwhile, and the fetcher's other partitions continue. Its log changes
/// only in the last step, so an attempt that fails or is canceled leaves nothing to undo.
@OwnedBy("the fetcher's event loop")
final class RemoteStarts {
    private static final Logger log = LoggerFactory.getLogger(RemoteStarts.class);

    // Longer than the backoff of fetches, because each attempt sends requests to the store.
    private static final long INITIAL_BACKOFF_MS = 100;
    private static final long BACKOFF_MS_MAX = 5_000;

    /// The number of fetches within which both brokers are expected to learn of a config change.
    private static final int CONFIG_CHANGE_FETCHES = 30;

    private final int leaderId;
    private final TaskQueue loop;
    private final LeaderOffsetLookup leader;
    private final FetcherSettings settings;
    private final PausedPartitions paused;
    private final PausedPartitions.Fetcher fetcher;
    private final RateLimitedLog failures;
    private final Map<FollowedPartition, RemoteStateDownload> downloads = new HashMap<>();

    /// @param failures from [#newFailureLog]
    RemoteStarts(
            int leaderId,
            TaskQueue loop,
            LeaderOffsetLookup leader,
            FetcherSettings settings,
            PausedPartitions paused,
            PausedPartitions.Fetcher fetcher,
            RateLimitedLog failures) {
        this.leaderId = leaderId;
        this.loop = loop;
        this.leader = leader;
        this.settings = settings;
        this.paused = paused;
        this.fetcher = fetcher;
        this.failures = failures;
    }

    /// Creates the log that all fetchers of a node share, because an outage affects them alike.
    static RateLimitedLog newFailureLog() {
        return RateLimitedLog.forFailures(log);
    }

    /// Handles OFFSET_MOVED_TO_TIERED_STORAGE.
    ///
    /// @param leaderStart the leader's log start offset
    void onOffsetMoved(FollowedPartition partition, long leaderStart) {
        PartitionLog records = partition.partition().log();
        if (leaderStart > records.logStartOffset() && leaderStart <= records.logEndOffset()) {
            // DeleteRecords waits for this replica, and must not depend on the store.
            paused.truncateOnWorker(partition, () -> partition.adoptLogStart(leaderStart));
        } else if (!lookups(partition).isEnabled()) {
            awaitLocalRecords(partition);
        } else if (!records.config().tiering().enabled()) {
            awaitTieredConfig(partition);
        } else {
            start(partition);
        }
    }

    /// Handles OFFSET_OUT_OF_RANGE for a follower that may skip all tiered records. This is tried
    /// only once, because the leader may still have those records on its disk.
    ///
    /// @return false if the caller must handle the error
    boolean trySkipTieredRecords(FollowedPartition partition) {
        if (partition.hasFailed() || !skipsTieredRecords(partition)) {
            return false;
        }
        start(partition);
        return true;
    }

    /// Abandons the download for a partition that is no longer followed.
    void cancel(FollowedPartition partition) {
        RemoteStateDownload download = downloads.remove(partition);
        if (download != null) {
            download.cancel();
        }
    }

    private static boolean skipsTieredRecords(FollowedPartition partition) {
        PartitionLog records = partition.partition().log();
        return lookups(partition).followsFromLastTieredOffset()
                && records.config().tiering().enabled()
                && records.logStartOffset() == records.logEndOffset();
    }

    private static RemoteLookups lookups(FollowedPartition partition) {
        return partition.partition().remote().lookups();
    }

    /// Keeps a replica on a broker without tiered storage out of the ISR. If it skipped the remote
    /// records and later became the leader, it would advance the log start offset, and the other
    /// brokers would delete those records.
    private void awaitLocalRecords(FollowedPartition partition) {
        failures.error(
                "disabled",
                () ->
                        ("Cannot replicate %s: broker %d has offset %d only in remote storage, and"
                                        + " tiered storage is disabled on this broker. Restart it with"
                                        + " remote.log.storage.system.enable=true and the remote storage"
                                        + " settings of the other brokers, or reassign the replica")
                                .formatted(partition, leaderId, partition.endOffset()));
        partition.onFailed();
        paused.pause(partition);
    }

    /// Waits for `remote.storage.enable`, without which this replica would give up the remote
    /// records. Usually one of the two brokers has not learned of a change of that config yet. If
    /// the difference lasts, the controllers have gone back to older metadata.
    private void awaitTieredConfig(FollowedPartition partition) {
        int earlierFetches = partition.countBackoff();
        if (earlierFetches >= CONFIG_CHANGE_FETCHES) {
            failures.error(
                    "config",
                    () ->
                            ("Cannot replicate %s: broker %d has offset %d only in remote storage, but"
                                            + " the topic's config does not enable tiered storage. The replica"
                                            + " stays out of the ISR. Set remote.storage.enable=true with the"
                                            + " topic's retention")
                                    .formatted(partition, leaderId, partition.endOffset()));
            partition.onFailed();
        }
        paused.pause(partition, settings.backoffMs(earlierFetches));
    }

    private void start(FollowedPartition partition) {
        fetcher.exclude(partition);
        // The offset pending upload (-6) follows the last tiered one (-5). Kafka reports the latter
        // from 3.9 on instead of 4.2, and also when no record is pending.
        List<Long> timestamps =
                skipsTieredRecords(partition)
                        ? List.of(OffsetForTime.EARLIEST_LOCAL, OffsetForTime.LATEST_TIERED)
                        : List.of(OffsetForTime.EARLIEST_LOCAL);
        leader.add(partition, timestamps, offsets -> onOffsets(partition, offsets));
    }

    private void onOffsets(FollowedPartition partition, Offsets offsets) {
        if (!fetcher.isFollowed(partition)) {
            return;
        }
        String failure = offsets.failure();
        if (failure != null) {
            onFailure(partition, failure);
            return;
        }
        long leaderStart = offsets.at(OffsetForTime.EARLIEST);
        long offset =
                Math.max(
                        offsets.at(OffsetForTime.EARLIEST_LOCAL),
                        offsets.at(OffsetForTime.LATEST_TIERED) + 1);
        if (leaderStart < 0 || offset <= Math.max(leaderStart, partition.endOffset())) {
            // No remote records need to be skipped, for example because they have just expired.
            paused.resetToLeaderRange(partition, offsets);
        } else {
            download(partition, leaderStart, offset);
        }
    }

    private void download(FollowedPartition partition, long leaderStart, long offset) {
        partition.partition().meters().markNow(Traffic.REMOTE_STATE_BUILDS, 1);
        var download =
                new RemoteStateDownload(
                        partition,
                        offset,
                        loop,
                        leader,
                        settings.timeoutMs(),
                        state -> {
                            downloads.remove(partition);
                            paused.truncateOnWorker(
                                    partition, () -> partition.restartFrom(leaderStart, state));
                        },
                        reason -> {
                            downloads.remove(partition);
                            partition
                                    .partition()
                                    .meters()
                                    .markNow(Traffic.FAILED_REMOTE_STATE_BUILDS, 1);
                            onFailure(partition, reason);
                        });
        downloads.put(partition, download);
        ReplicaMoment.REMOTE_STATE_DOWNLOADING.reach();
        download.start();
    }

    private void onFailure(FollowedPartition partition, String reason) {
        failures.warn(() ->
                "Failed to start replicating %s from remote storage: %s. The replica stays out of the ISR. Retrying"
                        .formatted(partition, reason));
        log.debug("Failed to start replicating {} from remote storage: {}", partition, reason);
        partition.onFailed();
        paused.pause(
                partition,
                ExponentialBackoff.delayMs(
                        INITIAL_BACKOFF_MS, partition.countBackoff(), BACKOFF_MS_MAX));
    }
}
