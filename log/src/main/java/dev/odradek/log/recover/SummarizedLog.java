package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentRecovery;
import dev.odradek.log.segment.SegmentSummary;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Restores a log from the [LogSummary] that the last clean shutdown recorded, without opening its
/// segment files.
public final class SummarizedLog {
    private SummarizedLog() {}

    /// Returns the restored log, or null if its directory has changed since the clean shutdown that
    /// wrote `summary`, and must be recovered from its files.
    public static @Nullable RecoveredLog open(RecoveryRequest request, LogSummary summary)
            throws IOException {
        Disk disk = request.handles().disk();
        List<SegmentSummary> summaries = summary.segments();
        long startOffset =
                request.start().offset(summaries.getFirst().baseOffset(), summary.epochs());
        if (startOffset != summary.logStartOffset() || startOffset > summary.logEndOffset()) {
            return null;
        }
        if (summary.logEndOffset() > Long.MAX_VALUE - Integer.MAX_VALUE) {
            // Near the highest possible offset, the segment may end with the batch of a failed
            // append, which is not part of the log. See DamagedRange.EXHAUSTED_OFFSETS.
            return null;
        }
        var segments = new ArrayList<Segment>(summaries.size());
        try {
            if (!disk.stamp(request.directory()).equals(summary.directory())) {
                return null;
            }
            for (SegmentSummary each : summaries) {
                Segment segment = request.newSegment(each.baseOffset());
                if (!SegmentRecovery.resume(
                        segment, each, segments.size() == summaries.size() - 1)) {
                    return null;
                }
                segments.add(segment);
            }
        } catch (NoSuchFileException e) {
            return null;
        }
        var producers = new ProducerStates(disk, request.directory(), request.producers());
        producers.snapshots().addAll(summary.snapshots());
        // The logs that load at the same time share the budget.
        producers.setCharged(true);
        try {
            if (!producers.resume(summary.producers(), summary.logEndOffset(), request.nowMs())) {
                return null;
            }
        } finally {
            producers.setCharged(false);
        }
        producers.snapshots().deleteStrays(segments);
        return new RecoveredLog(
                List.copyOf(segments),
                producers,
                summary.epochs(),
                startOffset,
                summary.logEndOffset(),
                summary.logEndOffset(),
                0,
                0,
                true);
    }
}
