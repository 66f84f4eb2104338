package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.verify.StateFile;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies and repairs the [StateFile]s of a log. A file is first read without locks, and again
/// under the segments lock only if it looks wrong. The methods block.
final class StateFileScrub {
    private static final Logger log = LoggerFactory.getLogger(StateFileScrub.class);

    private final LogState state;
    private final EpochFile epochFile;
    private final Disk disk;

    StateFileScrub(LogState state, EpochFile epochFile) {
        this.state = state;
        this.epochFile = epochFile;
        this.disk = state.environment.disk();
    }

    /// Covers the snapshots within a segment, and with the active segment the other files.
    ///
    /// @return the number of repairs
    int run(Segment segment) throws IOException {
        if (segment.file().isCreated() && !disk.exists(segment.logFile())) {
            // An operator may have deleted the files to free space.
            return 0;
        }
        SegmentList segments = state.segments;
        Segment next = segments.after(segments.floor(segment.baseOffset()));
        long untilOffset = next == null ? Long.MAX_VALUE : next.baseOffset();
        for (long offset : snapshotsIn(segment, untilOffset)) {
            scrubSnapshot(segment, offset);
        }
        return next != null ? 0 : scrubTopicId(segment) + epochFile.scrub();
    }

    private List<Long> snapshotsIn(Segment segment, long untilOffset) {
        state.lock.lock();
        try {
            return state.producers.snapshots().offsets(segment.baseOffset(), untilOffset);
        } finally {
            state.lock.unlock();
        }
    }

    /// Counts as no repair, because a power failure can tear the snapshot of a recent roll.
    private void scrubSnapshot(Segment segment, long offset) throws IOException {
        Path path = SegmentFiles.path(state.directory, offset, SegmentFiles.Kind.PRODUCER_SNAPSHOT);
        StateFile.Reading reading =
                () -> {
                    try (DiskFile file = disk.open(path, Disk.Access.READ_DEVICE)) {
                        return ProducerSnapshot.decode(file, _ -> {});
                    }
                };
        if (StateFile.problem(reading) == null) {
            return;
        }
        state.segmentsLock.lock();
        try {
            if (isInUse(segment)
                    && snapshotsIn(segment, offset + 1).contains(offset)
                    && StateFile.problem(reading) instanceof String problem
                    && new BoundarySnapshots(state).rewrite(offset)) {
                log.warn(
                        "Repaired {}, which {}. Check the disk, unless the machine has lost power recently",
                        path,
                        problem);
            }
        } finally {
            state.segmentsLock.unlock();
        }
    }

    private int scrubTopicId(Segment segment) throws IOException {
        Path path = state.directory.resolve(PartitionMetadata.FILE_NAME);
        Uuid topicId = state.topicId;
        var file =
                new StateFile(
                        disk, path, read -> PartitionMetadata.parse(path, read).equals(topicId));
        if (topicId.isZero() || file.problem() == null) {
            return 0;
        }
        state.segmentsLock.lock();
        try {
            return isInUse(segment)
                    ? file.repair(() -> PartitionMetadata.write(disk, state.directory, topicId))
                    : 0;
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// Closing the log retires all its segments.
    private boolean isInUse(Segment segment) {
        return !segment.isRetired() && !state.health.isFrozen();
    }
}
