package dev.odradek.log.remote;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import java.util.List;
import java.util.stream.Stream;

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

    /// Returns the first offset of the log in remote storage, or the local start offset if there is
    /// none. It is above the log start offset if another leader has deleted the records before it.
    public long firstRemoteOffset() {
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
        // Epochs are cut only where the log start once was, so no record precedes the earliest.
        EpochEntry earliest = epochs.earliest();
        return !segments.hasHistory()
                && earliest != null
                && Math.max(startOffset, earliest.startOffset()) < localStartOffset;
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

    /// Returns the segments that are older than the log's earliest epoch. They hold records that an
    /// unclean election removed from the log, so their offsets may be above the log start. Costs
    /// O(n).
    public List<RemoteSegment> ofAbandonedEpochs() {
        if (!hasAllEpochs()) {
            return List.of();
        }
        int earliest = epochs.entries().getFirst().epoch();
        return segments.all().stream()
                .filter(segment ->
                        !segment.epochs().isEmpty()
                                && segment.epochs().getLast().epoch() < earliest)
                .toList();
    }
}
