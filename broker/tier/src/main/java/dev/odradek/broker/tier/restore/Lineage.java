package dev.odradek.broker.tier.restore;

import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The segments that form one log, out of copies that may overlap or come from leaders whose
/// records were later truncated.
///
/// @param segments in offset order; never empty
/// @param startOffset the first offset of the log, which may lie within the first segment
/// @param logStartOffset the last log start offset that the bucket shows. The offsets from there to
///   `startOffset` were deleted later, or their segments were not found
public record Lineage(List<CountedSegment> segments, long startOffset, long logStartOffset) {
    /// Orders segments by the state of the log at their end. The greatest is the *head*, whose
    /// epochs define the lineage. A later epoch wins over a higher offset, because its leader
    /// truncated the records that it lacked.
    static final Comparator<RemoteSegment> RECENCY =
            Comparator.comparingInt(Lineage::lastEpoch)
                    .thenComparingLong(RemoteSegment::endOffset)
                    .thenComparing(RemoteSegment::id);

    /// Offsets that no segment has, inclusive.
    public record Gap(long firstOffset, long lastOffset) {}

    /// @param epochs the epochs stored with the head, from the log start offset on
    static Lineage of(RemoteSegments copies, LeaderEpochs epochs) {
        long logStartOffset = epochs.entries().getFirst().startOffset();
        var chain = new ArrayList<CountedSegment>();
        copies.from(logStartOffset, epochs).forEach(chain::add);
        RemoteSegment first = chain.getFirst().segment();
        // The epochs of a segment omit its deleted records.
        long firstOffset = Math.max(first.startOffset(), first.epochs().getFirst().startOffset());
        return new Lineage(chain, Math.max(logStartOffset, firstOffset), logStartOffset);
    }

    /// Returns the leader epoch of a segment's last record.
    public static int lastEpoch(RemoteSegment segment) {
        return segment.epochs().getLast().epoch();
    }

    /// Returns the offset after the last record.
    public long endOffset() {
        return segments.getLast().lastOffset() + 1;
    }

    public List<Gap> gaps() {
        var gaps = new ArrayList<Gap>();
        long nextOffset = startOffset;
        for (CountedSegment segment : segments) {
            if (segment.startOffset() > nextOffset) {
                gaps.add(new Gap(nextOffset, segment.startOffset() - 1));
            }
            nextOffset = segment.lastOffset() + 1;
        }
        return gaps;
    }
}
