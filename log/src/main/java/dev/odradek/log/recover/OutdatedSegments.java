package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes segments from a log if an earlier segment covers their offsets, as in a directory that
/// was copied while the cleaner merged them; see [SegmentOverlap]. They are renamed to `.damaged`.
/// The remaining records are those that Kafka would serve to a consumer that reads the log from its
/// start.
record OutdatedSegments(RecoveryRequest request, DamagedFiles kept) {
    private static final Logger log = LoggerFactory.getLogger(OutdatedSegments.class);

    /// Renames the segments whose offsets `segment` also covers to `.damaged`, and deletes their
    /// indexes.
    ///
    /// @param hasIndexes whether the indexes of `segment` are open and valid
    /// @param later the following segments, at least one. The renamed ones are removed from this
    ///   list, which never ends up empty
    void setAsideAfter(Segment segment, boolean hasIndexes, List<Segment> later)
            throws IOException {
        long nextBaseOffset = later.getFirst().baseOffset();
        boolean isIndexed = segment.hasIndexed(nextBaseOffset, Long.MAX_VALUE);
        if (!isIndexed && !hasUnindexedOverlap(segment, hasIndexes, nextBaseOffset)) {
            return;
        }
        long endOffset =
                SegmentOverlap.replacedUntil(
                        disk(),
                        request.directory(),
                        segment.baseOffset(),
                        new TreeSet<>(later.stream().map(Segment::baseOffset).toList()));
        List<Segment> outdated =
                later.stream().takeWhile(each -> each.baseOffset() < endOffset).toList();
        if (outdated.isEmpty()) {
            return;
        }
        log.warn(
                "Segment {} reaches offset {}, so the next {} segments are outdated, as after a copy in two passes. Setting them aside",
                segment.logFile(),
                endOffset - 1,
                outdated.size());
        request.beforeRepair().onRepair();
        later.subList(0, outdated.size()).clear();
        keepRest(outdated.getLast().logFile(), endOffset, later);
        for (Segment each : outdated) {
            kept.move(each.logFile());
            for (Kind index : List.of(Kind.OFFSET_INDEX, Kind.TIME_INDEX, Kind.TRANSACTION_INDEX)) {
                disk().delete(SegmentFiles.path(request.directory(), each.baseOffset(), index));
            }
        }
        disk().syncDirectory(request.directory());
    }

    /// Whether a batch after the segment's last index entry reaches into the next segment. The
    /// indexes reveal most overlaps at no cost, so these batches are read only if the indexes are
    /// invalid, or if the log is compacted and may have been copied since the last process stopped.
    private boolean hasUnindexedOverlap(Segment segment, boolean hasIndexes, long nextBaseOffset)
            throws IOException {
        if (hasIndexes && (!request.compacted() || request.trust() == Trust.PAGE_CACHE)) {
            return false;
        }
        int from = hasIndexes ? segment.offsetIndex().floor(Long.MAX_VALUE).position() : 0;
        return SegmentOverlap.positionOf(disk(), segment.logFile(), from, nextBaseOffset) >= 0;
    }

    /// Before a segment that an earlier one overlaps is removed, copies its batches from
    /// `fromOffset` on into a new segment, if no other segment has them or no later one would
    /// remain.
    private void keepRest(Path outdated, long fromOffset, List<Segment> later) throws IOException {
        int position = SegmentOverlap.positionOf(disk(), outdated, 0, fromOffset);
        if (later.isEmpty() || (position >= 0 && later.getFirst().baseOffset() > fromOffset)) {
            kept.splitOff(
                    outdated, position >= 0 ? position : disk().sizeBytes(outdated), fromOffset);
            later.addFirst(request.newSegment(fromOffset));
        }
    }

    private Disk disk() {
        return request.handles().disk();
    }
}
