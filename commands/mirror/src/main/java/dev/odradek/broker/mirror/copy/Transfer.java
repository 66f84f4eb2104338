package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Extends a verified copy. It fetches the next batches while it writes the previous ones, and
/// follows the source's log start offset.
final class Transfer {
    private static final long PROBE_INTERVAL_MS = 10_000;
    private static final long TRIM_INTERVAL_MS = 1_000;
    private static final int UNWRITTEN_MAX = 2;

    private final KnownOffsets known;
    private final SourceHistory history;
    private final CatchUpTime caughtUp;
    private final Clock clock;
    private final ArrayDeque<RewrittenBatches> unwritten = new ArrayDeque<>(UNWRITTEN_MAX);
    private final EmptyFetches emptyFetches = new EmptyFetches();
    private long fetchOffset;

    /// The end offset of a suspected gap (committed offsets without records) on the source, or -1.
    /// The next fetch requests the gap's last offset to confirm it.
    private long gapEnd = -1;

    /// Whether the source's leader has reported a high watermark that covers the copy.
    private boolean isConfirmed;

    private boolean isAdmitted;

    /// Whether the last batches in [#unwritten] may come from a recreated source topic, so the copy
    /// must be verified again before they are written.
    private boolean isLastSuspect;

    private long probeAtMs;
    private long trimAtMs = Long.MIN_VALUE;
    private @Nullable String trimFailure;

    Transfer(KnownOffsets known, SourceHistory history, CatchUpTime caughtUp, Clock clock) {
        this.known = known;
        this.history = history;
        this.caughtUp = caughtUp;
        this.clock = clock;
        this.fetchOffset = known.next();
        this.probeAtMs = clock.monotonicMs() + PROBE_INTERVAL_MS;
    }

    boolean needs(CopyCall call, Set<CopyCall> inFlight, long nowMs) {
        boolean isBehind = fetchOffset < known.sourceEnd;
        boolean mayRead = unwritten.size() < UNWRITTEN_MAX && !isLastSuspect;
        return switch (call) {
            case FETCH -> mayRead && isBehind && !inFlight.contains(CopyCall.POLL);
            case POLL -> mayRead && !isBehind && !inFlight.contains(CopyCall.FETCH);
            case WRITE -> !unwritten.isEmpty() && !inFlight.contains(CopyCall.PROBE);
            case PROBE -> unwritten.isEmpty() && nowMs >= probeAtMs;
            case TRIM -> isTrimDue() && nowMs >= trimAtMs;
            default -> false;
        };
    }

    /// Returns the offset that the request for `call` fetches from, or deletes records up to.
    long offset(CopyCall call) {
        return call == CopyCall.TRIM ? known.sourceStart : gapEnd >= 0 ? gapEnd - 1 : fetchOffset;
    }

    /// Handles the response to a fetch of new records. It is [Outcome#FINISHED] if the copy ends
    /// where the source does.
    Outcome onFetched(Fetched fetched, CopiedTopic topic) {
        Invariant.check(
                unwritten.size() < UNWRITTEN_MAX && !isLastSuspect,
                "records are fetched without room for them");
        emptyFetches.onFetched(fetched);
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return history.onOutOfRange(offset(CopyCall.FETCH), known.end());
        }
        history.onInRange(fetched);
        if (fetched.highWatermark() < fetchOffset) {
            // Keep the fetched batches and wait: a new leader's high watermark can be lower than
            // what was already fetched, until its followers have fetched from it.
            return new Outcome.Wait(Fetched.notCommitted(fetchOffset));
        }
        if (gapEnd >= 0 && fetched.records().isReadable()) {
            return Outcome.retry(
                    "The source returns no records for offset %s, but has later ones", fetchOffset);
        }
        if (known.firstEnd < 0 || isUntouched()) {
            known.firstEnd = fetched.highWatermark();
        }
        if (!isAdmitted && isUntouched() && isFarBehind()) {
            isConfirmed = true;
            known.sourceEnd = known.firstEnd;
            return Outcome.UNFINISHED;
        }
        return accept(fetched, topic);
    }

    private Outcome accept(Fetched fetched, CopiedTopic topic) {
        RewrittenBatches batches =
                RewrittenBatches.rewrite(
                        fetched.records(), fetchOffset, fetched.leaderEpoch(), topic.mirror());
        if (batches == null && gapEnd >= 0) {
            if (fetched.isFirst() && fetched.highWatermark() >= gapEnd) {
                batches = RewrittenBatches.gapUntil(gapEnd);
            }
        } else if (batches == null && fetched.highWatermark() == fetchOffset) {
            if (unwritten.isEmpty() && known.end() < fetchOffset) {
                batches = RewrittenBatches.gapUntil(fetchOffset);
            }
        } else if (batches == null) {
            // End the range of offsets without records at the high watermark of an earlier
            // response. Only that one certainly predates this fetch, so the offsets below it were
            // committed when they were read.
            long committed = Math.min(known.sourceEnd, fetched.highWatermark());
            if (isConfirmed && committed > fetchOffset && emptyFetches.confirmsGap(fetched)) {
                if (!topic.isCompacted()) {
                    return EmptyFetches.withoutCompaction(fetchOffset);
                }
                gapEnd = committed;
            }
        }
        if (!known.hasRecords() && unwritten.isEmpty()) {
            caughtUp.onFetchedForEmptyCopy(fetched.sentMs());
        } else if (batches != null && batches.hasGaps() && mayHaveMissedTombstones(topic)) {
            return Outcome.halt(
                    "the source was compacted while the copy was more than delete.retention.ms (%s) behind, so tombstones may be missing",
                    topic.tombstoneRetentionMs());
        }
        if (batches != null) {
            unwritten.add(batches);
            fetchOffset = batches.end();
            gapEnd = -1;
            isLastSuspect = history.mayBeRecreated();
        }
        isConfirmed = true;
        known.sourceStart = fetched.logStart();
        known.sourceEnd = Math.max(fetched.highWatermark(), fetchOffset);
        caughtUp.onSourceEnd(known.sourceEnd, fetched.sentMs());
        return known.end() == known.sourceEnd ? Outcome.FINISHED : Outcome.UNFINISHED;
    }

    private boolean mayHaveMissedTombstones(CopiedTopic topic) {
        long sinceMs = Math.max(caughtUp.beganMs(), caughtUp.ms(topic.mirror()));
        return topic.isCompacted() && clock.wallMs() - sinceMs > topic.tombstoneRetentionMs();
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

    ByteBuf nextWrite() {
        Invariant.check(!needsVerification(), "suspect batches are written");
        return unwritten.element().bytes();
    }

    void onWritten() {
        RewrittenBatches written = unwritten.remove();
        Invariant.check(
                written.end() > known.end(), "a write ends at %s, within the copy", written.end());
        known.position = new CopyWrite(known.position.leaderEpoch(), written.end());
        caughtUp.onWritten();
        history.onCopied(written.sourceEpoch(), written.end());
        postponeProbe();
    }

    void postponeProbe() {
        probeAtMs = clock.monotonicMs() + PROBE_INTERVAL_MS;
    }

    private boolean isTrimDue() {
        return isConfirmed && known.targetStart < known.sourceStart && !known.isOvertaken();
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

    boolean hasEmptyFetches() {
        return emptyFetches.hasAny();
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
