package dev.odradek.log;

import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.log.LogState.End;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.CompletedTransaction;
import dev.odradek.log.producer.ProducerDecision;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.producer.ProducerUpdate;
import dev.odradek.log.producer.SequenceRange;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.wire.record.BatchScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends to a log and rolls its segments. Every call must hold the log's lock.
///
/// [LogFlush] syncs files and directories on a worker thread. The exception is
/// [LogFlush#beforeRoll].
final class LogAppender {
    private static final Logger log = LoggerFactory.getLogger(LogAppender.class);

    private final LogState state;
    private final LogEnvironment environment;
    private final ProducerStates producers;
    private final LogFlush flush;
    private final TornTail tornTail;

    LogAppender(LogState state, LogFlush flush) {
        this.state = state;
        this.environment = state.environment;
        this.producers = state.producers;
        this.flush = flush;
        this.tornTail = new TornTail(state);
    }

    TornTail tornTail() {
        return tornTail;
    }

    /// Appends batches whose offsets and leader epochs are already assigned.
    ///
    /// @param guard the verification guard for the first batch of a transaction
    AppendOutcome append(Append append, VerificationGuard guard, int transactionVersion)
            throws IOException {
        state.lock.checkHeld();
        AppendOutcome.Rejected rejected = append.rejection(state.config.segments().segmentBytes());
        if (rejected != null) {
            return rejected;
        }
        if (append.isEmpty()) {
            long end = state.end.offset();
            return new AppendOutcome.Appended(end, end - 1, -1, state.startOffset);
        }
        ProducerUpdate update = null;
        if (append.hasProducers()) {
            switch (producers.check(append.records(), append.origin(), guard, transactionVersion)) {
                case ProducerDecision.Accepted accepted -> update = accepted.update();
                case ProducerDecision.Duplicate(SequenceRange original) -> {
                    return duplicateOf(original);
                }
                case ProducerDecision.Rejected(var rejection) -> {
                    return originalOfRebuiltRetry(append) instanceof SequenceRange original
                            ? duplicateOf(original)
                            : new AppendOutcome.Rejected(rejection.error(), rejection.detail());
                }
            }
        }
        tornTail.checkAppendable();
        state.changeEpochs(append::assignTo);
        Segment segment = segmentFor(append);
        if (append.hasGaps()) {
            flush.beforeSparseAppend(segment.baseOffset());
        }
        write(segment, append, update == null ? 0 : update.abortedCount());
        try {
            if (update != null) {
                completeTransactions(segment, producers.apply(update));
            }
        } finally {
            state.appended(new End(append.lastOffset() + 1, segment, segment.sizeBytes()));
        }
        writeIndexBlocks(segment);
        return new AppendOutcome.Appended(
                append.firstOffset(),
                append.lastOffset(),
                append.logAppendTimeMs(),
                state.startOffset);
    }

    private AppendOutcome duplicateOf(SequenceRange original) {
        return new AppendOutcome.Duplicate(
                original.firstOffset(),
                original.lastOffset(),
                original.timestampMs(),
                state.startOffset);
    }

    private @Nullable SequenceRange originalOfRebuiltRetry(Append append) throws IOException {
        var scanner = new BatchScanner().over(append.records());
        return append.origin() == AppendOrigin.CLIENT
                        && scanner.next()
                        && producers.possibleOriginalOf(scanner.batch())
                                instanceof SequenceRange original
                        && RebuiltRetry.repeats(state, scanner.batch(), original)
                ? original
                : null;
    }

    private Segment segmentFor(Append append) throws IOException {
        Segment active = state.end.segment();
        boolean full =
                active.mustRoll(
                        state.config.segments(),
                        append.sizeBytes(),
                        append.maxTimestampMs(),
                        append.lastOffset(),
                        environment.clock().wallMs());
        if (!full) {
            return active;
        }
        // A gap that a leader's compaction has left goes inside the new segment. Recovery would
        // take one between two segments for lost records.
        long endOffset = state.end.offset();
        boolean spansGap = append.lastOffset() - endOffset <= Integer.MAX_VALUE;
        return rollTo(spansGap ? endOffset : append.firstOffset());
    }

    /// Writes the records after reserving transaction index space for the transactions that they
    /// abort, so that no later step can fail on a full disk.
    private void write(Segment segment, Append append, int abortedCount) throws IOException {
        try {
            segment.transactionIndex().reserve(abortedCount);
            segment.write(append.records());
        } catch (IOException e) {
            tornTail.writeFailed(segment, append.records(), e);
            throw e;
        }
        int interval = state.config.segments().indexIntervalBytes();
        var scanner = new BatchScanner().over(append.records());
        while (scanner.next()) {
            segment.indexed(scanner.batch(), interval);
        }
    }

    /// Writes the pending index blocks. A failure is reported but does not fail the append, whose
    /// records are already in the log; the entries stay on the heap until the next append.
    private void writeIndexBlocks(Segment segment) {
        try {
            segment.indexes().writeBlocks();
        } catch (IOException e) {
            state.health.failed("writing the indexes of " + segment.logFile(), e);
        }
    }

    private void completeTransactions(Segment segment, List<CompletedTransaction> completed)
            throws IOException {
        for (CompletedTransaction transaction : completed) {
            if (transaction.aborted()) {
                segment.transactionIndex().append(producers.indexEntry(transaction));
            }
            producers.complete(transaction);
        }
    }

    /// Rolls a new segment at `expectedOffset` or the log end offset, whichever is greater. An
    /// empty active segment with that base offset is reused.
    Segment rollTo(long expectedOffset) throws IOException {
        state.lock.checkHeld();
        End end = state.end;
        long baseOffset = Math.max(expectedOffset, end.offset());
        if (end.segment().sizeBytes() == 0 && end.segment().baseOffset() == baseOffset) {
            return end.segment();
        }
        // The steps that may fail come first, so that a full disk leaves the old segment unchanged.
        tornTail.cut();
        if (end.segment().baseOffset() > end.offset()) {
            return replaceUnusedSegment(baseOffset);
        }
        end.segment().file().ensureCreated();
        end.segment().writeForClose();
        flush.beforeRoll(baseOffset);
        Segment segment = newSegment(baseOffset);
        end.segment().seal();
        state.segments = state.segments.with(segment);
        state.end = new End(end.offset(), segment, 0);
        producers.endOffset(baseOffset);
        flush.flushRolledSoon(snapshot());
        LogMoment.SEGMENT_ROLLED.reach();
        return segment;
    }

    /// Replaces an empty active segment that begins after the log end offset. It was rolled for a
    /// batch after an oversized offset gap, whose write then failed.
    private Segment replaceUnusedSegment(long baseOffset) throws IOException {
        Segment unused = state.end.segment();
        Segment segment = newSegment(baseOffset);
        state.segments = state.segments.firstOnly(state.segments.size() - 1).with(segment);
        state.end = new End(state.end.offset(), segment, 0);
        producers.endOffset(baseOffset);
        try {
            // No snapshot is written below the offset of the latest one.
            producers.deleteSnapshotsAfter(baseOffset);
            new RemovedSegments(state).remove(List.of(unused));
            LoopGuard.allowingForce(() -> environment.disk().syncDirectory(state.directory));
        } catch (IOException e) {
            throw state.health.failedPartway("removing the empty segment " + unused.logFile(), e);
        }
        flush.flushRolledSoon(snapshot());
        return segment;
    }

    /// Writes a producer state snapshot. A missing snapshot only makes recovery read more data.
    private @Nullable Path snapshot() throws IOException {
        try {
            return producers.snapshot(false);
        } catch (IOException e) {
            if (!DiskFailureKind.of(e).isTransient()) {
                throw e;
            }
            log.warn(
                    "Could not write a producer state snapshot in {}, continuing without it: {}",
                    state.directory,
                    e.toString());
            return null;
        }
    }

    /// Creates an empty segment that is not yet part of the log.
    Segment newSegment(long baseOffset) throws IOException {
        SegmentConfig config = state.config.segments();
        var segment =
                new Segment(
                        environment.handles(),
                        state.directory,
                        baseOffset,
                        config.randomJitterMs(environment.random()),
                        environment.clock().wallMs());
        try {
            segment.file().create();
        } catch (IOException e) {
            // Delete the file, so that it does not end up between later segments.
            try {
                environment.disk().delete(segment.logFile());
            } catch (IOException deleteFailure) {
                e.addSuppressed(deleteFailure);
            }
            throw e;
        }
        if (config.preallocate()) {
            segment.file().reserve(config.segmentBytes());
        }
        return segment;
    }
}
