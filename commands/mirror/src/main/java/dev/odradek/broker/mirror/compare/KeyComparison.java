package dev.odradek.broker.mirror.compare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.broker.mirror.compare.RecordDifferences.Cause;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Decides whether compaction explains the records that only one cluster has. Each cluster compacts
/// on its own, so such a record is no difference if one of these holds for its key:
///
/// - The latest committed record is the same in both clusters. The absent record was then
///   superseded or aborted.
/// - Neither cluster has a value: each has a tombstone as the latest committed record, or none.
/// - Either cluster has committed a record after the compared range.
/// - The source has no value, and the mirror has a tombstone whose marker is not copied yet.
///
/// The age of an absent tombstone is not tested, because producers choose timestamps, and
/// `delete.retention.ms` may have been lower.
final class KeyComparison {
    private final LogPair logs;
    private final ComparedRange range;
    private final boolean isSample;
    private final RecordDifferences differences;

    KeyComparison(
            LogPair logs, ComparedRange range, boolean isSample, RecordDifferences differences) {
        this.logs = logs;
        this.range = range;
        this.isSample = isSample;
        this.differences = differences;
    }

    /// Reports the keys that differ in two readings in a row. One is not enough, because a cleaner
    /// can remove a tombstone before it is read, but after the value that it deletes was read.
    ///
    /// @param keys sealed. Keys that it drops meanwhile are not compared
    CompletableFuture<?> run(KeyHashes keys) {
        if (keys.size() == 0) {
            return completedFuture(true);
        }
        return read(keys)
                .thenAccept(first -> keys.retain(key -> first.cause(key) != null))
                .thenCompose(_ ->
                        keys.size() == 0
                                ? completedFuture(null)
                                : read(keys).thenAccept(second -> second.report(keys.size())));
    }

    private CompletableFuture<Reading> read(KeyHashes keys) {
        return read(logs.openSource(range, Long.MAX_VALUE), keys)
                .thenCompose(source ->
                        read(logs.openTarget(range, Long.MAX_VALUE), keys)
                                .thenApply(target -> new Reading(source, target)));
    }

    private CompletableFuture<LatestRecords> read(FetchCursor cursor, KeyHashes keys) {
        return new LatestRecords(cursor, range.until(), logs.plan(), keys).read();
    }

    private final class Reading {
        private final LatestRecords source;
        private final LatestRecords target;

        /// The higher of both log start offsets. Retention has deleted the earlier records.
        private final long floor;

        Reading(LatestRecords source, LatestRecords target) {
            this.source = source;
            this.target = target;
            this.floor = Math.max(source.logStart(), target.logStart());
        }

        void report(int keyCount) {
            for (int key = 0; key < keyCount; key++) {
                if (cause(key) instanceof Cause cause) {
                    long later = Math.max(source.offset(key, floor), target.offset(key, floor));
                    differences.add(
                            cause, cause == Cause.DELETED_KEY ? target.offset(key, floor) : later);
                }
            }
        }

        /// Returns null if the key does not differ.
        @Nullable Cause cause(int key) {
            long inSource = source.offset(key, floor);
            long inTarget = target.offset(key, floor);
            boolean isLive = source.hasValue(key, floor);
            if (inSource == inTarget
                    || !(isLive || target.hasValue(key, floor))
                    || source.hasChangedAfterRange(key)
                    || target.hasChangedAfterRange(key)) {
                return null;
            }
            if (!source.hasReachedEnd() || !target.hasReachedEnd()) {
                return isSample ? null : Cause.OUTPACED;
            }
            if (!range.isCompacted()) {
                // The merge has already reported the records that the target lacks.
                return inTarget > inSource ? Cause.EXTRA : null;
            }
            if (!isLive) {
                boolean awaitsMarker =
                        range.state() == TargetState.FOLLOWING
                                && target.hasUncommittedTombstone(key);
                return awaitsMarker ? null : Cause.DELETED_KEY;
            }
            if (inTarget > inSource) {
                return Cause.EXTRA;
            }
            boolean mayBeDeletedSince =
                    range.state() == TargetState.WRITABLE
                            && inTarget < 0
                            && target.hasGapsAfterRange();
            return mayBeDeletedSince ? Cause.DELETED_AFTER_STOP : Cause.MISSING;
        }
    }
}
