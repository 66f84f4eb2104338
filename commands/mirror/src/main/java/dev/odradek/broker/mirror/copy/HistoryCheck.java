package dev.odradek.broker.mirror.copy;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.Invariant;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;

/// Verifies once that a source partition has not diverged from its copy. Each step sends one
/// [CopyCall], and is skipped if it has nothing to check.
///
/// ```
/// ReadingStart -> Probing -> ReadingTail -> DatingStart
///                                 |
///      ,--------------------------'
///      v
/// CheckingEpoch -> LookingBack -> ComparingEarlier -> Comparing -> CheckingTopic
///                                        |                |
///                                        `----------------`-> CheckingEnd
/// ```
final class HistoryCheck {
    private sealed interface Step {}

    private record ReadingStart() implements Step {}

    /// @param isStartTrusted whether the log start offset was read too soon after a fetch to be
    ///   that of a recreated topic
    private record Probing(boolean isStartTrusted) implements Step {}

    private record ReadingTail(boolean isStartTrusted) implements Step {}

    private record CheckingEpoch(BatchFingerprint tail) implements Step {}

    /// Searches for the copy's last records, because an empty last batch fits almost any history.
    private record LookingBack(BatchFingerprint tail, LastRecordsSearch search) implements Step {}

    private record ComparingEarlier(BatchFingerprint tail, LastRecordsSearch.Found earlier)
            implements Step {}

    private record Comparing(BatchFingerprint tail) implements Step {}

    private record CheckingEnd() implements Step {}

    /// Reads the timestamp of the first batch of a source that has overtaken the copy.
    private record DatingStart(BatchFingerprint tail) implements Step {}

    private record CheckingTopic() implements Step {}

    private final CopiedTopic topic;
    private final KnownOffsets known;
    private final SourceHistory history;
    private final Clock clock;
    private Step step = new ReadingStart();

    /// The monotonic time of the latest request.
    private long sentMs;

    HistoryCheck(CopiedTopic topic, KnownOffsets known, SourceHistory history, Clock clock) {
        this.topic = topic;
        this.known = known;
        this.history = history;
        this.clock = clock;
        this.sentMs = clock.monotonicMs();
    }

    /// Returns the request that the current step needs.
    CopyCall call() {
        return switch (step) {
            case ReadingStart _ -> CopyCall.READ_START;
            case Probing _ -> CopyCall.PROBE;
            case ReadingTail _, LookingBack _ -> CopyCall.READ_TAIL;
            case CheckingEpoch _ -> CopyCall.CHECK_EPOCH;
            case ComparingEarlier _, Comparing _, DatingStart _ -> CopyCall.COMPARE;
            case CheckingEnd _ -> CopyCall.CHECK_END;
            case CheckingTopic _ -> CopyCall.CHECK_TOPIC;
        };
    }

    /// Returns the offset from which the current step fetches.
    long offset() {
        return switch (step) {
            case ReadingTail _ -> known.end() - 1;
            case LookingBack(_, var search) -> search.offset();
            case ComparingEarlier(_, var earlier) -> offsetOf(earlier.batch());
            case Comparing(var tail) -> tail.baseOffset() < 0 ? known.end() - 1 : offsetOf(tail);
            default -> known.next();
        };
    }

    /// Returns the first offset of a batch that the source has not deleted. If the source has
    /// diverged, it may have no record at the last offset, and a fetch would return a later batch.
    private long offsetOf(BatchFingerprint batch) {
        return Math.max(batch.baseOffset(), known.sourceStart);
    }

    void onSent() {
        sentMs = clock.monotonicMs();
    }

    /// Skips the first two steps, for a copy whose offsets are current.
    StepResult beginAtCopyEnd() {
        Invariant.check(step instanceof ReadingStart, "a check begins in %s", step);
        step = new Probing(false);
        return onCopyEnd();
    }

    /// @param leaderEpoch the epoch under which the source's leader has reported its log start
    StepResult onSourceStart(int leaderEpoch) {
        Invariant.check(step instanceof ReadingStart, "the log start is read in %s", step);
        return history.onLeaderEpoch(leaderEpoch) || topic.hasSourceId()
                ? continueWith(new Probing(history.isUninterrupted()))
                : history.onLowerEpoch(leaderEpoch);
    }

    StepResult onCopyEnd() {
        if (!(step instanceof Probing(boolean isStartTrusted))) {
            throw unexpected("the copy is probed");
        }
        return known.end() == 0 ? checkTopic() : continueWith(new ReadingTail(isStartTrusted));
    }

    StepResult onFetched(Fetched fetched) {
        if (step instanceof ReadingTail(boolean isStartTrusted)) {
            return readTail(fetched, isStartTrusted);
        }
        if (step instanceof LookingBack(var tail, var search)) {
            return lookBack(tail, search, fetched);
        }
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return history.onOutOfRange(offset(), known.end());
        }
        return switch (step) {
            case ComparingEarlier(var tail, var earlier) -> compareEarlier(tail, earlier, fetched);
            case Comparing(var tail) -> compare(tail, fetched);
            case DatingStart(var tail) -> dateStart(tail, fetched);
            case CheckingEnd _ -> {
                history.resetGrace();
                yield new StepResult.Retry(Fetched.notCommitted(known.next()));
            }
            default -> throw unexpected("records are fetched");
        };
    }

    private StepResult readTail(Fetched fetched, boolean isStartTrusted) {
        known.isSkipUnfinished =
                fetched.firstBatch() instanceof RecordBatchView batch
                        && RewrittenBatches.isOwnAbort(batch);
        BatchFingerprint tail;
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            known.targetStart = known.end();
            tail = BatchFingerprint.NONE;
        } else if (fetched.firstBatch() instanceof RecordBatchView last) {
            known.targetStart = fetched.logStart();
            tail = BatchFingerprint.of(last.slice(), known.end());
        } else if (fetched.isWithheldAgain()) {
            // A crash can leave an empty segment on the target after copied offsets that have no
            // records. The source can prove that, by returning a later batch.
            known.targetStart = fetched.logStart();
            tail = BatchFingerprint.UNREAD;
        } else {
            return StepResult.UNFINISHED;
        }
        if (known.isOvertaken()) {
            return topic.hasSourceId() || isStartTrusted || isExpendable(tail)
                    ? checkTopic()
                    : continueWith(new DatingStart(tail));
        }
        return history.knowsEpochAt(known.end())
                ? continueWith(new CheckingEpoch(tail))
                : beginComparison(tail);
    }

    /// Whether the copy's records may be deleted even if the source topic was recreated: there are
    /// none, or the topic from which they were copied has deleted them, or would have by now.
    private boolean isExpendable(BatchFingerprint tail) {
        return !known.hasRecords()
                || known.isSkipUnfinished
                || topic.isRepartitionTopic()
                || topic.hasExpired(tail.timestampMs(), clock.wallMs());
    }

    /// Accepts a source without a topic ID if its first batch is newer than the copy, but older
    /// than the time at which the topic was last seen. A recreated topic has only later batches.
    private StepResult dateStart(BatchFingerprint tail, Fetched fetched) {
        RecordBatchView first = fetched.firstBatch();
        if (first == null && fetched.highWatermark() > known.sourceStart) {
            return fetched.withoutBatch(known.sourceStart);
        }
        return first != null
                        && first.maxTimestamp() > tail.timestampMs()
                        && first.maxTimestamp() < history.lastSeenMs(topic.mirror())
                ? pass()
                : history.onOvertaken(known.position, known.sourceStart);
    }

    /// @param epochEnd where the last copied epoch ends on the source, or -1 if that is unknown
    StepResult onEpochEnd(long epochEnd) {
        if (!(step instanceof CheckingEpoch(var tail))) {
            throw unexpected("an epoch is checked");
        }
        return history.isTruncated(epochEnd)
                ? StepResult.halt(
                        "the source was truncated to offset %s, but the copy ends at offset %s",
                        epochEnd, known.end())
                : beginComparison(tail);
    }

    private StepResult beginComparison(BatchFingerprint tail) {
        long commonStart = Math.max(known.sourceStart, known.targetStart);
        if (tail.isEmpty() && commonStart < tail.baseOffset()) {
            return continueWith(
                    new LookingBack(tail, new LastRecordsSearch(commonStart, tail.baseOffset())));
        }
        return known.sourceStart < known.end() ? continueWith(new Comparing(tail)) : checkTopic();
    }

    private StepResult lookBack(BatchFingerprint tail, LastRecordsSearch search, Fetched fetched) {
        if (search.onFetched(fetched)) {
            return StepResult.UNFINISHED;
        }
        LastRecordsSearch.Found earlier = search.found();
        return continueWith(
                earlier == null ? new Comparing(tail) : new ComparingEarlier(tail, earlier));
    }

    private StepResult compareEarlier(
            BatchFingerprint tail, LastRecordsSearch.Found earlier, Fetched fetched) {
        RecordBatchView batch = fetched.firstBatch();
        if (batch == null) {
            return withoutOriginal(fetched);
        }
        ByteBuf rewritten = rewrite(batch, fetched).bytes();
        return earlier.batch().contradicts(batch, rewritten, earlier.end(), topic.isCompacted())
                ? differsBefore(earlier.end())
                : continueWith(new Comparing(tail));
    }

    private StepResult compare(BatchFingerprint tail, Fetched fetched) {
        RecordBatchView batch = fetched.firstBatch();
        if (batch == null) {
            return withoutOriginal(fetched);
        }
        RewrittenBatches first = rewrite(batch, fetched);
        if (tail.contradicts(batch, first.bytes(), known.end(), topic.isCompacted())) {
            return differsBefore(known.end());
        }
        if (first.end() == known.end()) {
            if (tail.equals(BatchFingerprint.UNREAD)) {
                return StepResult.retry(
                        "The target returns no records for offset %s, although the source has some",
                        offset());
            }
            history.onCopied(first.sourceEpoch(), known.end());
        }
        known.onSourceEnd(fetched.highWatermark(), clock.monotonicMs());
        return fetched.hasTopicId() ? pass() : checkTopic();
    }

    private StepResult withoutOriginal(Fetched fetched) {
        return fetched.highWatermark() < known.end()
                ? continueWith(new CheckingEnd())
                : fetched.withoutBatch(offset());
    }

    private RewrittenBatches rewrite(RecordBatchView batch, Fetched fetched) {
        return requireNonNull(
                RewrittenBatches.rewrite(batch.slice(), 0, fetched.leaderEpoch(), topic.mirror()));
    }

    private static StepResult differsBefore(long offset) {
        return StepResult.halt(
                "the source's records before offset %s differ from the copy", offset);
    }

    /// Checks the topic ID last. If it is still the same, all earlier responses were about the
    /// copied topic, although their requests had only its name.
    private StepResult checkTopic() {
        return topic.hasSourceId() ? continueWith(new CheckingTopic()) : pass();
    }

    StepResult onTopicId(Uuid topicId) {
        Invariant.check(step instanceof CheckingTopic, "the topic ID is read in %s", step);
        // One broker may have stale metadata, so SourceIdentity halts the mirror only if all agree.
        return topicId.equals(topic.mirror().sourceTopicId())
                ? pass()
                : StepResult.retry(
                        "The source's leader has another topic of that name: %s", topicId);
    }

    private StepResult pass() {
        history.onVerified(sentMs);
        return StepResult.FINISHED;
    }

    private StepResult continueWith(Step next) {
        step = next;
        return StepResult.UNFINISHED;
    }

    private BrokenInvariantException unexpected(String event) {
        return new BrokenInvariantException(event + " in " + step);
    }
}
