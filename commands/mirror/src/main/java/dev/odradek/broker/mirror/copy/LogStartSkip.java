package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.Invariant;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeProducersResponse.ProducerState;
import dev.odradek.wire.record.BatchScanner;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Moves a copy to the log start offset of a source that has deleted the next records to copy. Like
/// a follower in that position, it discards the log and its open transactions.
///
/// ```
/// ListingTransactions -> ReadingAhead -> Aborting -> Clearing -> Filling
/// ```
///
/// The marker of an open transaction may be among the deleted records, so the first skipped offsets
/// get abort markers. They abort only deleted records: any later ones of the producer begin a new
/// transaction. They precede the deletion, because after it a replica that restarts no longer lists
/// the transactions, while the others keep them open.
///
/// The old records are deleted before anything else is written, so that the copy never has a hole.
final class LogStartSkip {
    private sealed interface Step {}

    private record ListingTransactions() implements Step {}

    /// There are fewer skipped offsets than open transactions, so some of those continue after the
    /// log start. They need no marker, and are found by their batches.
    ///
    /// @param open by producer ID
    private record ReadingAhead(SortedMap<Long, ProducerState> open, long offset) implements Step {}

    private record Aborting(RewrittenBatches markers) implements Step {}

    private record Clearing() implements Step {}

    /// Moves the end of the emptied copy to the source's log start offset.
    private record Filling(RewrittenBatches gap) implements Step {}

    private final KnownOffsets known;
    private Step step = new ListingTransactions();

    LogStartSkip(KnownOffsets known) {
        Invariant.check(known.isOvertaken(), "a copy skips records that the source has");
        this.known = known;
    }

    /// Returns the request that the current step needs.
    CopyCall call() {
        return switch (step) {
            case ListingTransactions _ -> CopyCall.LIST_TRANSACTIONS;
            case ReadingAhead _ -> CopyCall.READ_AHEAD;
            case Clearing _ -> CopyCall.TRIM;
            case Aborting _, Filling _ -> CopyCall.WRITE;
        };
    }

    /// See [CopyState#offset].
    long offset() {
        return step instanceof ReadingAhead ahead ? ahead.offset() : known.end();
    }

    StepResult onProducers(List<ProducerState> producers) {
        Invariant.check(step instanceof ListingTransactions, "producers are listed in %s", step);
        var open = new TreeMap<Long, ProducerState>();
        for (ProducerState producer : producers) {
            if (producer.currentTxnStartOffset() >= 0) {
                open.put(producer.producerId(), producer);
            }
        }
        return abort(open, known.sourceStart);
    }

    StepResult onFetched(Fetched fetched, TopicMirror mirror) {
        if (!(step instanceof ReadingAhead(var open, long offset))) {
            throw unexpected("records are fetched");
        }
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return StepResult.VERIFY_AGAIN;
        }
        if (fetched.firstBatch() == null) {
            return offset < fetched.highWatermark()
                    ? fetched.withoutBatch(offset)
                    : new StepResult.Wait(
                            "The source has deleted records of transactions that are still open there. Copying continues when they end");
        }
        long next = offset;
        for (var scanner = new BatchScanner().over(fetched.records()); scanner.next(); ) {
            if (scanner.batch().isTransactional()) {
                open.remove(mirror.shift(scanner.batch().producerId()));
            }
            next = Math.max(next, scanner.batch().nextOffset());
        }
        return abort(open, next);
    }

    private StepResult abort(SortedMap<Long, ProducerState> open, long readOffset) {
        if (open.size() > known.sourceStart - known.end()) {
            return continueWith(new ReadingAhead(open, readOffset));
        }
        return open.isEmpty()
                ? clear()
                : continueWith(new Aborting(RewrittenBatches.aborts(known.end(), open.values())));
    }

    private StepResult clear() {
        return known.hasRecords() ? continueWith(new Clearing()) : fill();
    }

    StepResult onCleared() {
        Invariant.check(step instanceof Clearing, "records are deleted in %s", step);
        return fill();
    }

    private StepResult fill() {
        return known.end() < known.sourceStart
                ? continueWith(new Filling(RewrittenBatches.gapUntil(known.sourceStart)))
                : StepResult.FINISHED;
    }

    RewrittenBatches nextWrite() {
        return switch (step) {
            case Aborting(var markers) -> markers;
            case Filling(var gap) -> gap;
            default -> throw unexpected("records are written");
        };
    }

    StepResult onWritten() {
        known.onWritten(nextWrite().end());
        return step instanceof Aborting ? clear() : StepResult.FINISHED;
    }

    private StepResult continueWith(Step next) {
        step = next;
        return StepResult.UNFINISHED;
    }

    private BrokenInvariantException unexpected(String event) {
        return new BrokenInvariantException(event + " in " + step);
    }
}
