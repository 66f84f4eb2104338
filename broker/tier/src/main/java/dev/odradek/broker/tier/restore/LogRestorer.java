package dev.odradek.broker.tier.restore;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteLookups.LogState;
import dev.odradek.broker.partition.RemoteRestorer;
import dev.odradek.broker.tier.lookup.LogStateReader;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.LogTiering;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.metadata.PartitionRegistration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restarts a leader's log after the segments that the restore tool has recorded. Followers then
/// start from remote storage like any new replica.
public final class LogRestorer implements RemoteRestorer, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LogRestorer.class);
    private static final int THREADS = 4;

    private final RateLimitedLog failures = RateLimitedLog.forFailures(log);
    private final SegmentStore store;
    private final SegmentCatalog catalog;
    private final WorkerPool workers;
    private volatile boolean isClosed;

    public LogRestorer(SegmentStore store, SegmentCatalog catalog, Tasks tasks) {
        this.store = store;
        this.catalog = catalog;
        this.workers = tasks.pool("remote-restore", THREADS);
    }

    @Override
    public CompletableFuture<Void> restore(Partition partition) {
        return catalog.latest(
                        new RemotePartitionId(partition.topicId(), partition.topicPartition()))
                .thenAcceptAsync(segments -> restore(partition, segments), workers::execute)
                .whenComplete((_, failure) -> {
                    if (failure != null && !isClosed) {
                        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                        failures.warn(() ->
                                "Failed to restore partition %s, which stays unavailable: %s. Retrying"
                                        .formatted(partition.topicPartition(), cause.getMessage()));
                    }
                });
    }

    private void restore(Partition partition, RemoteSegments segments) {
        if (isClosed) {
            throw new IllegalStateException("the broker is shutting down");
        }
        RemoteSegment head =
                segments.all().stream()
                        .filter(segment -> segment.state() == SegmentState.COPY_FINISHED)
                        .max(Lineage.RECENCY)
                        .orElse(null);
        // A log that has passed the head was restored earlier, and all its records have expired.
        if (head == null || head.endOffset() < partition.log().logEndOffset()) {
            return;
        }
        LogState state;
        try {
            state = LogStateReader.atEnd(store, head);
        } catch (StoreException e) {
            throw new CompletionException(e);
        }
        long startOffset = Lineage.of(segments, state.epochs()).startOffset();
        var _ =
                partition.replaceLog(() -> {
                    restart(partition, startOffset, state);
                    return null;
                });
    }

    /// The caller holds the partition's write lock.
    private static void restart(Partition partition, long startOffset, LogState state) {
        PartitionLog records = partition.log();
        if (partition.leadership().leaderId() != PartitionRegistration.NO_LEADER) {
            throw new IllegalStateException("its leader has changed");
        }
        // An earlier attempt may have succeeded, or the replica may have followed another leader.
        if (records.logStartOffset() < records.logEndOffset()) {
            return;
        }
        LogTiering.Restart result =
                records.tiering()
                        .restartFrom(
                                Math.max(startOffset, records.logStartOffset()),
                                state.nextOffset(),
                                state.epochs(),
                                state.producerSnapshot());
        if (result != LogTiering.Restart.RESTARTED) {
            throw new IllegalStateException("its log cannot be restarted: " + result);
        }
        log.info(
                "Restored offsets {} to {} of partition {} from remote storage",
                records.logStartOffset(),
                state.nextOffset() - 1,
                partition.topicPartition());
    }

    /// Waits for the store for a limited time.
    @Override
    public void close() {
        isClosed = true;
        workers.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
