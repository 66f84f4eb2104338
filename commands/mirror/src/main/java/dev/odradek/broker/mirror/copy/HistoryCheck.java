package dev.odradek.broker.mirror.copy;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.time.Clock;
import dev.odradek.wire.record.RecordBatchView;

/// Verifies that a source partition has not diverged from its copy, and ends the copying
/// permanently if it has. Its steps are the requests before [CopyCall#FETCH].
final class HistoryCheck {
    /// How long the source may look shorter than the copy before copying ends permanently. A
    /// deposed leader also looks too short, until the metadata names its successor.
    static final long SHORT_SOURCE_GRACE_MS = 30_000;

    /// The longest time between two fetch responses in which the source topic is assumed not to
    /// have been recreated. It is longer than the wait of a [CopyCall#POLL] fetch, and too short to
    /// delete a topic, create it and fill it again.
    private static final long UNOBSERVED_MS_MAX = 1_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final PartitionCopy copy;
    private final Clock clock;
    private CopyCall step = CopyCall.READ_START;
    private BatchFingerprint tail = BatchFingerprint.NONE;
    private long shortSinceMs = NEVER;
    private long observedMs;
    private boolean mayBeRecreated;

    // The source's last leader epoch that is known to be in the copy, and the offset up to which
    // that epoch is copied.
    private int copiedEpoch = -1;
    private long copiedEpochEnd;

    HistoryCheck(PartitionCopy copy, Clock clock) {
        this.copy = copy;
        this.clock = clock;
    }

    CopyCall step() {
        return step;
    }

    void continueAt(CopyCall next) {
        step = next;
        if (next == CopyCall.READ_TAIL && copy.end() == 0) {
            pass();
        }
    }

    void readTail(Fetched fetched) {
        RecordBatchView last = fetched.firstBatch();
        if (last != null) {
            onTail(fetched.logStart(), BatchFingerprint.of(last.slice(), copy.end()));
        } else if (fetched.highWatermark() >= copy.end() && copy.confirmsGap(fetched)) {
            onTail(fetched.logStart(), BatchFingerprint.NONE);
        }
    }

    private void onTail(long logStart, BatchFingerprint last) {
        copy.onTargetStart(logStart);
        tail = last;
        if (isOvertaken()) {
            copy.halt(
                    "offsets %s to %s were deleted on the source before they were copied"
                            .formatted(copy.end(), copy.sourceStart() - 1));
        } else if (copiedEpoch >= 0 && copiedEpochEnd <= copy.end()) {
            step = CopyCall.CHECK_EPOCH;
        } else {
            onEpochEnd(-1);
        }
    }

    private boolean isOvertaken() {
        return copy.sourceStart() > copy.end();
    }

    /// @param epochEnd where [#copiedEpoch] ends on the source, or -1 if that is unknown
    void onEpochEnd(long epochEnd) {
        if (epochEnd >= 0 && epochEnd < copiedEpochEnd) {
            copy.halt(
                    "the source was truncated to offset %s, but the copy ends at offset %s"
                            .formatted(epochEnd, copy.end()));
        } else if (copy.sourceStart() < copy.end()) {
            step = CopyCall.COMPARE;
        } else {
            pass();
        }
    }

    /// Returns the offset at which to fetch the source's batch to compare with the copy's last
    /// batch. It is normally that batch's first offset: if the source has diverged, it may have no
    /// record at the last offset, and the fetch would return a later batch.
    long comparedOffset() {
        return tail.baseOffset() < 0
                ? copy.end() - 1
                : Math.max(tail.baseOffset(), copy.sourceStart());
    }

    void compare(Fetched fetched) {
        RecordBatchView batch = fetched.firstBatch();
        if (batch != null) {
            RewrittenBatches first = requireNonNull(copy.rewrite(batch.slice(), 0));
            if (tail.contradicts(batch, first.bytes(), copy.end(), copy.isCompacted())) {
                copy.halt(
                        "the source's records before offset %s differ from the copy"
                                .formatted(copy.end()));
                return;
            }
            if (first.end() == copy.end()) {
                onCopied(first.sourceEpoch());
            }
            pass();
        } else if (fetched.highWatermark() < copy.end()) {
            step = CopyCall.CHECK_END;
        } else if (copy.confirmsGap(fetched)) {
            pass();
        }
    }

    private void pass() {
        step = CopyCall.FETCH;
        tail = BatchFingerprint.NONE;
        observedMs = clock.monotonicMs();
        mayBeRecreated = false;
    }

    void onOutOfRange(CopyCall call) {
        if (call == CopyCall.READ_TAIL) {
            onTail(copy.end(), BatchFingerprint.NONE);
            return;
        }
        // The source lacks the fetch offset, so end copying permanently if that lasts for the grace
        // period. If retention has deleted the offset instead, the retry finds a new log start
        // offset, which resets that period.
        shortSinceMs = Math.min(shortSinceMs, clock.monotonicMs());
        if (clock.monotonicMs() - shortSinceMs >= SHORT_SOURCE_GRACE_MS) {
            copy.halt("the source is shorter than the copy, which ends at offset " + copy.end());
        } else {
            copy.retry("The source does not have offset " + copy.offset(call));
        }
    }

    void onInRange(Fetched fetched) {
        resetGrace();
        long nowMs = clock.monotonicMs();
        mayBeRecreated |= !fetched.hasTopicId() && nowMs - observedMs > UNOBSERVED_MS_MAX;
        observedMs = nowMs;
    }

    void resetGrace() {
        shortSinceMs = NEVER;
    }

    /// Whether the source topic may have been deleted and created again between two fetches. A
    /// fetch without a topic ID returns no error in that case.
    boolean mayBeRecreated() {
        return mayBeRecreated;
    }

    void onCopied(int sourceEpoch) {
        if (sourceEpoch >= 0) {
            copiedEpoch = sourceEpoch;
            copiedEpochEnd = copy.end();
        }
    }

    int copiedEpoch() {
        return copiedEpoch;
    }
}
