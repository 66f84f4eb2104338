package dev.odradek.log;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Removes the bytes that a failed write has left at the end of a segment. The failed append
/// truncates the file, and a worker thread syncs it.
///
/// Until that sync, a power failure could restore the removed bytes. Part of a batch is harmless,
/// because recovery drops it. A whole batch could reappear in place of a later one, so in that case
/// the log rejects appends until the truncation is durable, and a [Mark#TRUNCATING] makes the next
/// process complete it.
///
/// Callers must hold the log's lock, except for [#force].
final class TornTail {
    private static final long RETRY_MS = 100;

    private record Truncation(Segment segment, boolean removedWholeBatch) {}

    private final LogState state;
    private final AtomicReference<@Nullable Truncation> unforced = new AtomicReference<>();
    // The segment that still has to be truncated, and the size of the first batch of the failed
    // write.
    private @Nullable Segment torn;
    private int firstBatchBytes;

    TornTail(LogState state) {
        this.state = state;
    }

    /// Truncates the segment after a failed write; a failure to do so is added to `failure`.
    void writeFailed(Segment segment, ByteBuf records, IOException failure) {
        var scanner = new BatchScanner().over(records);
        firstBatchBytes = scanner.next() ? scanner.batch().sizeBytes() : 0;
        torn = segment;
        try {
            cut();
        } catch (IOException cutFailure) {
            failure.addSuppressed(cutFailure);
        }
    }

    /// Returns normally if the next append may write at the end of the log.
    void checkAppendable() throws IOException {
        cut();
        Truncation cut = unforced.get();
        if (cut != null && cut.removedWholeBatch()) {
            throw new LogFailureException(
                    state.directory, "appends are rejected until a failed write is undone", null);
        }
    }

    /// Truncates the segment if a truncation is pending.
    void cut() throws IOException {
        Segment segment = torn;
        if (segment == null) {
            return;
        }
        if (endsWithWholeBatch(segment)) {
            state.marks().set(Mark.TRUNCATING);
        }
        long cutBytes = segment.isRetired() ? 0 : segment.truncateTornTail();
        torn = null;
        if (cutBytes > 0) {
            unforced.set(new Truncation(segment, cutBytes >= firstBatchBytes));
            LogMoment.TORN_TAIL_CUT.reach();
            state.environment.scheduler().run(this::forceInBackground);
        }
    }

    private boolean endsWithWholeBatch(Segment segment) throws IOException {
        return !segment.isRetired()
                && segment.file().isCreated()
                && state.environment.disk().sizeBytes(segment.logFile()) - segment.sizeBytes()
                        >= firstBatchBytes;
    }

    private void forceInBackground() {
        try {
            force();
        } catch (IOException e) {
            state.health.failed("flush after a failed write", e);
            if (state.health.failure() == null && !state.health.isClosed()) {
                state.environment.scheduler().schedule(RETRY_MS, this::forceInBackground);
            }
        }
    }

    /// Makes the last truncation durable, unless it already is.
    void force() throws IOException {
        Truncation cut = unforced.get();
        if (cut == null) {
            return;
        }
        try {
            if (!cut.segment().isRetired()) {
                cut.segment().forceRecords();
            }
        } catch (NoSuchFileException e) {
            if (!cut.segment().isRetired()) {
                throw e;
            }
        }
        state.lock.lock();
        try {
            // The mark of a failed log may stand for another truncation.
            if (unforced.compareAndSet(cut, null)
                    && cut.removedWholeBatch()
                    && state.health.failure() == null
                    && !state.health.isClosed()) {
                state.marks().clear(Mark.TRUNCATING);
            }
        } finally {
            state.lock.unlock();
        }
    }
}
