package dev.odradek.broker.mirror.copy;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Copies one partition from the source to the target. After a [HistoryCheck] has verified the
/// existing copy, it fetches the next batches while it writes the previous ones.
///
/// There is one way to recover. After any error, leader change or write by another copier, it
/// discards what it has fetched and verifies the copy again.
@OwnedBy("the command's event loop")
final class PartitionCopy {
    private static final long PROBE_INTERVAL_MS = 10_000;
    private static final long TRIM_INTERVAL_MS = 1_000;
    private static final int EMPTY_FETCHES_FOR_GAP = 3;

    private final TopicPartition id;
    private final Clock clock;
    private final Set<CopyCall> inFlight = EnumSet.noneOf(CopyCall.class);
    private final ExponentialBackoff backoff = new ExponentialBackoff(100, 3_000);
    private final CatchUpTime caughtUp;
    private final HistoryCheck history;
    private CopiedTopic topic;
    private int attempt;
    private long retryAtMs = Long.MIN_VALUE;
    private @Nullable String obstacle;
    private @Nullable String haltReason;

    // The state of the source partition.
    private @Nullable LeaderRoute source;
    private long sourceStart;
    private long sourceEnd = -1;
    private long fetchOffset;
    private long servedNanos = Long.MIN_VALUE;
    private int emptyFetches;
    private boolean isVerified;

    /// The end offset of a suspected gap (committed offsets without records) on the source, or -1.
    /// The next fetch requests the gap's last offset to confirm it.
    private long gapEnd = -1;

    /// The source's high watermark when this copier began the partition, or -1. It marks the end of
    /// the initial copy, because the current end of a busy source may never be reached.
    private long firstEnd = -1;

    private boolean isAdmitted;
    private int turns;

    // The state of the target partition.
    private @Nullable LeaderRoute target;
    private Uuid targetId = Uuid.ZERO;
    private CopyWrite position = new CopyWrite(-1, -1);
    private long targetStart;
    private final ArrayDeque<RewrittenBatches> unwritten = new ArrayDeque<>(2);
    private long probeAtMs;
    private long trimAtMs = Long.MIN_VALUE;
    private @Nullable String trimFailure;

    /// Whether the last batches in [#unwritten] may come from a recreated source topic, so the copy
    /// must be verified again before they are written.
    private boolean isLastSuspect;

    PartitionCopy(TopicPartition id, CopiedTopic topic, Clock clock) {
        this.id = id;
        this.topic = topic;
        this.clock = clock;
        this.caughtUp = new CatchUpTime(topic.mirror().createdMs());
        this.history = new HistoryCheck(this, clock);
    }

    /// Updates the topic's state. Returns false instead if `next` is another mirror of that name.
    boolean update(CopiedTopic next) {
        if (next.mirror().producerShift() != topic.mirror().producerShift()) {
            return false;
        }
        topic = next;
        return true;
    }

    void follow(RemoteMetadata sourceView, RemoteMetadata targetView) {
        TopicMirror mirror = topic.mirror();
        LeaderRoute from =
                sourceView.clusterId().equals(mirror.sourceClusterId())
                        ? LeaderRoute.find(sourceView, id, mirror.sourceTopicId())
                        : null;
        LeaderRoute to = LeaderRoute.find(targetView, id, targetId);
        if (!Objects.equals(from, source)) {
            source = from;
            history.resetGrace();
            restart();
        }
        if (!Objects.equals(to, target)) {
            target = to;
            targetId = to == null ? targetId : to.topicId();
            restart();
        }
        if (from == null || to == null) {
            obstacle = "The partition has no leader on the " + (from == null ? "source" : "target");
        }
    }

    boolean needs(CopyCall call, long nowMs) {
        if (haltReason != null
                || source == null
                || target == null
                || nowMs < retryAtMs
                || inFlight.contains(call)) {
            return false;
        }
        if (history.step() != CopyCall.FETCH) {
            return call == history.step();
        }
        boolean isBehind = fetchOffset < sourceEnd;
        boolean mayRead = unwritten.size() < 2 && !isLastSuspect && !awaitsTurn();
        return switch (call) {
            case FETCH -> mayRead && isBehind && !inFlight.contains(CopyCall.POLL);
            case POLL -> mayRead && !isBehind && !inFlight.contains(CopyCall.FETCH);
            case WRITE -> !unwritten.isEmpty() && !inFlight.contains(CopyCall.PROBE);
            case PROBE -> unwritten.isEmpty() && nowMs >= probeAtMs;
            case TRIM -> isTrimDue() && nowMs >= trimAtMs;
            default -> false;
        };
    }

    /// Whether the copy is still empty, and waits until [FirstCopies] lets it begin, because it has
    /// many offsets to copy.
    boolean awaitsTurn() {
        return isVerified && !isAdmitted && isUntouched() && isFarBehind();
    }

    /// Whether this partition is running an initial copy of many offsets, which makes other such
    /// copies wait ([FirstCopies]). False while an error blocks it, so that they can begin.
    boolean hasTurn() {
        return isFarBehind()
                && (isAdmitted || !isUntouched())
                && obstacle == null
                && haltReason == null;
    }

    void admit() {
        isAdmitted = true;
        turns++;
    }

    int turns() {
        return turns;
    }

    private boolean isFarBehind() {
        return firstEnd - fetchOffset > FirstCopies.LONG_OFFSETS;
    }

    /// Marks a request of this kind as in flight, and returns the token to pass to [#complete].
    int begin(CopyCall call) {
        inFlight.add(call);
        return attempt;
    }

    /// Marks a request of this kind as no longer in flight. Returns false if its result must be
    /// ignored, because the copy has restarted since the request was sent.
    boolean complete(CopyCall call, int token) {
        return token == attempt && inFlight.remove(call);
    }

    void onSourceStart(long offset) {
        if (offset != sourceStart) {
            // The source's log start has moved, so earlier attempts at the initial copy may have
            // failed only because their offset had expired. They must not lower its priority in
            // FirstCopies.
            turns = 0;
            history.resetGrace();
        }
        sourceStart = offset;
        history.continueAt(CopyCall.PROBE);
    }

    void onProbed(CopyWrite committed) {
        probeAtMs = clock.monotonicMs() + PROBE_INTERVAL_MS;
        if (history.step() != CopyCall.PROBE) {
            if (!committed.equals(position)) {
                restart();
            }
            return;
        }
        position = committed;
        caughtUp.onCopied(end());
        fetchOffset = Math.max(end(), sourceStart);
        targetStart = Math.min(targetStart, end());
        history.continueAt(CopyCall.READ_TAIL);
    }

    void onTargetStart(long offset) {
        targetStart = offset;
    }

    void onFetched(CopyCall call, Fetched fetched) {
        if (fetched.firstBatch() != null) {
            emptyFetches = 0;
            servedNanos = clock.nanoTime();
        } else if (fetched.isFirst()) {
            servedNanos = clock.nanoTime();
        }
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            history.onOutOfRange(call);
            return;
        }
        try {
            switch (call) {
                case READ_TAIL -> history.readTail(fetched);
                case COMPARE -> {
                    history.compare(fetched);
                    if (history.step() == CopyCall.FETCH) {
                        sourceEnd = fetched.highWatermark();
                    }
                }
                case CHECK_END -> {
                    history.resetGrace();
                    retry(notCommitted());
                }
                default -> accept(fetched);
            }
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException e) {
            retry(
                    "The %s returned an invalid batch for offset %s: %s"
                            .formatted(call.cluster(), offset(call), e.getMessage()));
        }
    }

    private String notCommitted() {
        return "The source's leader has not yet committed offset " + (fetchOffset - 1);
    }

    private void accept(Fetched fetched) {
        history.onInRange(fetched);
        if (fetched.highWatermark() < fetchOffset) {
            // Keep the fetched batches and wait: a new leader's high watermark can be lower than
            // what was already fetched, until its followers have fetched from it.
            obstacle = notCommitted();
            return;
        }
        if (gapEnd >= 0 && fetched.records().isReadable()) {
            retry(
                    "The source returns no records for offset %s, but has later ones"
                            .formatted(fetchOffset));
            return;
        }
        if (firstEnd < 0 || isUntouched()) {
            firstEnd = fetched.highWatermark();
        }
        if (!isAdmitted && isUntouched() && isFarBehind()) {
            isVerified = true;
            sourceEnd = firstEnd;
            obstacle = null;
            return;
        }
        RewrittenBatches batches = rewrite(fetched.records(), fetchOffset);
        if (batches == null) {
            batches = trailingGap(fetched);
        }
        if (!hasRecords() && unwritten.isEmpty()) {
            caughtUp.onFetchedForEmptyCopy(fetched.sentMs());
        } else if (batches != null && batches.hasGaps() && mayHaveMissedTombstones()) {
            halt(
                    "the source was compacted while the copy was more than delete.retention.ms (%s) behind, so tombstones may be missing"
                            .formatted(topic.tombstoneRetentionMs()));
            return;
        }
        if (batches != null) {
            unwritten.add(batches);
            fetchOffset = batches.end();
            gapEnd = -1;
            isLastSuspect = history.mayBeRecreated();
            verifyBeforeSuspect();
        }
        isVerified = true;
        sourceStart = fetched.logStart();
        sourceEnd = Math.max(fetched.highWatermark(), fetchOffset);
        caughtUp.onSourceEnd(sourceEnd, fetched.sentMs());
        if (end() == sourceEnd) {
            onProgress();
        }
    }

    /// Verifies the copy again before it writes batches that may come from a recreated topic, once
    /// all earlier batches are written. Unlike [#restart], it keeps the fetched batches, so that a
    /// copier whose fetches are always far apart still advances.
    private void verifyBeforeSuspect() {
        if (isLastSuspect && unwritten.size() == 1) {
            isLastSuspect = false;
            history.continueAt(CopyCall.READ_TAIL);
        }
    }

    /// Handles a fetch without new batches. If the source's log is confirmed to end with offsets
    /// that have no records, returns an empty batch that advances the copy past them, and otherwise
    /// null.
    private @Nullable RewrittenBatches trailingGap(Fetched fetched) {
        if (gapEnd >= 0) {
            return fetched.isFirst() && fetched.highWatermark() >= gapEnd
                    ? RewrittenBatches.gapUntil(gapEnd)
                    : null;
        }
        if (fetched.highWatermark() == fetchOffset) {
            return unwritten.isEmpty() && end() < fetchOffset
                    ? RewrittenBatches.gapUntil(fetchOffset)
                    : null;
        }
        // End the range of offsets without records at the high watermark of an earlier response.
        // Only that one certainly predates this fetch, so the offsets below it were committed when
        // they were read.
        long committed = Math.min(sourceEnd, fetched.highWatermark());
        if (isVerified && committed > fetchOffset && confirmsGap(fetched)) {
            gapEnd = committed;
        }
        return null;
    }

    /// Counts a fetch response that has no batch although its offset is below the high watermark.
    /// Returns true if that has happened often enough to prove that the offset has no record. On
    /// the source, the topic must also be compacted.
    boolean confirmsGap(Fetched fetched) {
        if (!fetched.isFirst()
                || fetched.records().isReadable()
                || ++emptyFetches < EMPTY_FETCHES_FOR_GAP) {
            return false;
        }
        emptyFetches = 0;
        CopyCall step = history.step();
        if (step == CopyCall.READ_TAIL) {
            // The empty response came from the target. A crash can leave an empty segment there
            // after copied offsets that have no records, whatever the cleanup policy.
            return true;
        }
        if (!topic.isCompacted()) {
            retry(
                    "The %s returns no records for offset %s, although the topic is not compacted"
                            .formatted(step.cluster(), offset(step)));
        }
        return topic.isCompacted();
    }

    /// Whether the source has withheld records that must exist, as it does if a remote read times
    /// out.
    boolean isSlowToRead() {
        return emptyFetches > 0 && !isCompacted();
    }

    private boolean mayHaveMissedTombstones() {
        long sinceMs = Math.max(caughtUp.beganMs(), caughtUpMs());
        return topic.isCompacted() && clock.wallMs() - sinceMs > topic.tombstoneRetentionMs();
    }

    @Nullable RewrittenBatches rewrite(ByteBuf records, long from) {
        return RewrittenBatches.rewrite(
                records, from, route(CopyCall.FETCH).epoch(), topic.mirror());
    }

    void onWritten() {
        RewrittenBatches written = unwritten.remove();
        caughtUp.onWritten();
        position = new CopyWrite(position.leaderEpoch(), written.end());
        probeAtMs = clock.monotonicMs() + PROBE_INTERVAL_MS;
        history.onCopied(written.sourceEpoch());
        verifyBeforeSuspect();
        onProgress();
    }

    /// Handles a write of which the target's leader has appended only the first batches. The copy
    /// restarts and continues at the new log end, as after a write by another copier.
    void onPartlyWritten() {
        backoff.onSuccess();
        retry(null);
    }

    private void onProgress() {
        caughtUp.onCopied(end());
        backoff.onSuccess();
        obstacle = null;
    }

    private boolean isTrimDue() {
        return isVerified && targetStart < sourceStart && sourceStart <= end();
    }

    void onTrimmed(long offset) {
        targetStart = offset;
        trimFailure = null;
        trimAtMs = clock.monotonicMs() + TRIM_INTERVAL_MS;
    }

    void onFailure(CopyCall call, String reason) {
        if (call == CopyCall.TRIM) {
            // Keep copying although DeleteRecords failed: records matter more than the log start.
            trimFailure = reason;
            trimAtMs = clock.monotonicMs() + TRIM_INTERVAL_MS;
        } else {
            retry(reason);
        }
    }

    /// Discards the fetched batches, and verifies the copy again after a backoff.
    ///
    /// @param reason the problem to report, or null if there is none, as when another copier is
    ///   making progress
    void retry(@Nullable String reason) {
        obstacle = reason;
        retryAtMs = clock.monotonicMs() + backoff.onFailure();
        restart();
    }

    void halt(String reason) {
        abandon("Partition %s: %s".formatted(id, reason));
    }

    /// Ends the copying of this partition permanently.
    void abandon(String reason) {
        haltReason = reason;
        restart();
    }

    private void restart() {
        attempt++;
        inFlight.clear();
        unwritten.clear();
        caughtUp.onDiscarded();
        isVerified = false;
        gapEnd = -1;
        emptyFetches = 0;
        isAdmitted = false;
        isLastSuspect = false;
        history.continueAt(CopyCall.READ_START);
    }

    /// Returns the offset that the request for `call` fetches from, or deletes records up to.
    long offset(CopyCall call) {
        return switch (call) {
            case READ_TAIL -> end() - 1;
            case COMPARE -> history.comparedOffset();
            case TRIM -> sourceStart;
            default -> gapEnd >= 0 ? gapEnd - 1 : fetchOffset;
        };
    }

    CopyProgress progress() {
        String reason =
                haltReason != null
                        ? haltReason
                        : obstacle != null ? obstacle : isTrimDue() ? trimFailure : null;
        long next = end() == 0 && isFarBehind() ? sourceStart : end();
        return new CopyProgress(next, sourceEnd, caughtUpMs(), isVerified && !isTrimDue(), reason);
    }

    long caughtUpMs() {
        return Math.max(caughtUp.ms(), topic.mirror().caughtUpMs());
    }

    int bufferedBytes() {
        int bytes = 0;
        for (RewrittenBatches batches : unwritten) {
            bytes += batches.bytes().capacity();
        }
        return bytes;
    }

    long end() {
        return position.endOffset();
    }

    long sourceStart() {
        return sourceStart;
    }

    boolean isCompacted() {
        return topic.isCompacted();
    }

    private boolean isUntouched() {
        return end() == 0 && unwritten.isEmpty();
    }

    private boolean hasRecords() {
        return targetStart < end();
    }

    boolean hasLeaders() {
        return source != null && target != null;
    }

    boolean needsMetadata() {
        return haltReason == null && obstacle != null;
    }

    LeaderRoute route(CopyCall call) {
        return requireNonNull(call.isForTarget() ? target : source);
    }

    TopicPartition id() {
        return id;
    }

    CopyWrite position() {
        return position;
    }

    ByteBuf nextWrite() {
        return unwritten.element().bytes();
    }

    HistoryCheck history() {
        return history;
    }

    /// Returns when a fetch last returned batches for this partition, or listed it first. Fetches
    /// list the partitions that have waited longest first.
    long servedNanos() {
        return servedNanos;
    }

    @Nullable String haltReason() {
        return haltReason;
    }
}
