package dev.odradek.log.remote;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Relates the remote segments of a partition to one replica's log.
///
/// @param startOffset the log start offset
/// @param localStartOffset the first offset that the replica has on its disk
/// @param endOffset the log end offset
public record TierCoverage(
        RemoteSegments segments,
        LeaderEpochs epochs,
        long startOffset,
        long localStartOffset,
        long endOffset) {

    /// Offsets of the log that neither tier has, inclusive.
    public record Gap(long firstOffset, long lastOffset) {}

    /// Returns the offset up to which the replica may delete its local records, or -1. Every local
    /// record up to it is in a complete counted segment, so a gap in remote storage stops it. On a
    /// lagging follower, it may be above the log end offset.
    ///
    /// @param previous an earlier result for this replica, or -1. If it is still valid, the search
    ///   continues from there
    public long lastTieredOffset(long previous) {
        long next = localStartOffset;
        if (previous >= next && completeAt(previous) >= previous) {
            next = previous + 1;
        }
        for (long last; next < endOffset && (last = completeAt(next)) >= next; ) {
            next = last + 1;
        }
        return next > localStartOffset ? next - 1 : lastBeforeLocalStart();
    }

    private long lastBeforeLocalStart() {
        long last = localStartOffset - 1;
        return last >= 0 && completeAt(last) >= last
                ? last
                : segments.lastOffsetBefore(localStartOffset, epochs);
    }

    /// Returns the end offset of a complete counted segment that has `offset`, or -1.
    private long completeAt(long offset) {
        CountedSegment found = segments.containing(offset, epochs);
        return found != null && found.isComplete() && found.startOffset() <= offset
                ? found.lastOffset()
                : -1;
    }

    /// Returns the log start offset, advanced past the records that another leader is known to have
    /// deleted. Records that are merely absent from the metadata do not advance it.
    public long recordedStartOffset() {
        return Math.clamp(segments.deletedUntil(), startOffset, firstRemoteOffset());
    }

    /// Returns the first offsets of the log if they have no leader epoch, no local record, no
    /// finished copy and no recorded deletion; otherwise null. Either the log start offset is
    /// outdated, or both the epochs and the metadata of these records are lost.
    public @Nullable Gap unknownStart() {
        if (hasAllEpochs()) {
            return null;
        }
        EpochEntry earliest = epochs.earliest();
        long firstKnown =
                Math.min(
                        earliest == null ? localStartOffset : earliest.startOffset(),
                        firstRemoteOffset());
        long recorded = recordedStartOffset();
        return recorded < firstKnown ? new Gap(recorded, firstKnown - 1) : null;
    }

    /// Returns the first gap among the offsets `[fromOffset, untilOffset)`, or null. Costs O(log n)
    /// for each segment before it.
    public @Nullable Gap firstGap(long fromOffset, long untilOffset) {
        long next = Math.max(fromOffset, startOffset);
        while (next < Math.min(untilOffset, localStartOffset)) {
            CountedSegment found = segments.containing(next, epochs);
            long resumesAt = found == null ? localStartOffset : found.startOffset();
            if (found == null || resumesAt > next) {
                return new Gap(next, Math.min(resumesAt, localStartOffset) - 1);
            }
            next = found.lastOffset() + 1;
        }
        return null;
    }

    /// Returns the first gap of the whole log, or null.
    public @Nullable Gap firstGap() {
        return firstGap(startOffset, localStartOffset);
    }

    /// Returns the first offset of the log in remote storage, or the local start offset if there is
    /// none.
    long firstRemoteOffset() {
        if (!hasAllEpochs()) {
            // Any finished segment may belong to the log, but no other one does.
            return segments.all().stream()
                    .filter(segment ->
                            segment.state() == SegmentState.COPY_FINISHED
                                    && segment.endOffset() >= startOffset)
                    .findFirst()
                    .map(segment ->
                            Math.max(
                                    startOffset, Math.min(segment.startOffset(), localStartOffset)))
                    .orElse(localStartOffset);
        }
        CountedSegment first = segments.containing(startOffset, epochs);
        return first == null || first.startOffset() >= endOffset
                ? localStartOffset
                : Math.max(startOffset, first.startOffset());
    }

    /// Whether the log has records that are only in remote storage, although the metadata shows
    /// neither a copy nor a deletion. The metadata is then more likely lost than the records.
    public boolean isMetadataMissing() {
        return (!segments.hasHistory() && startOffset < localStartOffset) || unknownStart() != null;
    }

    /// Whether the log has unreadable offsets before its earliest leader epoch.
    public boolean hasGapBeforeEpochs() {
        return epochs.earliest() instanceof EpochEntry earliest
                && firstGap(startOffset, earliest.startOffset()) != null;
    }

    /// Whether the epochs reach back to the log start. If they do not, segments that seem not to
    /// count may still belong to the log, and must be kept.
    private boolean hasAllEpochs() {
        EpochEntry earliest = epochs.earliest();
        return earliest != null && earliest.startOffset() <= startOffset;
    }

    /// Returns the segments below the log start offset, and those whose deletion has started.
    public List<RemoteSegment> obsolete() {
        return Stream.concat(
                        segments.all().stream()
                                .takeWhile(segment -> segment.startOffset() < startOffset)
                                .filter(segment -> segment.endOffset() < startOffset),
                        segments.unfinished().stream()
                                .filter(segment ->
                                        segment.state() == SegmentState.DELETE_STARTED
                                                && segment.endOffset() >= startOffset))
                .toList();
    }

    /// Returns the finished copies above the log start that have no record of the log, ordered by
    /// start offset. The log has lost their records, in an unclean election or with a disk. Returns
    /// none while the log has a gap, because its epochs may then be wrong. Costs O(n log n).
    public List<RemoteSegment> orphans() {
        List<RemoteSegment> found = segments.all().stream().filter(this::isOrphan).toList();
        return found.isEmpty() || firstGap() == null ? found : List.of();
    }

    private boolean isOrphan(RemoteSegment segment) {
        if (segment.state() != SegmentState.COPY_FINISHED
                || segment.endOffset() < startOffset
                || segment.epochs().isEmpty()) {
            return false;
        }
        CountedSegment counted = CountedSegment.of(segment, epochs);
        // A later epoch shows that this replica is stale.
        return (counted == null || counted.lastOffset() < startOffset)
                && segment.epochs().getLast().epoch() <= epochs.latestEpoch();
    }
}
