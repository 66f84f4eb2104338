package dev.odradek.broker.mirror.copy;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.Invariant;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.RecordBatchView;

/// Verifies once that a source partition has not diverged from its copy. Each step sends one
/// [CopyCall], and is skipped if it has nothing to check.
///
/// ```
/// ReadingStart -> Probing -> ReadingTail -> CheckingEpoch -> Comparing -> CheckingEnd
/// ```
final class HistoryCheck {
    private sealed interface Step {}

    private record ReadingStart() implements Step {}

    private record Probing() implements Step {}

    private record ReadingTail() implements Step {}

    private record CheckingEpoch(BatchFingerprint tail) implements Step {}

    private record Comparing(BatchFingerprint tail) implements Step {}

    private record CheckingEnd() implements Step {}

    private final KnownOffsets known;
    private final SourceHistory history;
    private final EmptyFetches emptyFetches = new EmptyFetches();
    private Step step;

    private HistoryCheck(KnownOffsets known, SourceHistory history, Step first) {
        this.known = known;
        this.history = history;
        this.step = first;
    }

    /// Returns a check that first reads the source's log start offset and the end of the copy.
    static HistoryCheck ofUnknownCopy(KnownOffsets known, SourceHistory history) {
        return new HistoryCheck(known, history, new ReadingStart());
    }

    /// Returns a check of a copy whose offsets are current.
    static HistoryCheck ofKnownCopy(KnownOffsets known, SourceHistory history) {
        Invariant.check(known.end() > 0, "the last batch of an empty copy is to be compared");
        return new HistoryCheck(known, history, new ReadingTail());
    }

    /// Returns the request that the current step needs.
    CopyCall call() {
        return switch (step) {
            case ReadingStart _ -> CopyCall.READ_START;
            case Probing _ -> CopyCall.PROBE;
            case ReadingTail _ -> CopyCall.READ_TAIL;
            case CheckingEpoch _ -> CopyCall.CHECK_EPOCH;
            case Comparing _ -> CopyCall.COMPARE;
            case CheckingEnd _ -> CopyCall.CHECK_END;
        };
    }

    /// Returns the offset from which the current step fetches.
    long offset() {
        return switch (step) {
            case ReadingTail _ -> known.end() - 1;
            // Fetch from the batch's first offset: if the source has diverged, it may have no
            // record at the last offset, and the fetch would return a later batch.
            case Comparing(var tail) ->
                    tail.baseOffset() < 0
                            ? known.end() - 1
                            : Math.max(tail.baseOffset(), known.sourceStart);
            default -> known.next();
        };
    }

    boolean hasEmptyFetches() {
        return emptyFetches.hasAny();
    }

    Outcome onSourceStart() {
        Invariant.check(step instanceof ReadingStart, "the log start is read in %s", step);
        return continueWith(new Probing());
    }

    Outcome onProbed() {
        Invariant.check(step instanceof Probing, "the copy is probed in %s", step);
        return known.end() == 0 ? Outcome.FINISHED : continueWith(new ReadingTail());
    }

    Outcome onFetched(Fetched fetched, CopiedTopic topic) {
        emptyFetches.onFetched(fetched);
        if (step instanceof ReadingTail) {
            return readTail(fetched);
        }
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return history.onOutOfRange(offset(), known.end());
        }
        return switch (step) {
            case Comparing(var tail) -> compare(tail, fetched, topic);
            case CheckingEnd _ -> {
                history.resetGrace();
                yield new Outcome.Retry(Fetched.notCommitted(known.next()));
            }
            default -> throw new BrokenInvariantException("records are fetched in " + step);
        };
    }

    private Outcome readTail(Fetched fetched) {
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return onTail(known.end(), BatchFingerprint.NONE);
        }
        RecordBatchView last = fetched.firstBatch();
        if (last != null) {
            return onTail(fetched.logStart(), BatchFingerprint.of(last.slice(), known.end()));
        }
        // A crash can leave an empty segment on the target after copied offsets that have no
        // records, whatever the cleanup policy.
        return fetched.highWatermark() >= known.end() && emptyFetches.confirmsGap(fetched)
                ? onTail(fetched.logStart(), BatchFingerprint.NONE)
                : Outcome.UNFINISHED;
    }

    private Outcome onTail(long logStart, BatchFingerprint tail) {
        known.targetStart = logStart;
        if (known.isOvertaken()) {
            return Outcome.halt(
                    "offsets %s to %s were deleted on the source before they were copied",
                    known.end(), known.sourceStart - 1);
        }
        return history.knowsEpochAt(known.end())
                ? continueWith(new CheckingEpoch(tail))
                : beginComparison(tail);
    }

    /// @param epochEnd where the last copied epoch ends on the source, or -1 if that is unknown
    Outcome onEpochEnd(long epochEnd) {
        if (!(step instanceof CheckingEpoch(var tail))) {
            throw new BrokenInvariantException("an epoch is checked in " + step);
        }
        return history.isTruncated(epochEnd)
                ? Outcome.halt(
                        "the source was truncated to offset %s, but the copy ends at offset %s",
                        epochEnd, known.end())
                : beginComparison(tail);
    }

    private Outcome beginComparison(BatchFingerprint tail) {
        return known.sourceStart < known.end()
                ? continueWith(new Comparing(tail))
                : Outcome.FINISHED;
    }

    private Outcome compare(BatchFingerprint tail, Fetched fetched, CopiedTopic topic) {
        RecordBatchView batch = fetched.firstBatch();
        if (batch != null) {
            RewrittenBatches first =
                    requireNonNull(
                            RewrittenBatches.rewrite(
                                    batch.slice(), 0, fetched.leaderEpoch(), topic.mirror()));
            if (tail.contradicts(batch, first.bytes(), known.end(), topic.isCompacted())) {
                return Outcome.halt(
                        "the source's records before offset %s differ from the copy", known.end());
            }
            if (first.end() == known.end()) {
                history.onCopied(first.sourceEpoch(), known.end());
            }
        } else if (fetched.highWatermark() < known.end()) {
            return continueWith(new CheckingEnd());
        } else if (!emptyFetches.confirmsGap(fetched)) {
            return Outcome.UNFINISHED;
        } else if (!topic.isCompacted()) {
            return EmptyFetches.withoutCompaction(offset());
        }
        known.sourceEnd = fetched.highWatermark();
        return Outcome.FINISHED;
    }

    private Outcome continueWith(Step next) {
        step = next;
        return Outcome.UNFINISHED;
    }
}
