package dev.odradek.log.compact;

import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One compaction run over one log. It proceeds in steps, so that the caller can pause between
/// them.
///
/// Not thread-safe: used only by the thread that runs the steps.
final class Cleaning implements AutoCloseable {
    private final CleaningPlan plan;
    private final CleanerLimits limits;
    private final CleaningStats stats = new CleaningStats();
    private final KeyHash hash;
    private final OffsetMap map;
    private final TransactionFilter transactions = new TransactionFilter();
    private @Nullable KeyScan keys;
    private @Nullable BatchFilter filter;
    private @Nullable GroupRewrite rewrite;
    private List<List<Segment>> groups = List.of();
    private int groupIndex;
    // Computed up front, because the first swap removes the segment that it is derived from.
    private final long legacyHorizonMs;
    private long cleanedUpTo;

    /// @param hash a hash keyed with a secret of this process
    Cleaning(CleaningPlan plan, CleanerLimits limits, KeyHash hash) throws IOException {
        this.plan = plan;
        this.limits = limits;
        this.hash = hash;
        this.legacyHorizonMs = plan.legacyHorizonMs();
        this.cleanedUpTo = plan.firstDirtyOffset();
        this.map =
                OffsetMap.within(
                        limits.dedupeBytesPerThread(), limits.loadFactor(), plan.keysMax());
        boolean begun = false;
        try {
            this.keys = new KeyScan(plan, map, hash, limits.chunkBytes(), stats);
            begun = true;
        } finally {
            if (!begun) {
                map.close();
            }
        }
    }

    CleaningPlan plan() {
        return plan;
    }

    CleaningStats stats() {
        return stats;
    }

    /// Returns the offset up to which the log is clean. Valid once all steps are done.
    long cleanedUpTo() {
        return cleanedUpTo;
    }

    /// Performs the next step.
    ///
    /// @return false if the compaction run is complete
    /// @throws CleaningAbortedException if the log has changed and the run must start over
    /// @throws UncleanableLogException or another unchecked exception if the log cannot be cleaned
    boolean step() throws IOException {
        if (!plan.log().isUnchangedSince(plan.snapshot())) {
            throw new CleaningAbortedException("the log was truncated or closed, or has failed");
        }
        try {
            return advance();
        } catch (IOException e) {
            if (isOutdated()) {
                // The files that were read are no longer part of the log.
                throw new CleaningAbortedException(e.toString());
            }
            throw e;
        }
    }

    private boolean isOutdated() {
        if (!plan.log().isUnchangedSince(plan.snapshot())) {
            return true;
        }
        for (int i = groupIndex; i < groups.size(); i++) {
            if (groups.get(i).stream().anyMatch(Segment::isRetired)) {
                return true;
            }
        }
        return groups.isEmpty() && plan.snapshot().segments().stream().anyMatch(Segment::isRetired);
    }

    private boolean advance() throws IOException {
        KeyScan scan = keys;
        if (scan != null) {
            if (!scan.step()) {
                endScan(scan);
            }
            return true;
        }
        if (rewrite != null) {
            if (!rewrite.step()) {
                swap(rewrite);
            }
            return true;
        }
        if (groupIndex == groups.size() || filter == null) {
            return false;
        }
        rewrite =
                new GroupRewrite(
                        plan,
                        groups.get(groupIndex),
                        filter,
                        transactions,
                        legacyHorizonMs,
                        limits,
                        stats);
        return true;
    }

    private void endScan(KeyScan scan) throws IOException {
        long latest = scan.latestOffset();
        scan.close();
        keys = null;
        // Compaction removes a record because of something later in the log: a record with the same
        // key, a marker, or a batch of the same producer. Flush the log first, so that a power
        // failure cannot lose that later data after the removal.
        Map<Long, LastBatch> lastBatches = plan.log().lastBatches();
        plan.log().makeDurable();
        cleanedUpTo = latest + 1;
        stats.bufferUtilization = map.utilization();
        filter = new BatchFilter(plan, latest, lastBatches, map, hash, transactions, stats);
        groups =
                SegmentGroups.of(
                        plan.snapshot().between(0, cleanedUpTo),
                        plan.rules(),
                        plan.firstUncleanableOffset());
    }

    private void swap(GroupRewrite done) throws IOException {
        List<Segment> cleaned = done.finish();
        // Hand the cleaned segments over to the log first, so that close() does not delete them. If
        // the swap fails partway, they may be the only copy of the records.
        done.handedOver(true);
        if (!plan.log().replace(plan.snapshot(), cleaned, done.group())) {
            done.handedOver(false);
            throw new CleaningAbortedException("the source segments are no longer part of the log");
        }
        done.close();
        rewrite = null;
        groupIndex++;
    }

    /// Discards any output that is not yet part of the log.
    @Override
    public void close() throws IOException {
        try (var _ = map;
                var _ = keys;
                var _ = filter;
                var _ = rewrite) {
            keys = null;
            filter = null;
            rewrite = null;
        }
    }
}
