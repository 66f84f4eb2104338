package dev.odradek.log.remote;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A finished copy whose records belong to a log, because their leader epochs agree with the log's.
///
/// After an unclean leader election, only the beginning of a segment may belong to the log, and the
/// segment may still be the only copy of those records. Readers must therefore stop after
/// [#lastOffset], not after [RemoteSegment#endOffset].
///
/// @param lastOffset the last offset of the segment that belongs to the log, inclusive
public record CountedSegment(RemoteSegment segment, long lastOffset) {
    private static final Comparator<EpochEntry> BY_OFFSET =
            Comparator.comparingLong(EpochEntry::startOffset);

    /// Compares a segment with the epochs of a log. Offsets before the log's earliest epoch are
    /// below its start, and are ignored.
    ///
    /// @return null if the copy has not finished, or none of its offsets belongs to the log
    public static @Nullable CountedSegment of(RemoteSegment segment, LeaderEpochs epochs) {
        List<EpochEntry> log = epochs.entries();
        if (segment.state() != SegmentState.COPY_FINISHED || log.isEmpty()) {
            return null;
        }
        long firstOffset = Math.max(segment.startOffset(), log.getFirst().startOffset());
        List<EpochEntry> own = segment.epochs();
        long agreed = -1;
        for (int i = 0; i < own.size(); i++) {
            long from = Math.max(firstOffset, own.get(i).startOffset());
            long to = segment.endOffset();
            if (i + 1 < own.size()) {
                to = Math.min(to, own.get(i + 1).startOffset() - 1);
            }
            if (from > to) {
                continue;
            }
            int at = floor(log, from);
            if (log.get(at).epoch() != own.get(i).epoch()) {
                break;
            }
            agreed = at + 1 < log.size() ? Math.min(to, log.get(at + 1).startOffset() - 1) : to;
            if (agreed < to) {
                break;
            }
        }
        return agreed < 0 ? null : new CountedSegment(segment, agreed);
    }

    private static int floor(List<EpochEntry> entries, long offset) {
        int at = Collections.binarySearch(entries, new EpochEntry(0, offset), BY_OFFSET);
        return at >= 0 ? at : -at - 2;
    }

    public long startOffset() {
        return segment.startOffset();
    }

    /// Whether the segment belongs to the log up to its end. Only then do its producer snapshot,
    /// its epochs and its largest timestamp describe the log.
    public boolean isComplete() {
        return lastOffset == segment.endOffset();
    }
}
