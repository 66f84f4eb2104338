package dev.odradek.broker.mirror.copy;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.ClusterView;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state machine of one partition. It verifies the copy against the source, and then fetches
/// and writes at the same time.
///
/// There is one way to recover. After any error, leader change or write by another copier, it
/// discards what it has fetched and verifies the copy again.
@OwnedBy("the command's event loop")
final class PartitionCopy {
    /// A deposed leader also looks too short, until the metadata names its successor.
    static final long SHORT_SOURCE_GRACE_MS = 30_000;

    private static final long PROBE_INTERVAL_MS = 10_000;
    private static final long TRIM_INTERVAL_MS = 1_000;
    private static final int EMPTY_FETCHES_FOR_GAP = 3;
    private static final long NEVER = Long.MAX_VALUE;

    private final TopicPartition id;
    private final Clock clock;
    private final Set<Call> inFlight = EnumSet.noneOf(Call.class);
    private final ExponentialBackoff backoff = new ExponentialBackoff(100, 3_000);
    private final CatchUpTime caughtUp = new CatchUpTime();
    private CopiedTopic topic;
    private Call step = Call.READ_START;
    private int attempt;
    private long retryAtMs = Long.MIN_VALUE;
    private @Nullable String obstacle;
    private @Nullable String haltReason;

    // The source.
    private @Nullable Route source;
    private long sourceStart;
    private long sourceEnd = -1;
    private long fetchOffset;
    private long servedNanos = Long.MIN_VALUE;
    private int emptyFetches;
    private long shortSinceMs = NEVER;
    private boolean isVerified;

    /// The end of a suspected gap, whose last offset is fetched next, or -1.
    private long gapEnd = -1;

    // The source's last leader epoch that is known to be in the copy, and how far it is copied.
    private int copiedEpoch = -1;
    private long copiedEpochEnd;

    // The target.
    private @Nullable Route target;
    private Uuid targetId = Uuid.ZERO;
    private CopyWrite position = new CopyWrite(-1, -1);
    private long targetStart;
    private BatchFingerprint tail = BatchFingerprint.NONE;
    private final ArrayDeque<CopiedBatches> unwritten = new ArrayDeque<>(2);
    private long probeAtMs;
    private long trimAtMs = Long.MIN_VALUE;
    private @Nullable String trimFailure;

    /// Earlier tombstones do not matter, because the copy had nothing for them to delete.
    private long beganMs;

    PartitionCopy(TopicPartition id, CopiedTopic topic, Clock clock) {
        this.id = id;
        this.topic = topic;
        this.clock = clock;
        this.beganMs = topic.mirror().createdMs();
    }

    /// Returns false if `next` is another mirror with the same name.
    boolean update(CopiedTopic next) {
        if (next.mirror().producerShift() != topic.mirror().producerShift()) {
            return false;
        }
        topic = next;
        return true;
    }

    void follow(ClusterView sourceView, ClusterView targetView) {
        TopicMirror mirror = topic.mirror();
        Route from =
                sourceView.clusterId().equals(mirror.sourceClusterId())
                        ? Route.find(sourceView, id, mirror.sourceTopicId())
                        : null;
        Route to = Route.find(targetView, id, targetId);
        if (!Objects.equals(from, source)) {
            source = from;
            shortSinceMs = NEVER;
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

    boolean needs(Call call, long nowMs) {
        if (haltReason != null
                || source == null
                || target == null
                || nowMs < retryAtMs
                || inFlight.contains(call)) {
            return false;
        }
        if (step != Call.FETCH) {
            return call == step;
        }
        boolean isBehind = fetchOffset < sourceEnd;
        return switch (call) {
            case FETCH -> isBehind && unwritten.size() < 2 && !inFlight.contains(Call.POLL);
            case POLL -> !isBehind && unwritten.size() < 2 && !inFlight.contains(Call.FETCH);
            case WRITE -> !unwritten.isEmpty() && !inFlight.contains(Call.PROBE);
            case PROBE -> unwritten.isEmpty() && nowMs >= probeAtMs;
            case TRIM -> isTrimDue() && nowMs >= trimAtMs;
            default -> false;
        };
    }

    /// Returns the token for [#complete].
    int begin(Call call) {
        inFlight.add(call);
        return attempt;
    }

    /// Returns false if the call's result must be ignored, because it precedes a restart.
    boolean complete(Call call, int token) {
        return token == attempt && inFlight.remove(call);
    }

    void onSourceStart(long offset) {
        if (offset != sourceStart) {
            shortSinceMs = NEVER;
        }
        sourceStart = offset;
        step = Call.PROBE;
    }

    void onProbed(CopyWrite committed) {
        probeAtMs = clock.monotonicMs() + PROBE_INTERVAL_MS;
        if (step != Call.PROBE) {
            if (!committed.equals(position)) {
                restart();
            }
            return;
        }
        position = committed;
        caughtUp.onCopied(end());
        step = Call.READ_TAIL;
        if (end() == 0) {
            onTail(0, BatchFingerprint.NONE);
        }
    }

    void onFetched(Call call, Fetched fetched) {
        if (fetched.isFirst() || fetched.records().isReadable()) {
            servedNanos = clock.nanoTime();
        }
        if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            onOutOfRange(call);
            return;
        }
        try {
            switch (call) {
                case READ_TAIL -> readTail(fetched);
                case COMPARE -> compare(fetched);
                case CHECK_END -> {
                    shortSinceMs = NEVER;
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

    private void onOutOfRange(Call call) {
        if (call == Call.READ_TAIL) {
            onTail(end(), BatchFingerprint.NONE);
            return;
        }
        // If the offset has expired instead, the next attempt finds a new log start.
        shortSinceMs = Math.min(shortSinceMs, clock.monotonicMs());
        if (clock.monotonicMs() - shortSinceMs >= SHORT_SOURCE_GRACE_MS) {
            halt("the source is shorter than the copy, which ends at offset " + end());
        } else {
            retry("The source does not have offset " + offset(call));
        }
    }

    private void readTail(Fetched fetched) {
        if (new BatchScanner().over(fetched.records()).next()) {
            onTail(fetched.logStart(), BatchFingerprint.of(fetched.records(), end()));
        } else if (fetched.highWatermark() >= end() && confirmsGap(fetched)) {
            onTail(fetched.logStart(), BatchFingerprint.NONE);
        }
    }

    private void onTail(long logStart, BatchFingerprint last) {
        targetStart = logStart;
        tail = last;
        emptyFetches = 0;
        fetchOffset = Math.max(end(), sourceStart);
        if (sourceStart <= end()) {
            step =
                    copiedEpoch >= 0 && copiedEpochEnd <= end()
                            ? Call.CHECK_EPOCH
                            : stepAfterEpoch();
        } else if (hasBegun()) {
            halt(
                    "offsets %s to %s were deleted on the source before they were copied"
                            .formatted(end(), sourceStart - 1));
        } else {

            step = Call.FETCH;
        }
    }

    /// @param epochEnd where [#copiedEpoch] ends on the source, or -1 if the source cannot tell
    void onEpochEnd(long epochEnd) {
        if (epochEnd >= 0 && epochEnd < copiedEpochEnd) {
            halt(
                    "the source was truncated to offset %s, but the copy ends at offset %s"
                            .formatted(epochEnd, end()));
        } else {
            step = stepAfterEpoch();
        }
    }

    private Call stepAfterEpoch() {
        return sourceStart < end() ? Call.COMPARE : Call.FETCH;
    }

    private void compare(Fetched fetched) {
        var scanner = new BatchScanner().over(fetched.records());
        if (scanner.next()) {
            CopiedBatches first = requireNonNull(rewrite(scanner.batch().slice(), 0));
            var original = BatchFingerprint.of(first.bytes(), end());
            if (tail.contradicts(original)) {
                halt("the source's records before offset %s differ from the copy".formatted(end()));
                return;
            }
            if (!original.equals(BatchFingerprint.NONE)) {
                noteCopied(first.sourceEpoch());
            }
        } else if (fetched.highWatermark() < end()) {
            step = Call.CHECK_END;
            return;
        } else if (!confirmsGap(fetched)) {
            return;
        }
        tail = BatchFingerprint.NONE;
        emptyFetches = 0;
        sourceEnd = fetched.highWatermark();
        step = Call.FETCH;
    }

    private void accept(Fetched fetched) {
        shortSinceMs = NEVER;
        if (fetched.highWatermark() < fetchOffset) {
            // A new leader learns the high watermark only when its followers have fetched.
            obstacle = notCommitted();
            return;
        }
        if (gapEnd >= 0 && fetched.records().isReadable()) {
            retry(
                    "The source returns no records for offset %s, but has later ones"
                            .formatted(fetchOffset));
            return;
        }
        CopiedBatches batches = rewrite(fetched.records(), fetchOffset);
        if (batches == null) {
            batches = trailingGap(fetched);
        }
        if (!hasRecords() && unwritten.isEmpty()) {
            beganMs = fetched.sentMs();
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
            emptyFetches = 0;
        }
        isVerified = true;
        sourceStart = fetched.logStart();
        sourceEnd = Math.max(fetched.highWatermark(), fetchOffset);
        caughtUp.onSourceEnd(sourceEnd, fetched.sentMs());
        if (end() == sourceEnd) {
            onProgress();
        }
    }

    /// Returns an empty batch if the source ends with offsets that have no records.
    private @Nullable CopiedBatches trailingGap(Fetched fetched) {
        if (gapEnd >= 0) {
            return fetched.isFirst() && fetched.highWatermark() >= gapEnd
                    ? CopiedBatches.gapUntil(gapEnd)
                    : null;
        }
        if (fetched.highWatermark() == fetchOffset) {
            return unwritten.isEmpty() && end() < fetchOffset
                    ? CopiedBatches.gapUntil(fetchOffset)
                    : null;
        }
        // Only the high watermark of an earlier response is sure to be older than this read.
        long committed = Math.min(sourceEnd, fetched.highWatermark());
        if (isVerified && committed > fetchOffset && confirmsGap(fetched)) {
            gapEnd = committed;
        }
        return null;
    }

    /// Counts a response without a batch below the high watermark, and returns whether compaction
    /// explains it.
    private boolean confirmsGap(Fetched fetched) {
        if (!fetched.isFirst()
                || fetched.records().isReadable()
                || ++emptyFetches < EMPTY_FETCHES_FOR_GAP) {
            return false;
        }
        if (step == Call.READ_TAIL) {
            // A crash can leave an empty segment after a copied gap, whatever the cleanup policy.
            return true;
        }
        if (!topic.isCompacted()) {
            retry(
                    "The %s returns no records for offset %s, although the topic is not compacted"
                            .formatted(step.cluster(), offset(step)));
        }
        return topic.isCompacted();
    }

    private boolean mayHaveMissedTombstones() {
        return topic.isCompacted()
                && clock.wallMs() - Math.max(beganMs, caughtUpMs()) > topic.tombstoneRetentionMs();
    }

    private @Nullable CopiedBatches rewrite(ByteBuf records, long from) {
        return CopiedBatches.rewrite(records, from, route(Call.FETCH).epoch(), topic.mirror());
    }

    void onWritten() {
        CopiedBatches written = unwritten.remove();
        position = new CopyWrite(position.leaderEpoch(), written.end());
        probeAtMs = clock.monotonicMs() + PROBE_INTERVAL_MS;
        noteCopied(written.sourceEpoch());
        onProgress();
    }

    private void noteCopied(int sourceEpoch) {
        if (sourceEpoch >= 0) {
            copiedEpoch = sourceEpoch;
            copiedEpochEnd = end();
        }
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

    void onFailure(Call call, String reason) {
        if (call == Call.TRIM) {
            // Records matter more than the log start, so copying continues.
            trimFailure = reason;
            trimAtMs = clock.monotonicMs() + TRIM_INTERVAL_MS;
        } else {
            retry(reason);
        }
    }

    /// @param reason null if another copier is making progress
    void retry(@Nullable String reason) {
        obstacle = reason;
        retryAtMs = clock.monotonicMs() + backoff.onFailure();
        restart();
    }

    private void halt(String reason) {
        abandon("Partition %s: %s".formatted(id, reason));
    }

    /// Stops copying for good.
    void abandon(String reason) {
        haltReason = reason;
        restart();
    }

    private void restart() {
        attempt++;
        inFlight.clear();
        unwritten.clear();
        isVerified = false;
        gapEnd = -1;
        emptyFetches = 0;
        step = Call.READ_START;
    }

    /// The offset that a request names.
    long offset(Call call) {
        return switch (call) {
            case READ_TAIL, COMPARE -> end() - 1;
            case TRIM -> sourceStart;
            default -> gapEnd >= 0 ? gapEnd - 1 : fetchOffset;
        };
    }

    CopyProgress progress() {
        String reason =
                haltReason != null
                        ? haltReason
                        : obstacle != null ? obstacle : isTrimDue() ? trimFailure : null;
        return new CopyProgress(end(), sourceEnd, caughtUpMs(), isVerified && !isTrimDue(), reason);
    }

    long caughtUpMs() {
        return Math.max(caughtUp.ms(), topic.mirror().caughtUpMs());
    }

    int bufferedBytes() {
        int bytes = 0;
        for (CopiedBatches batches : unwritten) {
            bytes += batches.bytes().capacity();
        }
        return bytes;
    }

    private long end() {
        return position.endOffset();
    }

    private boolean hasBegun() {
        return end() > 0;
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

    Route route(Call call) {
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

    int copiedEpoch() {
        return copiedEpoch;
    }

    /// When the partition last had its turn in a fetch.
    long servedNanos() {
        return servedNanos;
    }

    @Nullable String haltReason() {
        return haltReason;
    }
}
