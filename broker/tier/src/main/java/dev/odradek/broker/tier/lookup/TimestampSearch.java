package dev.odradek.broker.tier.lookup;

import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.OffsetQuery.Found;
import dev.odradek.broker.tier.lookup.RemoteBatches.Source;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.TierCoverage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One search by timestamp in the remote part of a log.
///
/// The largest timestamp in a segment's metadata is only an upper bound, because its record may be
/// below the log start offset or may have been truncated. A search continues in other segments if
/// it does not find that record.
///
/// Immutable. The methods that take a [Source] block on the store, and throw an
/// [dev.odradek.wire.record.OversizedRecordException] for a record that exceeds
/// `max.decompressed.message.bytes`.
final class TimestampSearch {
    private static final long DECOMPRESSED_BYTES_MAX = Integer.MAX_VALUE;

    private final PartitionLog log;
    private final RemoteSegments segments;
    private final LeaderEpochs epochs;
    private final long startOffset;
    private final long localStartOffset;
    private final long timestampMsMin;

    /// @param localStartOffset read before `segments`, which then cover all offsets below it
    /// @param timestampMsMin records with a smaller timestamp are ignored
    TimestampSearch(
            PartitionLog log, long localStartOffset, RemoteSegments segments, long timestampMsMin) {
        this.log = log;
        this.segments = segments;
        this.epochs = log.epochs();
        this.startOffset = log.logStartOffset();
        this.localStartOffset = localStartOffset;
        this.timestampMsMin = timestampMsMin;
    }

    /// Returns the first segment that may contain a match, or null if there is none.
    @Nullable CountedSegment firstCandidate() {
        return candidateFrom(startOffset);
    }

    /// Whether a match before `offset` may be among records that cannot be read.
    boolean hasGapBefore(long offset) {
        return new TierCoverage(segments, epochs, startOffset, localStartOffset, log.logEndOffset())
                        .firstGap(startOffset, offset)
                != null;
    }

    private @Nullable CountedSegment candidateFrom(long offset) {
        if (offset >= localStartOffset) {
            return null;
        }
        for (CountedSegment each : segments.from(offset, epochs)) {
            if (each.startOffset() < localStartOffset && maxTimestampMs(each) >= timestampMsMin) {
                return each;
            }
            if (each.lastOffset() + 1 >= localStartOffset) {
                break;
            }
        }
        return null;
    }

    private @Nullable CountedSegment candidateAfter(CountedSegment previous) {
        return candidateFrom(previous.lastOffset() + 1);
    }

    /// Returns the first match, or [OffsetQuery#NO_MATCH].
    OffsetQuery first(Source source, CountedSegment firstCandidate) throws StoreException {
        for (CountedSegment each = firstCandidate; each != null; each = candidateAfter(each)) {
            Found found = scan(source, each, timestampMsMin, timestampMsMin);
            if (found != null) {
                return each.equals(firstCandidate)
                        ? found
                        : unlessGapBefore(each.startOffset(), found);
            }
        }
        return unlessGapBefore(localStartOffset, OffsetQuery.NO_MATCH);
    }

    private OffsetQuery unlessGapBefore(long offset, Found result) {
        return hasGapBefore(offset)
                ? new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE)
                : result;
    }

    /// Returns the first of the matches with the largest timestamp, or [OffsetQuery#NO_MATCH].
    OffsetQuery largest(Source source, CountedSegment firstCandidate) throws StoreException {
        if (hasGapBefore(localStartOffset)) {
            return new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE);
        }
        List<CountedSegment> candidates = new ArrayList<>();
        for (CountedSegment each = firstCandidate; each != null; each = candidateAfter(each)) {
            candidates.add(each);
        }
        // The sort is stable, so segments with equal timestamps stay in the order of their offsets.
        candidates.sort(Comparator.comparingLong(TimestampSearch::maxTimestampMs).reversed());
        Found best = OffsetQuery.NO_MATCH;
        for (CountedSegment each : candidates) {
            long boundMs = maxTimestampMs(each);
            if (!isBetter(boundMs, each.startOffset(), best)) {
                break;
            }
            Found found = scan(source, each, boundMs, boundMs);
            if (found == null) {
                found = scan(source, each, Math.max(timestampMsMin, best.timestampMs()), boundMs);
            }
            if (found != null && isBetter(found.timestampMs(), found.offset(), best)) {
                best = found;
            }
        }
        return best;
    }

    private static boolean isBetter(long timestampMs, long offset, Found best) {
        return timestampMs > best.timestampMs()
                || (timestampMs == best.timestampMs() && offset < best.offset());
    }

    private static long maxTimestampMs(CountedSegment counted) {
        return counted.segment().maxTimestampMs();
    }

    /// Returns the first record with a timestamp of at least `sufficientMs`. If there is none,
    /// returns the first one with the largest timestamp of at least `requiredMs`, or null.
    private @Nullable Found scan(
            Source source, CountedSegment counted, long requiredMs, long sufficientMs)
            throws StoreException {
        if (source.isAbandoned().getAsBoolean()) {
            return null;
        }
        try {
            long indexed = source.indexes().offsetForTime(counted.segment(), requiredMs);
            var batches =
                    new RemoteBatches(
                            source,
                            counted.segment(),
                            Math.max(indexed, startOffset),
                            counted.lastOffset());
            return scan(batches, requiredMs, sufficientMs);
        } catch (StoreException e) {
            if (e.kind() == Kind.NOT_FOUND && counted.lastOffset() < log.logStartOffset()) {
                // The segment expired during the search.
                return null;
            }
            throw e;
        }
    }

    private @Nullable Found scan(RemoteBatches batches, long requiredMs, long sufficientMs)
            throws StoreException {
        Found best = null;
        long wantedMs = requiredMs;
        int recordBytesMax = log.config().messages().recordBytesMax();
        try (var cursor = new RecordCursor(DECOMPRESSED_BYTES_MAX, recordBytesMax)) {
            for (RecordBatchView batch = batches.next(); batch != null; batch = batches.next()) {
                // Older formats have no leader epoch, without which a record cannot be tiered.
                if (batch.maxTimestamp() < wantedMs || batch.magic() != BatchLayout.MAGIC) {
                    continue;
                }
                cursor.openSkipping(batch);
                while (cursor.next()) {
                    long timestampMs = cursor.timestamp();
                    if (timestampMs >= wantedMs && cursor.offset() >= startOffset) {
                        best =
                                new Found(
                                        cursor.offset(), timestampMs, batch.partitionLeaderEpoch());
                        if (timestampMs >= sufficientMs) {
                            return best;
                        }
                        wantedMs = timestampMs + 1;
                    }
                }
            }
        }
        return best;
    }
}
