package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.time.Clock;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Extends a verified copy. It fetches the next batches while it writes the previous ones, and
/// follows the source's log start offset.
final class Transfer {
    private static final long PROBE_INTERVAL_MS = 10_000;
    private static final long TRIM_INTERVAL_MS = 1_000;
    private static final long END_INTERVAL_MS = 5_000;
    private static final int UNWRITTEN_MAX = 2;

    private final KnownOffsets known;
    private final SourceHistory history;
    private final CatchUpTime caughtUp;
    private final Clock clock;
    private final ArrayDeque<RewrittenBatches> unwritten = new ArrayDeque<>(UNWRITTEN_MAX);
    private long fetchOffset;

    /// The offset up to which the fetched batches are known to lack no tombstone that the copy
    /// needs. Later batches with gaps must pass [#checkGaps] before they are written.
    private long gapsCheckedEnd;

    /// Whether the source's leader has reported a high watermark that covers the copy.
    private boolean isConfirmed;

    private boolean isAdmitted;

    /// Whether the last batches in [#unwritten] may come from a recreated source topic, so the copy
    /// must be verified again before they are written.
    private boolean isLastSuspect;

    private long probeAtMs;
    private long readEndAtMs;
    private long trimAtMs = Long.MIN_VALUE;
    private @Nullable String trimFailure;

    Transfer(KnownOffsets known, SourceHistory history, CatchUpTime caughtUp, Clock clock) {
        this.known = known;
        this.history = history;
        this.caughtUp = caughtUp;
        this.clock = clock;
        this.fetchOffset = known.next();
        this.probeAtMs = clock.monotonicMs() + PROBE_INTERVAL_MS;
        this.readEndAtMs = clock.monotonicMs() + END_INTERVAL_MS;
    }

    boolean needs(CopyCall call, Set<CopyCall> inFlight, long nowMs) {
        boolean isBehind = fetchOffset < known.sourceEnd;
        boolean mayRead = unwritten.size() < UNWRITTEN_MAX && !isLastSuspect;
        return switch (call) {
            case FETCH -> mayRead && isBehind && !inFlight.contains(CopyCall.POLL);
            case POLL -> mayRead && !isBehind && !inFlight.contains(CopyCall.FETCH);
            case READ_END -> nowMs >= readEndAtMs;
            case READ_RETENTION ->
                    !unwritten.isEmpty()
                            && (hasUncheckedGaps(unwritten.getFirst())
                                    || hasUncheckedGaps(unwritten.getLast()));
            case WRITE ->
                    !unwritten.isEmpty()
                            && !hasUncheckedGaps(unwritten.getFirst())
                            && !inFlight.contains(CopyCall.PROBE);
            case PROBE -> unwritten.isEmpty() && nowMs >= probeAtMs;
            case TRIM -> isTrimDue() && !isLastSuspect && nowMs >= trimAtMs;
            default -> false;
        };
    }

    /// See [CopyState#offset].
    long offset(CopyCall call) {
        return call == CopyCall.TRIM ? known.sourceStart : fetchOffset;
    }

    /// Handles the response to a fetch of new records. It is [StepResult#FINISHED] if the copy ends
    /// where the source does.
    StepResult onFetched(Fetched fetched, TopicMirror mirror) {
        Invariant.check(
                unwritten.size() < UNWRITTEN_MAX && !isLastSuspect,
                "records are fetched without room for them");
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return history.onOutOfRange(fetchOffset, known.end());
        }
        boolean isSameTopic = history.onInRange(fetched);
        if (fetched.highWatermark() < fetchOffset) {
            // Keep the fetched batches and wait: a new leader's high watermark can be lower than
            // what was already fetched, until its followers have fetched from it.
            return new StepResult.Wait(Fetched.notCommitted(fetchOffset));
        }
        if (known.firstEnd < 0 || isUntouched()) {
            known.firstEnd = fetched.highWatermark();
        }
        isConfirmed = true;
        if (needsTurn()) {
            onSourceEnd(known.firstEnd);
            return StepResult.UNFINISHED;
        }
        RewrittenBatches batches = newBatches(fetched, mirror);
        if (batches == null && !isSameTopic && fetched.logStart() > known.sourceStart) {
            // The log start offset of a recreated topic must not delete records of the copy.
            return StepResult.VERIFY_AGAIN;
        }
        if (Math.max(known.targetStart, known.sourceStart) >= fetchOffset) {
            // The copy keeps no earlier record that a missed tombstone could have deleted.
            caughtUp.onFetchedForEmptyCopy(fetched.sentMs());
            gapsCheckedEnd = batches == null ? fetchOffset : batches.end();
        }
        if (batches != null) {
            unwritten.add(batches);
            fetchOffset = batches.end();
            isLastSuspect = !isSameTopic;
        }
        known.sourceStart = fetched.logStart();
        onSourceEnd(Math.max(fetched.highWatermark(), fetchOffset));
        caughtUp.onSourceEnd(known.sourceEnd, fetched.sentMs());
        return known.end() == known.sourceEnd
                ? StepResult.FINISHED
                : fetched.withoutBatch(fetchOffset);
    }

    private @Nullable RewrittenBatches newBatches(Fetched fetched, TopicMirror mirror) {
        boolean isEmptyLog = fetched.highWatermark() == fetchOffset && fetchOffset > 0;
        return isEmptyLog && isUntouched()
                ? RewrittenBatches.gapUntil(fetchOffset)
                : RewrittenBatches.rewrite(
                        fetched.records(), fetchOffset, fetched.leaderEpoch(), mirror);
    }

    void onSourceEnd(long offset) {
        known.onSourceEnd(offset, clock.monotonicMs());
        postponeEndRead();
    }

    void postponeEndRead() {
        readEndAtMs = clock.monotonicMs() + END_INTERVAL_MS;
    }

    /// Decides whether the gaps in the batches before `fetchedEnd` may hide tombstones.
    ///
    /// @param topic has configs that were read after those batches were fetched, so they include
    ///   any change under which the source has compacted the batches
    StepResult checkGaps(long fetchedEnd, CopiedTopic topic) {
        long sinceMs = Math.max(caughtUp.beganMs(), caughtUp.ms(topic.mirror()));
        if (topic.tombstones().mayHaveExpired(sinceMs, clock.wallMs())) {
            return StepResult.halt(
                    "the source was compacted while the copy was more than delete.retention.ms (%s) behind, so tombstones may be missing",
                    topic.tombstones().shortestMs(sinceMs));
        }
        gapsCheckedEnd = Math.max(gapsCheckedEnd, fetchedEnd);
        return StepResult.UNFINISHED;
    }

    private boolean hasUncheckedGaps(RewrittenBatches batches) {
        return batches.hasGaps() && batches.end() > gapsCheckedEnd;
    }

    /// Whether the copy is still empty, and has too many offsets to begin without its turn.
    boolean needsTurn() {
        return isConfirmed && !isAdmitted && isUntouched() && isFarBehind();
    }

    /// Whether an initial copy of many offsets is running.
    boolean hasTurn() {
        return isFarBehind() && (isAdmitted || !isUntouched());
    }

    void admit() {
        isAdmitted = true;
    }

    /// Whether the next batches to write may come from a recreated source topic.
    boolean needsVerification() {
        return isLastSuspect && unwritten.size() == 1;
    }

    void onVerified() {
        isLastSuspect = false;
    }

    RewrittenBatches nextWrite() {
        Invariant.check(!needsVerification(), "suspect batches are written");
        return unwritten.element();
    }

    StepResult onWritten() {
        RewrittenBatches written = unwritten.remove();
        known.onWritten(written.end());
        caughtUp.onWritten();
        history.onCopied(written.sourceEpoch(), written.end());
        postponeProbe();
        return StepResult.UNFINISHED;
    }

    void postponeProbe() {
        probeAtMs = clock.monotonicMs() + PROBE_INTERVAL_MS;
    }

    private boolean isTrimDue() {
        return isConfirmed
                && known.targetStart < known.sourceStart
                && known.sourceStart <= known.end();
    }

    /// @param failure the reason why the records were not deleted, or null
    void onTrimEnded(@Nullable String failure) {
        trimFailure = failure;
        trimAtMs = clock.monotonicMs() + TRIM_INTERVAL_MS;
    }

    /// Returns the reason why the copy's log start offset is behind the source's, or null.
    @Nullable String trimFailure() {
        return isTrimDue() ? trimFailure : null;
    }

    /// See [CopyProgress#isVerified].
    boolean isVerified() {
        return isConfirmed && !isTrimDue();
    }

    int bufferedBytes() {
        int bytes = 0;
        for (RewrittenBatches batches : unwritten) {
            bytes += batches.bytes().capacity();
        }
        return bytes;
    }

    private boolean isUntouched() {
        return known.end() == 0 && unwritten.isEmpty();
    }

    private boolean isFarBehind() {
        return known.isFarBehind(fetchOffset);
    }
}
