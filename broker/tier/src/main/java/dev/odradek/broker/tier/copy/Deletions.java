package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes remote segments of one partition, in batches, and retries until it succeeds.
///
/// ```
/// record DELETE_STARTED -> delete -> [wait -> delete again] -> record DELETE_FINISHED
/// ```
///
/// The upload of an unfinished copy may still create objects after they were deleted. Such a
/// segment stays in the catalog for [CopySettings#settleMs], and is then deleted again. Objects
/// remain only if the upload outlasts both deletions, and its broker stops before it can delete
/// them.
@OwnedBy("the tier queue")
final class Deletions {
    private static final Logger log = LoggerFactory.getLogger(Deletions.class);

    /// A partition gives up its slot after this many segments, so that others get their turn.
    private static final int BATCH_SIZE = 32;

    private static final class Deletion {
        final BooleanSupplier isWanted;
        final boolean isOwnCopy;
        RemoteSegment segment;
        boolean isSettled;

        Deletion(
                RemoteSegment segment,
                BooleanSupplier isWanted,
                boolean isOwnCopy,
                boolean isSettled) {
            this.segment = segment;
            this.isWanted = isWanted;
            this.isOwnCopy = isOwnCopy;
            this.isSettled = isSettled;
        }
    }

    private final CopyContext context;
    private final Runnable onBatchEnd;
    private final ExponentialBackoff backoff;
    private final Set<Uuid> ids = new HashSet<>();
    private final Queue<Deletion> ready = new ArrayDeque<>();
    private final List<CompletableFuture<?>> startRecords = new ArrayList<>();
    private boolean isRunning;
    private int leftInBatch;
    private boolean hasBatchFailed;
    // Metrics read this on other threads.
    private volatile Lag lag = new Lag(0, 0);

    /// The segments that are waiting to be deleted.
    record Lag(int segments, long bytes) {}

    Deletions(CopyContext context, Runnable onBatchEnd) {
        this.context = context;
        this.onBatchEnd = onBatchEnd;
        this.backoff = context.queue().newBackoff();
    }

    /// Deletes a segment that the catalog lists.
    ///
    /// @param isWanted checked right before the deletion is recorded; once it is, it is completed
    void add(RemoteSegment segment, BooleanSupplier isWanted) {
        // A deletion that another broker has started may be that of an unfinished copy.
        add(new Deletion(segment, isWanted, false, segment.state() == SegmentState.COPY_FINISHED));
    }

    /// Deletes what this broker has uploaded and will not record as finished, even if the catalog
    /// no longer lists the segment.
    ///
    /// @param isSettled whether all writes of the upload are known to have ended
    void discard(RemoteSegment copy, boolean isSettled) {
        add(new Deletion(copy, () -> true, true, isSettled));
    }

    private void add(Deletion deletion) {
        if (ids.add(deletion.segment.id())) {
            addLag(1, deletion.segment);
            enqueue(deletion);
        }
    }

    boolean contains(RemoteSegment segment) {
        return ids.contains(segment.id());
    }

    boolean isEmpty() {
        return ids.isEmpty();
    }

    /// Whether segments are queued for their turn. Looking for more would then be wasted effort.
    boolean hasBacklog() {
        return ready.size() >= BATCH_SIZE && backoff.failures() == 0;
    }

    Lag lag() {
        return lag;
    }

    /// Completes when no attempt to record the start of a deletion is in flight.
    CompletableFuture<Void> recorded() {
        return CompletableFuture.allOf(
                startRecords.stream()
                        .map(each -> each.exceptionally(_ -> null))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private void enqueue(Deletion deletion) {
        ready.add(deletion);
        if (!isRunning) {
            isRunning = true;
            context.queue().execute(this::nextBatch);
        }
    }

    private void nextBatch() {
        isRunning = !ready.isEmpty();
        if (isRunning) {
            context.deletes().slots().acquire(this::runBatch);
        }
    }

    private void runBatch() {
        int size = Math.min(BATCH_SIZE, ready.size());
        leftInBatch = size;
        hasBatchFailed = false;
        for (int i = 0; i < size; i++) {
            begin(ready.remove());
        }
    }

    private void begin(Deletion deletion) {
        RemoteSegments segments = context.catalog().segments(deletion.segment.partition());
        if (segments == null) {
            retry(deletion);
            return;
        }
        RemoteSegment listed = segments.get(deletion.segment.id());
        if (listed == null) {
            if (deletion.isOwnCopy) {
                deleteObjects(deletion);
            } else {
                remove(deletion);
            }
            return;
        }
        if (!deletion.isOwnCopy) {
            // The copy may have finished meanwhile, and got custom metadata.
            deletion.segment = listed;
        }
        if (listed.state() == SegmentState.DELETE_STARTED) {
            deleteObjects(deletion);
        } else if (deletion.isWanted.getAsBoolean()) {
            TierMoment.REMOTE_DELETION_RECORDING.reach();
            CompletableFuture<Void> record = context.record(listed, SegmentState.DELETE_STARTED);
            startRecords.add(record);
            afterRecord(deletion, record, () -> deleteObjects(deletion));
        } else {
            remove(deletion);
        }
    }

    private void deleteObjects(Deletion deletion) {
        if (Ownership.of(deletion.segment) == Ownership.BORROWED) {
            log.info(
                    "Leaving the objects of {} in remote storage, because it was restored without --take-ownership",
                    deletion.segment);
            deletion.isSettled = true;
            finish(deletion);
            return;
        }
        RemoteSegment segment = context.changed(deletion.segment, SegmentState.DELETE_STARTED);
        context.metrics().mark(segment, Traffic.REMOTE_DELETES, 1);
        TierMoment.REMOTE_OBJECTS_DELETING.reach();
        context.deletes()
                .call(
                        segment,
                        () -> {
                            context.store().delete(segment);
                            return segment;
                        },
                        _ -> finish(deletion),
                        () -> {
                            context.metrics().mark(segment, Traffic.FAILED_REMOTE_DELETES, 1);
                            retry(deletion);
                        });
    }

    private void finish(Deletion deletion) {
        if (!deletion.isSettled) {
            deletion.isSettled = true;
            context.queue().schedule(context.settings().settleMs(), () -> enqueue(deletion));
            leaveBatch();
            return;
        }
        RemoteSegments segments = context.catalog().segments(deletion.segment.partition());
        RemoteSegment listed = segments == null ? null : segments.get(deletion.segment.id());
        if (segments == null) {
            retry(deletion);
        } else if (listed == null) {
            remove(deletion);
        } else {
            TierMoment.REMOTE_OBJECTS_DELETED.reach();
            afterRecord(
                    deletion,
                    context.record(listed, SegmentState.DELETE_FINISHED),
                    () -> {
                        log.debug("Deleted remote {}", listed);
                        remove(deletion);
                    });
        }
    }

    private void afterRecord(Deletion deletion, CompletableFuture<Void> record, Runnable next) {
        context.queue()
                .await(
                        record,
                        _ -> next.run(),
                        failure -> {
                            context.queue()
                                    .report("recording the deletion", deletion.segment, failure);
                            retry(deletion);
                        });
    }

    private void remove(Deletion deletion) {
        ids.remove(deletion.segment.id());
        addLag(-1, deletion.segment);
        leaveBatch();
    }

    /// Moves a segment to the end of the queue, so that one that always fails blocks no other.
    private void retry(Deletion deletion) {
        ready.add(deletion);
        hasBatchFailed = true;
        leaveBatch();
    }

    private void leaveBatch() {
        if (--leftInBatch > 0) {
            return;
        }
        startRecords.clear();
        if (hasBatchFailed) {
            context.queue().schedule(context.queue().delayMs(backoff), this::nextBatch);
        } else {
            backoff.onSuccess();
            context.queue().execute(this::nextBatch);
        }
        context.deletes().slots().release();
        onBatchEnd.run();
    }

    private void addLag(int sign, RemoteSegment segment) {
        Lag before = lag;
        lag = new Lag(before.segments() + sign, before.bytes() + (long) sign * segment.sizeBytes());
    }
}
