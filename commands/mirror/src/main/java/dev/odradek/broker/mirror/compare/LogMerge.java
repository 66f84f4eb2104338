package dev.odradek.broker.mirror.compare;

import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.compare.FetchCursor.State;
import dev.odradek.broker.mirror.compare.RecordDifferences.Cause;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Reads a range of a partition from both clusters side by side, and compares it offset by offset.
/// A record that only one cluster has is a difference, unless compaction may explain it. Its key is
/// then left to a [KeyComparison].
///
/// A sample ends early, once it has read the bytes that the [ReadPlan] allows.
final class LogMerge {
    /// The last offsets, which no sample leaves out once it is this close to the end. They are two,
    /// because the last may be a transaction marker.
    static final int TAIL_OFFSETS = 2;

    /// The factor by which a sample may exceed its size while it has found no record.
    private static final int SEARCH_FACTOR = 8;

    private final ComparedRange range;
    private final ReadPlan plan;
    private final FetchCursor source;
    private final FetchCursor target;
    private final RecordDifferences differences;
    private final KeyHashes keys;
    private final TransactionOutcomes outcomes = new TransactionOutcomes();
    private long equalRecords;
    private boolean hasRecords;

    /// @param keys receives the keys of the records that compaction may have removed
    LogMerge(LogPair logs, ComparedRange range, RecordDifferences differences, KeyHashes keys) {
        this.range = range;
        this.plan = logs.plan();
        this.source = logs.openSource(range, range.until());
        this.target = logs.openTarget(range, range.until());
        this.differences = differences;
        this.keys = keys;
    }

    /// @return the records whose transactions have different outcomes
    CompletableFuture<OffsetRanges> run() {
        return AsyncLoop.runWhile(this::compareFetched, this::fetch)
                .whenComplete((_, _) -> {
                    source.close();
                    target.close();
                })
                .thenApply(_ -> outcomes.finish(range.state()));
    }

    /// Returns the offset before which the range is compared.
    long position() {
        return Math.min(source.offset(), target.offset());
    }

    long equalRecords() {
        return equalRecords;
    }

    private CompletableFuture<?> fetch() {
        return Futures.all(
                Stream.of(source, target).filter(each -> each.state() == State.DRAINED).toList(),
                each -> each.fetch(plan.fetchBytes()));
    }

    /// Compares as far as the fetched batches reach, and returns whether to fetch more.
    private boolean compareFetched() {
        // Records that retention has deleted from either cluster by now are no difference.
        long floor = Math.max(source.logStart(), target.logStart());
        source.skipTo(floor);
        target.skipTo(floor);
        while (source.state() != State.DRAINED && target.state() != State.DRAINED) {
            if (position() == range.until()) {
                return false;
            }
            step();
        }
        long spentBytes = Math.max(source.spentBytes(), target.spentBytes());
        return range.until() - position() <= TAIL_OFFSETS
                || plan.allowsFetchAfter(hasRecords ? spentBytes : spentBytes / SEARCH_FACTOR);
    }

    private void step() {
        long offset = position();
        boolean inSource = source.offset() == offset;
        boolean inTarget = target.offset() == offset;
        if (areAtSameBatch()) {
            onEqual(offset, source.batch().lastOffset(), source.batch().recordCount());
            source.skipBatch();
            target.skipBatch();
        } else if (inSource && source.state() == State.AT_BATCH) {
            source.advance();
        } else if (inTarget && target.state() == State.AT_BATCH) {
            target.advance();
        } else {
            compareRecords(offset, inSource, inTarget);
            if (inSource) {
                source.advance();
            }
            if (inTarget) {
                target.advance();
            }
        }
    }

    private boolean areAtSameBatch() {
        return source.state() == State.AT_BATCH
                && target.state() == State.AT_BATCH
                && !source.batch().isControl()
                && RecordEquality.haveSameBytes(source.batch(), target.batch());
    }

    private void compareRecords(long offset, boolean inSource, boolean inTarget) {
        boolean isSourceRecord = inSource && source.marker() == null;
        boolean isTargetRecord = inTarget && target.marker() == null;
        if (inSource && source.marker() instanceof EndTxnMarker marker) {
            outcomes.onSourceMarker(source.producer(), marker.committed());
        }
        if (inTarget && target.marker() instanceof EndTxnMarker marker) {
            outcomes.onTargetMarker(target.producer(), marker.committed());
        }
        if (inSource
                && inTarget
                && source.marker() instanceof EndTxnMarker original
                && target.marker() instanceof EndTxnMarker copy
                && original.committed() != copy.committed()) {
            outcomes.onOppositeMarkers(offset);
        }
        hasRecords |= isSourceRecord;
        if (isSourceRecord && isTargetRecord) {
            if (RecordEquality.areEqual(source, target)) {
                onEqual(offset, offset, 1);
            } else {
                differences.add(Cause.CHANGED, offset);
            }
        } else if (isSourceRecord) {
            onOnlyInSource(offset, inTarget);
        } else if (isTargetRecord) {
            onOnlyInTarget(offset, inSource);
        }
    }

    private void onEqual(long first, long last, int records) {
        hasRecords = true;
        equalRecords += records;
        outcomes.onRecords(source, target, first, last, records);
    }

    private void onOnlyInSource(long offset, boolean hasMarkerInTarget) {
        if (hasMarkerInTarget || !range.isCompacted()) {
            differences.add(Cause.MISSING, offset);
        } else if (source.record().hasKey()) {
            keys.add(source.record());
        }
    }

    private void onOnlyInTarget(long offset, boolean hasMarkerInSource) {
        if (hasMarkerInSource) {
            // The source may end a transaction after the stop, at an offset that the target has
            // used for a record of its own.
            if (range.state() != TargetState.WRITABLE) {
                differences.add(Cause.EXTRA, offset);
            }
        } else if (target.record().hasKey()) {
            // The gap shows that the source was compacted, even if its policy has changed since.
            keys.add(target.record());
        } else if (!range.isCompacted()) {
            differences.add(Cause.EXTRA, offset);
        }
    }
}
