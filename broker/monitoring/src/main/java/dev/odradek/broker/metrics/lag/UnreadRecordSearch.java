package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import org.jspecify.annotations.Nullable;

/// The search for the first unread record from one offset on, and its cached result. All groups at
/// that offset share it. It advances only past offsets that no consumer will ever receive, so it
/// can be interrupted and resumed.
@OwnedBy("the queue of ConsumerLags")
final class UnreadRecordSearch {
    static final int READ_BYTES_MIN = 1024;
    static final int READ_BYTES_MAX = 1024 * 1024;

    /// The bounds of the interval at which a record of a compacted topic is read again, because the
    /// cleaner may have removed it. The interval doubles while the record is still there.
    static final long RECHECK_MS_MIN = 10_000;

    static final long RECHECK_MS_MAX = 300_000;

    /// Keeps a long run of aborted records from using up the budget of all other searches.
    private static final int READS_PER_LOOKUP_MAX = 16;

    private static final long RETRY_MS_MIN = 1_000;
    private static final long RETRY_MS_MAX = 60_000;

    private PartitionRoute route;
    private ReadableRange range;

    /// No offset between the searched one and this one has an unread record.
    private long nextOffset;

    private ScanResult.@Nullable Found found;

    /// The range that was known when the read of [#found] was sent.
    private ReadableRange foundIn;

    private long firstFoundMs;
    private long lastFoundMs;
    private long wantedMs;
    private long retryAtMs = Long.MIN_VALUE;
    private int failures;
    private int readBytes = READ_BYTES_MIN;
    private int readsLeft;
    private boolean isRepeated;

    /// The queue in which this search waits for a read, if any.
    @Nullable ReadQueue queue;

    UnreadRecordSearch(PartitionRoute route, ReadableRange range, long offset, long nowMs) {
        this.route = route;
        this.range = range;
        this.foundIn = range;
        this.nextOffset = offset;
        this.wantedMs = nowMs;
        this.readsLeft = READS_PER_LOOKUP_MAX;
    }

    /// Notes that a lookup wants the result, and discards a result that the partition's current
    /// range has outdated. The caller first removes the search from its queue.
    void onWanted(PartitionRoute latestRoute, ReadableRange latestRange, long nowMs) {
        route = latestRoute;
        range = latestRange;
        isRepeated |= nowMs != wantedMs;
        wantedMs = nowMs;
        readsLeft = READS_PER_LOOKUP_MAX;
        if (nextOffset < range.start()) {
            nextOffset = range.start();
            found = null;
        } else if (found != null && isOutdated(found, range, nowMs)) {
            found = null;
        }
    }

    private boolean isOutdated(ScanResult.Found record, ReadableRange current, long nowMs) {
        // A recheck may be late without causing a gap in the metric, but not indefinitely.
        if (route.isCompacted() && nowMs - lastFoundMs > 2 * RECHECK_MS_MAX) {
            return true;
        }
        // The transaction at the last stable offset cannot end without moving that offset. A later
        // one can end with any append.
        return record.isUndecided()
                && (current.lastStable() > foundIn.lastStable()
                        || (record.offset() > current.lastStable()
                                && current.end() > foundIn.end()));
    }

    boolean needsRead(long nowMs) {
        if (nextOffset >= range.end() || readsLeft == 0 || nowMs < retryAtMs) {
            return false;
        }
        long recheckMs = Math.clamp(lastFoundMs - firstFoundMs, RECHECK_MS_MIN, RECHECK_MS_MAX);
        return found == null || (route.isCompacted() && nowMs - lastFoundMs >= recheckMs);
    }

    /// Applies the result of a read from [#nextOffset()].
    ///
    /// @param sentIn the [#range()] when the read was sent
    /// @param mustProgress whether the source had to return a batch regardless of its size
    void onResult(ScanResult result, ReadableRange sentIn, boolean mustProgress, long nowMs) {
        readsLeft--;
        switch (result) {
            case ScanResult.Found record -> {
                if (found == null || found.offset() != record.offset()) {
                    firstFoundMs = nowMs;
                }
                lastFoundMs = nowMs;
                nextOffset = record.offset();
                foundIn = sentIn;
                found = isOutdated(record, range, nowMs) ? null : record;
                failures = 0;
                readBytes = READ_BYTES_MIN;
            }
            case ScanResult.Skipped(long next) -> {
                nextOffset = next;
                found = null;
                failures = 0;
                readMore();
            }
            case ScanResult.NotReached _ when !mustProgress -> readMore();
            case ScanResult.NotReached _, ScanResult.Failed _ ->
                    retryAtMs =
                            nowMs
                                    + ExponentialBackoff.delayMs(
                                            RETRY_MS_MIN, failures++, RETRY_MS_MAX);
        }
    }

    private void readMore() {
        readBytes = Math.min(4 * readBytes, READ_BYTES_MAX);
    }

    /// Returns the age of the first unread record before `endOffset`, 0 if there is none, or null
    /// if it is unknown.
    @Nullable Long ageMs(long endOffset, long wallMs) {
        if (nextOffset >= endOffset) {
            return 0L;
        }
        return found == null || found.timestampMs() < 0
                ? null
                : (Long) Math.max(0, wallMs - found.timestampMs());
    }

    PartitionRoute route() {
        return route;
    }

    ReadableRange range() {
        return range;
    }

    ReadSource source() {
        return ReadSource.of(route, range, nextOffset);
    }

    long nextOffset() {
        return nextOffset;
    }

    long remainingOffsets() {
        return range.end() - nextOffset;
    }

    int readBytes() {
        return readBytes;
    }

    /// The monotonic time at which a lookup last wanted the result.
    long wantedMs() {
        return wantedMs;
    }

    /// Whether an earlier lookup wanted this offset too, which suggests that a group is stuck.
    boolean isRepeated() {
        return isRepeated;
    }
}
