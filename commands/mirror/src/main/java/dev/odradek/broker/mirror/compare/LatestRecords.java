package dev.odradek.broker.mirror.compare;

import dev.odradek.broker.mirror.compare.FetchCursor.State;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Finds the latest committed record of some keys in one cluster, as a `read_committed` consumer
/// would. It reads from the start of a range to the current end of the log, because compaction can
/// replace a record of the range with any later one.
final class LatestRecords {
    /// How often the end of the log may move while it is being read.
    private static final int EXTENSIONS_MAX = 8;

    /// Divides the capacity of the keys to limit the entries of [#uncommitted], which are larger.
    private static final int UNCOMMITTED_DIVISOR = 8;

    // An entry is one of these, or else twice the offset, plus 1 for a tombstone. A higher entry
    // therefore supersedes a lower one.
    private static final long NONE = -2;
    private static final long AFTER_RANGE = Long.MAX_VALUE;

    private final FetchCursor cursor;
    private final long until;
    private final ReadPlan plan;
    private final KeyHashes keys;
    private final long[] entries;

    /// The entries of open transactions, by producer ID and key index.
    private final Map<Long, Map<Integer, Long>> uncommitted = new HashMap<>();

    private int uncommittedCount;
    private long goal;
    private int extensions;
    private long spentInRangeBytes;
    private long recordsAfterRange;

    /// @param cursor at the start of the range, without an end
    /// @param keys sealed. This class truncates them if open transactions take too much memory
    LatestRecords(FetchCursor cursor, long until, ReadPlan plan, KeyHashes keys) {
        this.cursor = cursor;
        this.until = until;
        this.plan = plan;
        this.keys = keys;
        this.goal = until;
        this.entries = new long[keys.size()];
        Arrays.fill(entries, NONE);
    }

    CompletableFuture<LatestRecords> read() {
        return AsyncLoop.runWhile(this::readFetched, () -> cursor.fetch(plan.fetchBytes()))
                .whenComplete((_, _) -> cursor.close())
                .thenApply(_ -> this);
    }

    /// Reads the fetched batches, and returns whether to fetch more.
    private boolean readFetched() {
        while (cursor.state() == State.AT_BATCH || cursor.state() == State.AT_RECORD) {
            if (cursor.state() == State.AT_RECORD) {
                onRecord();
            }
            cursor.advance();
        }
        if (cursor.offset() < until) {
            spentInRangeBytes = cursor.spentBytes();
            return true;
        }
        if (cursor.offset() >= goal) {
            goal = cursor.highWatermark();
            extensions++;
        }
        return !hasReachedEnd()
                && extensions <= EXTENSIONS_MAX
                && plan.allowsFetchAfter(cursor.spentBytes() - spentInRangeBytes);
    }

    private void onRecord() {
        boolean isAfterRange = cursor.offset() >= until;
        recordsAfterRange += isAfterRange ? 1 : 0;
        if (cursor.marker() instanceof EndTxnMarker marker) {
            endTransaction(marker.committed(), isAfterRange);
            return;
        }
        int key = keys.indexOf(cursor.record());
        if (key < 0) {
            return;
        }
        long entry =
                isAfterRange
                        ? AFTER_RANGE
                        : 2 * cursor.offset() + (cursor.record().hasValue() ? 0 : 1);
        if (cursor.producer() < 0) {
            entries[key] = Math.max(entries[key], entry);
        } else {
            addUncommitted(key, entry);
        }
    }

    private void addUncommitted(int key, long entry) {
        var written = uncommitted.computeIfAbsent(cursor.producer(), _ -> new HashMap<>());
        if (written.put(key, entry) == null
                && ++uncommittedCount > keys.sizeMax() / UNCOMMITTED_DIVISOR
                && keys.size() > 1) {
            keys.truncate(keys.size() / 2);
            uncommitted.values().forEach(each -> each.keySet().removeIf(i -> i >= keys.size()));
            uncommittedCount = uncommitted.values().stream().mapToInt(Map::size).sum();
        }
    }

    private void endTransaction(boolean isCommit, boolean isAfterRange) {
        Map<Integer, Long> written = uncommitted.remove(cursor.producer());
        if (written == null) {
            return;
        }
        uncommittedCount -= written.size();
        if (isCommit) {
            written.forEach((key, entry) ->
                    entries[key] = isAfterRange ? AFTER_RANGE : Math.max(entries[key], entry));
        }
    }

    /// Whether the whole log was read. Otherwise any key may have a later record.
    boolean hasReachedEnd() {
        return cursor.offset() >= cursor.highWatermark();
    }

    /// Whether compaction has removed records after the range.
    boolean hasGapsAfterRange() {
        return recordsAfterRange < cursor.offset() - until;
    }

    long logStart() {
        return cursor.logStart();
    }

    /// Whether a record of the key was committed after the range.
    boolean hasChangedAfterRange(int key) {
        return entries[key] == AFTER_RANGE;
    }

    /// Whether an open transaction has a tombstone for the key, or a record after the range, which
    /// may be one.
    boolean hasUncommittedTombstone(int key) {
        return uncommitted.values().stream()
                .map(written -> written.get(key))
                .anyMatch(entry -> entry != null && entry % 2 == 1);
    }

    /// Returns the offset of the key's latest record, or -1 if it has none from `floor` on.
    long offset(int key, long floor) {
        return entries[key] / 2 < floor ? -1 : entries[key] / 2;
    }

    /// Whether the key has a latest record from `floor` on that is not a tombstone.
    boolean hasValue(int key, long floor) {
        return offset(key, floor) >= 0 && entries[key] % 2 == 0;
    }
}
