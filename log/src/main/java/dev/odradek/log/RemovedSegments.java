package dev.odradek.log;

import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files of segments that were removed from a log. They are renamed to `.deleted`
/// first, and deleted after `file.delete.delay.ms`, which gives slow readers time to finish.
final class RemovedSegments {
    private static final Logger log = LoggerFactory.getLogger(RemovedSegments.class);

    private final LogState state;

    RemovedSegments(LogState state) {
        this.state = state;
    }

    /// @param segments segments already removed from the log's segment list
    void remove(List<Segment> segments) throws IOException {
        state.segmentsPendingDeletion.addAndGet(segments.size());
        for (Segment segment : segments) {
            segment.retire();
            segment.markDeleted();
            state.producers.snapshots().markDeleted(segment.baseOffset());
        }
        deleteLater(segments);
    }

    /// Renames only the `.log` file of a segment, ahead of [#removeAfterRecords].
    void markRecordsDeleted(Segment segment) throws IOException {
        String name = SegmentFiles.name(segment.baseOffset(), Kind.LOG, Suffix.DELETED);
        state.environment.disk().rename(segment.logFile(), state.directory.resolve(name));
        segment.retire();
    }

    /// Makes [#markRecordsDeleted] durable, then removes the segment's other files. If a crash
    /// brought back the first segment of a tiered log without its indexes or its snapshot, recovery
    /// would lose the producer state of the remote records. The caller need not hold the log's
    /// lock.
    void removeAfterRecords(Segment segment) throws IOException {
        try {
            state.environment.disk().syncDirectory(state.directory);
        } finally {
            // The segment is no longer part of the log, so nothing else would delete its files.
            state.lock.lock();
            try {
                remove(List.of(segment));
            } finally {
                state.lock.unlock();
            }
        }
    }

    /// Renames the files of segments that the cleaner has merged. The producer state snapshot of
    /// the first segment is kept for the new segment.
    void markReplaced(List<Segment> segments) throws IOException {
        state.segmentsPendingDeletion.addAndGet(segments.size());
        for (Segment segment : segments) {
            segment.retire();
            segment.markDeleted();
            if (segment.baseOffset() != segments.getFirst().baseOffset()) {
                state.producers.snapshots().markDeleted(segment.baseOffset());
            }
        }
    }

    /// Schedules deletion of the renamed files. The deletion has no effect if the partition
    /// directory is renamed in the meantime.
    void deleteLater(List<Segment> segments) {
        List<Long> offsets = segments.stream().map(Segment::baseOffset).toList();
        state.environment
                .scheduler()
                .schedule(state.config.retention().fileDeleteDelayMs(), () -> delete(offsets));
    }

    private void delete(List<Long> offsets) {
        for (long offset : offsets) {
            boolean deleted = true;
            for (Kind kind : Kind.values()) {
                Path file =
                        state.directory.resolve(SegmentFiles.name(offset, kind, Suffix.DELETED));
                try {
                    state.environment.disk().delete(file);
                } catch (IOException e) {
                    log.warn(
                            "Failed to delete {}; it will be deleted at the next startup: {}",
                            file,
                            e.toString());
                    deleted = false;
                }
            }
            if (deleted) {
                state.segmentsPendingDeletion.decrementAndGet();
            }
        }
    }
}
