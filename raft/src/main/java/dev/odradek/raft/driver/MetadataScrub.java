package dev.odradek.raft.driver;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.SegmentScrub;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the metadata log and its snapshots from the device at intervals, and repairs damage while
/// the node still has all metadata in memory. It has a new snapshot written, reads that back, and
/// then deletes everything before it. This needs no other node, and a false alarm costs one
/// election.
@OwnedBy("the quorum's queue; the files are read on a worker")
final class MetadataScrub {
    private static final Logger log = LoggerFactory.getLogger(MetadataScrub.class);

    private static final int STEP_BYTES = 1024 * 1024;
    private static final long REPAIR_CHECK_MS = 1_000;

    /// The files are small, and a leader's damage holds up the nodes that need those records.
    private static final long INTERVAL_MS_MAX = 15 * 60_000;

    private final QuorumLoop loop;
    private final TaskQueue queue;
    private final MetadataStore store;
    private final WorkerPool pool;
    private final AtomicBoolean wantsSnapshot = new AtomicBoolean();
    private long intervalMs;
    private long bytesPerSecond;
    private boolean isScheduled;
    private boolean hasDamage;

    @FunctionalInterface
    private interface Read {
        /// @return what the quorum's queue does next
        QuorumLoop.Action run() throws IOException;
    }

    MetadataScrub(QuorumLoop loop, TaskQueue queue, MetadataStore store, WorkerPool pool) {
        this.loop = loop;
        this.queue = queue;
        this.store = store;
        this.pool = pool;
    }

    /// Startup has just verified the files, so the first scrub is one interval later.
    void configure(long newIntervalMs, long newBytesPerSecond) {
        intervalMs = Math.min(newIntervalMs, INTERVAL_MS_MAX);
        bytesPerSecond = newBytesPerSecond;
        if (!isScheduled && bytesPerSecond > 0) {
            isScheduled = true;
            scrubLater();
        }
    }

    /// Whether damage was found and is not replaced yet.
    boolean hasDamage() {
        return hasDamage;
    }

    /// May be called from any thread.
    boolean takeSnapshotRequest() {
        return wantsSnapshot.get() && wantsSnapshot.getAndSet(false);
    }

    private void scrubLater() {
        after(intervalMs, () -> scrubSnapshotAfter(null));
    }

    private void scrubSnapshotAfter(@Nullable OffsetAndEpoch previous) {
        OffsetAndEpoch id =
                store.snapshots().stream()
                        .filter(each -> previous == null || each.compareTo(previous) > 0)
                        .findFirst()
                        .orElse(null);
        if (id == null) {
            scrubSegmentFrom(0);
        } else {
            read(() ->
                    isIntact(id)
                            ? () -> scrubSnapshotAfter(id)
                            : () -> onDamage(store.snapshotFiles().path(id).toString()));
        }
    }

    private boolean isIntact(OffsetAndEpoch id) throws IOException {
        return store.snapshotFiles().isIntact(id, Disk.Access.READ_DEVICE);
    }

    private void scrubSegmentFrom(long offset) {
        read(() ->
                store.log().scrub(offset) instanceof SegmentScrub check
                        ? step(check)
                        : this::onIntact);
    }

    private void onIntact() {
        hasDamage = false;
        scrubLater();
    }

    private QuorumLoop.Action step(SegmentScrub check) throws IOException {
        if (check.advance(STEP_BYTES)) {
            return () -> read(() -> step(check));
        }
        return check.hasFoundDamage()
                ? () ->
                        onDamage(
                                "the segment at offset "
                                        + check.baseOffset()
                                        + " of "
                                        + store.directory())
                : () -> scrubSegmentFrom(check.baseOffset() + 1);
    }

    private void onDamage(String where) throws IOException {
        log.error("The scrub has found damage in {}. Replacing it with a new snapshot", where);
        hasDamage = true;
        store.log().roll();
        replaceUpTo(store.end().offset());
        // Another leader has intact files. The record of its election also lets an idle quorum
        // write a newer snapshot.
        loop.step(new RaftEvent.ResignRequested(loop.leader().id().epoch()));
    }

    /// Waits for a snapshot that ends after `offset`, and so is newer than all damaged files.
    private void replaceUpTo(long offset) {
        OffsetAndEpoch latest = store.latestSnapshot();
        if (latest == null || latest.offset() <= offset || latest.offset() > loop.highWatermark()) {
            wantsSnapshot.set(loop.highWatermark() >= offset);
            after(REPAIR_CHECK_MS, () -> replaceUpTo(offset));
        } else {
            // A repair ends even if the scrub has been turned off meanwhile.
            readNow(() -> isIntact(latest) ? () -> onReplaced(latest) : this::scrubLater);
        }
    }

    private void onReplaced(OffsetAndEpoch snapshot) throws IOException {
        if (store.hasSnapshot(snapshot)) {
            store.deleteAllBefore(snapshot);
        }
        hasDamage = false;
        log.warn(
                "Repaired the metadata in {} with snapshot {}. Check the disk, which may be failing",
                store.directory(),
                snapshot);
        scrubLater();
    }

    private void read(Read read) {
        if (bytesPerSecond == 0) {
            isScheduled = false;
            return;
        }
        after(1000L * STEP_BYTES / bytesPerSecond, () -> readNow(read));
    }

    private void readNow(Read read) {
        // The pool closes before the queue.
        boolean _ = pool.tryExecute(() -> loop.execute(resultOf(read)));
    }

    private QuorumLoop.Action resultOf(Read read) {
        try {
            return read.run();
        } catch (NoSuchFileException e) {
            // Retention deletes snapshots, and forgets them, on the quorum's queue.
            return () -> {
                if (store.snapshots().stream()
                        .allMatch(id -> store.disk().exists(store.snapshotFiles().path(id)))) {
                    scrubLater();
                } else {
                    onDamage(store.directory() + " (" + e + ")");
                }
            };
        } catch (IOException e) {
            return () -> {
                log.warn(
                        "Failed to scrub {}, retrying at the next interval: {}",
                        store.directory(),
                        e.toString());
                scrubLater();
            };
        }
    }

    private void after(long delayMs, QuorumLoop.Action action) {
        queue.schedule(delayMs, () -> loop.execute(action));
    }
}
