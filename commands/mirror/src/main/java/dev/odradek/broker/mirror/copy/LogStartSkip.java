package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.Invariant;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeProducersResponse.ProducerState;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Moves a copy to the log start offset of a source that has deleted the next records to copy. Like
/// a follower in that position, it discards the log and its open transactions.
///
/// ```
/// ListingTransactions -> ReadingAhead -> Clearing -> Writing
/// ```
///
/// The old records are deleted first, so that the copy never has a hole. The skipped offsets then
/// get an abort marker for each open transaction, whose own marker may be among the deleted
/// records. That aborts only deleted records: any later ones of the producer begin a new
/// transaction.
final class LogStartSkip {
    private sealed interface Step {}

    private record ListingTransactions() implements Step {}

    /// There are fewer skipped offsets than open transactions, so some of those continue after the
    /// log start. They need no marker, and are found by their batches.
    ///
    /// @param open by producer ID
    private record ReadingAhead(SortedMap<Long, ProducerState> open, long offset) implements Step {}

    private record Clearing(RewrittenBatches filler) implements Step {}

    private record Writing(RewrittenBatches filler) implements Step {}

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
            case Writing _ -> CopyCall.WRITE;
        };
    }

    /// See [PartitionCopy#offset].
    long offset() {
        return step instanceof ReadingAhead ahead ? ahead.offset() : known.end();
    }

    Outcome onProducers(List<ProducerState> producers) {
        Invariant.check(step instanceof ListingTransactions, "producers are listed in %s", step);
        var open = new TreeMap<Long, ProducerState>();
        for (ProducerState producer : producers) {
            if (producer.currentTxnStartOffset() >= 0) {
                open.put(producer.producerId(), producer);
            }
        }
        plan(open, known.sourceStart);
        return Outcome.UNFINISHED;
    }

    Outcome onFetched(Fetched fetched, TopicMirror mirror) {
        if (!(step instanceof ReadingAhead(var open, long offset))) {
            throw unexpected("records are fetched");
        }
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return Outcome.VERIFY_AGAIN;
        }
        if (fetched.firstBatch() == null) {
            return offset < fetched.highWatermark()
                    ? fetched.withoutBatch(offset)
                    : new Outcome.Wait(
                            "The source has deleted records of transactions that are still open there. Copying continues when they end");
        }
        long next = offset;
        for (var scanner = new BatchScanner().over(fetched.records()); scanner.next(); ) {
            if (scanner.batch().isTransactional()) {
                open.remove(mirror.shift(scanner.batch().producerId()));
            }
            next = Math.max(next, scanner.batch().nextOffset());
        }
        plan(open, next);
        return Outcome.UNFINISHED;
    }

    private void plan(SortedMap<Long, ProducerState> open, long readOffset) {
        if (open.size() > known.sourceStart - known.end()) {
            step = new ReadingAhead(open, readOffset);
            return;
        }
        RewrittenBatches filler =
                open.isEmpty()
                        ? RewrittenBatches.gapUntil(known.sourceStart)
                        : RewrittenBatches.abortsUntil(known.sourceStart, open.values());
        step = known.hasRecords() ? new Clearing(filler) : new Writing(filler);
    }

    Outcome onCleared() {
        if (!(step instanceof Clearing(var filler))) {
            throw unexpected("records are deleted");
        }
        step = new Writing(filler);
        return Outcome.UNFINISHED;
    }

    ByteBuf nextWrite() {
        if (!(step instanceof Writing(var filler))) {
            throw unexpected("records are written");
        }
        return filler.bytes();
    }

    Outcome onWritten() {
        Invariant.check(step instanceof Writing, "a write ends in %s", step);
        known.onWritten(known.sourceStart);
        return Outcome.FINISHED;
    }

    private BrokenInvariantException unexpected(String event) {
        return new BrokenInvariantException(event + " in " + step);
    }
}
