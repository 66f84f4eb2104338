package dev.odradek.raft.driver;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.raft.core.QuorumMoment;
import dev.odradek.raft.core.RaftCore;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.MetadataStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the snapshots of this replica, one at a time, on a worker thread.
@OwnedBy("the quorum's queue")
final class SnapshotWrites implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SnapshotWrites.class);

    private final QuorumLoop loop;
    private final RaftCore core;
    private final MetadataStore store;
    private final Clock clock;
    private final WorkerPool pool;
    private long snapshotCount;

    /// @param pool a pool with one worker; closed with this object
    SnapshotWrites(
            QuorumLoop loop, RaftCore core, MetadataStore store, Clock clock, WorkerPool pool) {
        this.loop = loop;
        this.core = core;
        this.store = store;
        this.clock = clock;
        this.pool = pool;
    }

    /// See [MetadataQuorum#writeSnapshot].
    void begin(
            OffsetAndEpoch id,
            long lastContainedLogTimestampMs,
            Iterable<List<VersionedRecord>> batches,
            Consumer<Boolean> onDone)
            throws IOException {
        if (!store.mayWriteSnapshot(id, core.highWatermark())) {
            onDone.accept(false);
            return;
        }
        var job =
                new Job(
                        id,
                        lastContainedLogTimestampMs,
                        batches,
                        onDone,
                        core.voters().kraftVersionBefore(id.offset()),
                        core.voters().before(id.offset()),
                        Long.toString(++snapshotCount));
        // The pool closes before the queue.
        boolean _ = pool.tryExecute(() -> write(job));
    }

    private record Job(
            OffsetAndEpoch id,
            long lastContainedLogTimestampMs,
            Iterable<List<VersionedRecord>> batches,
            Consumer<Boolean> onDone,
            short kraftVersion,
            @Nullable VoterSet voters,
            String uniqueSuffix) {}

    private void write(Job job) {
        try (var writer =
                store.snapshotFiles()
                        .create(
                                job.id(),
                                job.lastContainedLogTimestampMs(),
                                clock.wallMs(),
                                job.uniqueSuffix(),
                                job.kraftVersion(),
                                job.voters())) {
            for (List<VersionedRecord> batch : job.batches()) {
                writer.append(batch);
            }
            QuorumMoment.SNAPSHOT_FINISHING.reach();
            long sizeBytes = writer.finish();
            log.info("Wrote snapshot {} of {} bytes", job.id(), sizeBytes);
            loop.meters().snapshotWritten(sizeBytes);
            QuorumMoment.SNAPSHOT_WRITTEN.reach();
        } catch (IOException | UncheckedIOException e) {
            loop.execute(() -> loop.fail(e));
            return;
        }
        loop.execute(() -> {
            store.onSnapshotWritten(job.id());
            job.onDone().accept(true);
        });
    }

    @Override
    public void close() {
        pool.close();
    }
}
