package dev.odradek.broker.tier.read;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.remote.CountedSegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The aborted transactions that have records in a remote segment, as far as their markers are in
/// remote segments too.
///
/// @param transactions in marker order
/// @param searchedUntil the offset from which further markers must be searched in the local log, or
///   [#COMPLETE]
record SegmentAborts(List<AbortedTransaction> transactions, long searchedUntil) {
    static final long COMPLETE = Long.MAX_VALUE;

    /// Searches the segment's transaction index and the later ones, until all transactions of the
    /// segment are known to have ended. Blocks on the store.
    ///
    /// A commit leaves no index entry, so the indexes alone would often have to be searched to the
    /// end of the log. Producer snapshots at doubling distances end the search within twice the
    /// length of the longest transaction.
    ///
    /// @return null if the search has reached a gap that must be checked first
    static @Nullable SegmentAborts search(
            RemoteLog log, CountedSegment first, RemoteIndexes indexes) throws StoreException {
        long until = first.lastOffset() + 1;
        var found = new ArrayList<AbortedTransaction>();
        long next = first.startOffset();
        CountedSegment segment = first;
        for (int count = 1; segment != null; count++) {
            for (AbortedTransaction each : indexes.abortedIn(segment.segment())) {
                // Segments may overlap, and the end of one may not belong to the log.
                if (each.lastOffset() < next || each.lastOffset() > segment.lastOffset()) {
                    continue;
                }
                if (each.firstOffset() < until) {
                    found.add(each);
                }
                if (each.lastStableOffset() >= until) {
                    return new SegmentAborts(found, COMPLETE);
                }
            }
            if (Integer.bitCount(count) == 1
                    && segment.isComplete()
                    && indexes.decidedBelow(segment.segment()) >= until) {
                return new SegmentAborts(found, COMPLETE);
            }
            next = segment.lastOffset() + 1;
            segment = log.containing(next);
        }
        if (log.needsGapCheck(next)) {
            return null;
        }
        if (next < log.localStartOffset()) {
            throw new StoreException(
                    Kind.NOT_FOUND,
                    "No remote segment of %s has offset %d, which may end a transaction of %s"
                            .formatted(log.partition(), next, first.segment()));
        }
        return new SegmentAborts(found, next);
    }

    /// Collects the transactions that overlap the offsets `[from, until)`.
    ///
    /// @return true if the result is complete, so that the local log need not be searched
    boolean collect(long from, long until, List<AbortedTransaction> into) {
        for (int i = countBelow(from); i < transactions.size(); i++) {
            AbortedTransaction each = transactions.get(i);
            if (each.firstOffset() < until) {
                into.add(each);
            }
            if (each.lastStableOffset() >= until) {
                return true;
            }
        }
        return searchedUntil == COMPLETE;
    }

    /// Returns the number of transactions whose marker is below `offset`.
    private int countBelow(long offset) {
        int found =
                Collections.binarySearch(
                        transactions,
                        new AbortedTransaction(0, 0, offset, 0),
                        Comparator.comparingLong(AbortedTransaction::lastOffset));
        return found >= 0 ? found : -found - 1;
    }
}
