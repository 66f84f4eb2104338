package dev.odradek.log;

import dev.odradek.log.retain.Retention;
import dev.odradek.log.retain.Retention.Candidate;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies retention to the local segments of a tiered log, on leaders and followers alike.
///
/// | setting | deletes | log start offset |
/// | --- | --- | --- |
/// | `local.retention.*` | only copied segments | stays |
/// | `retention.*` | any segment, so that a store outage cannot fill the disk | advances |
///
/// Callers hold the segments lock. Source: KIP-405, KIP-950, Kafka 4.4.0 UnifiedLog.
final class TieredRetention {
    private static final Logger log = LoggerFactory.getLogger(TieredRetention.class);

    private final LogState state;
    private final LogFlush flush;
    private final LogAppender appender;
    private final LogTrimmer trimmer;
    private final LogStartCheckpoint startCheckpoint;
    private final long nowMs;

    /// @param nowMs the wall-clock time of [LogTrimmer#confirmExpiry]
    TieredRetention(
            LogState state,
            LogFlush flush,
            LogAppender appender,
            LogTrimmer trimmer,
            LogStartCheckpoint startCheckpoint,
            long nowMs) {
        this.state = state;
        this.flush = flush;
        this.appender = appender;
        this.trimmer = trimmer;
        this.startCheckpoint = startCheckpoint;
        this.nowMs = nowMs;
    }

    /// @return the number of deleted segments
    int apply() throws IOException {
        int deleted = deleteOverdue();
        // The roll comes last, because it needs disk space that the deletions may have to free.
        return rollIfOverdue() ? deleted + deleteOverdue() : deleted;
    }

    private int deleteOverdue() throws IOException {
        expire();
        return deleteBeforeStart() + deleteCopied();
    }

    /// Advances the log start offset past the closed segments that breach `retention.*`.
    void expire() throws IOException {
        List<Candidate> segments = candidates();
        int count = Math.min(expiredCount(segments), segments.size() - 1);
        if (count > 0) {
            trimmer.advanceStart(segments.get(count - 1).nextBaseOffset());
        }
    }

    private int expiredCount(List<Candidate> segments) {
        RetentionConfig config = state.config.retention();
        if (!config.enabled()) {
            return 0;
        }
        // Old timestamps in a local segment do not imply that the remote segments before it have
        // expired. Their own expiry must first bring the log start offset to the local segments.
        long limitMs = state.hasRemoteRecords() ? -1 : config.retentionMs();
        return overdueCount(segments, config.retentionBytes(), limitMs);
    }

    private int locallyOverdueCount() throws IOException {
        TieringConfig config = state.config.tiering();
        return config.copies()
                ? overdueCount(
                        localCandidates(), config.localRetentionBytes(), config.localRetentionMs())
                : 0;
    }

    /// Ages a segment with a timestamp in the future by its last write. It would otherwise keep all
    /// later segments on disk (KAFKA-20609). Its remote copy still expires by the timestamp.
    private List<Candidate> localCandidates() throws IOException {
        var aged = new ArrayList<>(candidates());
        for (int i = 0; i < aged.size(); i++) {
            Candidate each = aged.get(i);
            if (each.largestTimestampMs() > nowMs) {
                aged.set(
                        i,
                        new Candidate(
                                each.nextBaseOffset(),
                                each.sizeBytes(),
                                state.segments.get(i).lastModifiedMs(),
                                each.last()));
            }
        }
        return aged;
    }

    /// Returns how many of the oldest segments breach either limit.
    private int overdueCount(List<Candidate> segments, long limitBytes, long limitMs) {
        var retention = new Retention(state.startOffset, state.highWatermark);
        long bytes = segments.stream().mapToLong(Candidate::sizeBytes).sum();
        int count =
                Math.max(
                        retention.beforeStart(segments).count(),
                        retention.bySize(segments, limitBytes, bytes).count());
        List<Candidate> rest = segments.subList(count, segments.size());
        return count + retention.byTime(rest, limitMs, nowMs).count();
    }

    private int deleteBeforeStart() throws IOException {
        long start = state.startOffset;
        if (state.segments.floor(start) <= 0) {
            return 0;
        }
        // After a crash, an older log start offset would claim that these records are remote.
        startCheckpoint.writeIfPossible();
        return trimmer.deleteOldest(new Retention(start, state.highWatermark)::beforeStart);
    }

    private int deleteCopied() throws IOException {
        int copied = state.segments.floor(state.lastTieredOffset() + 1);
        int count =
                copied <= 0 ? 0 : Math.min(copied, Math.max(locallyOverdueCount(), lostCount()));
        if (count == 0) {
            return 0;
        }
        log.info(
                "Deleting local segments of {} due to local retention breach: {} segments below"
                        + " offset {}",
                state.topicPartition,
                count,
                state.segments.get(count).baseOffset());
        startCheckpoint.writeIfPossible();
        state.inventory.beforeRemoval(state.segments.withoutFirst(count).all());
        for (int i = 0; i < count; i++) {
            if (!deleteFirst()) {
                return i;
            }
        }
        return count;
    }

    /// Returns how many of the oldest segments are only the one-byte placeholders of lost files.
    /// They need no repair if remote storage has their records.
    private int lostCount() {
        return (int)
                state.segments.all().stream()
                        .takeWhile(each -> Segment.isPlaceholder(each.sizeBytes()))
                        .count();
    }

    /// Deletes one segment, durably before the next. If a crash left a gap between local segments,
    /// readers would skip records that are in remote storage.
    ///
    /// @return false if the segment must stay for now
    private boolean deleteFirst() throws IOException {
        Segment first = state.segments.first();
        long nextOffset = state.segments.get(1).baseOffset();
        // Recovery can no longer rebuild the leader epochs and producer state from these records.
        flush.flushUpTo(nextOffset);
        if (!new BoundarySnapshots(state).makeDurable(nextOffset)) {
            log.warn(
                    "Keeping {}, because its disk has no space for the producer snapshot that must replace it. Free some space; the next retention check tries again",
                    first.logFile());
            return false;
        }
        var removed = new RemovedSegments(state);
        state.lock.lock();
        try {
            removed.markRecordsDeleted(first);
            state.dropFirstSegment();
        } finally {
            state.lock.unlock();
        }
        removed.removeAfterRecords(first);
        return true;
    }

    /// Rolls the active segment if it is the only one and breaches a limit, so that it can be
    /// copied or deleted.
    private boolean rollIfOverdue() throws IOException {
        state.lock.lock();
        try {
            if (state.segments.size() > 1) {
                return false;
            }
            List<Candidate> active = trimmer.candidates();
            if (expiredCount(active) == 0 && locallyOverdueCount() == 0) {
                return false;
            }
            appender.rollTo(state.end.offset());
            return true;
        } finally {
            state.lock.unlock();
        }
    }

    private List<Candidate> candidates() throws IOException {
        state.lock.lock();
        try {
            return trimmer.candidates();
        } finally {
            state.lock.unlock();
        }
    }
}
