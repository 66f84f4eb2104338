package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.ProducerReplay;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Supplies the producer state at the base offset of a segment. A tiered log needs it wherever its
/// local records may later start, because the earlier records cannot be replayed then.
///
/// Every roll writes such a snapshot. It can still be missing or corrupt after a full disk, a power
/// failure or the rebuild of an index, and releases before Kafka 2.8 kept only the latest ones.
///
/// The caller holds the segments lock. Appends continue during a rebuild.
final class BoundarySnapshots {
    private static final Logger log = LoggerFactory.getLogger(BoundarySnapshots.class);

    private final LogState state;
    private final Disk disk;

    BoundarySnapshots(LogState state) {
        this.state = state;
        this.disk = state.environment.disk();
    }

    /// Returns the snapshot at the base offset of a segment, after rebuilding its file if
    /// necessary.
    byte[] at(long baseOffset) throws IOException {
        byte[] content = read(baseOffset);
        if (content == null) {
            content = rebuild(baseOffset);
            // A copy needs only the content, so a full disk does not matter.
            write(baseOffset, content);
        }
        return content;
    }

    /// Makes the snapshot at the base offset of a segment durable. A later one is no substitute:
    /// recovery starts at the checkpointed recovery point, which cannot advance on a full disk.
    ///
    /// @return false if the disk has no space for it, and a restart would lose producers
    boolean makeDurable(long baseOffset) throws IOException {
        if (read(baseOffset) == null) {
            byte[] restored = rebuild(baseOffset);
            if (!write(baseOffset, restored)) {
                return List.of().equals(ProducerSnapshot.decode(restored));
            }
        }
        force(baseOffset);
        return true;
    }

    /// Writes a snapshot again, from the page cache if that still has it intact.
    ///
    /// @return false if the disk is full
    boolean rewrite(long offset) throws IOException {
        byte[] content = read(offset);
        return write(offset, content != null ? content : rebuild(offset));
    }

    private void force(long offset) throws IOException {
        disk.force(path(offset));
        disk.syncDirectory(state.directory);
    }

    /// @return null if the file is missing or corrupt
    private byte @Nullable [] read(long offset) throws IOException {
        // A roll writes its snapshot in place, under this lock.
        state.lock.lock();
        try {
            byte[] content = disk.exists(path(offset)) ? disk.read(path(offset)) : null;
            return content != null && ProducerSnapshot.isValid(content) ? content : null;
        } finally {
            state.lock.unlock();
        }
    }

    private byte[] rebuild(long offset) throws IOException {
        log.info("Rebuilding the missing or corrupt producer snapshot {}", path(offset));
        return ProducerSnapshot.encode(stateAt(offset).entries());
    }

    /// Returns a new producer state as of `offset`, from the latest valid snapshot at a base offset
    /// and the local records after it.
    ProducerStates stateAt(long offset) throws IOException {
        LogEnvironment environment = state.environment;
        SegmentList segments = state.segments;
        var producers = new ProducerStates(disk, state.directory, environment.producers());
        for (int i = segments.floor(offset); i >= 0; i--) {
            long baseOffset = segments.get(i).baseOffset();
            byte[] earlier = read(baseOffset);
            if (earlier != null) {
                producers.resume(earlier, baseOffset, environment.clock().wallMs());
                break;
            }
        }
        new ProducerReplay(producers).replayTo(segments.all(), offset);
        return producers;
    }

    /// Returns the first offset of the oldest transaction that is open at an offset of a segment,
    /// or whose earlier abort the segment's index lacks; `offset` if there is none. Takes the
    /// segments lock itself.
    long decidedBefore(Segment segment, long offset) throws IOException {
        state.segmentsLock.lock();
        try {
            ProducerStates producers = stateAt(segment.baseOffset());
            var undecided = new TreeSet<Long>();
            new ProducerReplay(producers, aborted -> undecided.add(aborted.firstOffset()))
                    .replayTo(List.of(segment), offset);
            if (!undecided.isEmpty()) {
                segment.transactionIndex()
                        .entries()
                        .forEach(listed -> undecided.remove(listed.firstOffset()));
            }
            producers.entries().forEach(entry -> undecided.add(entry.transactionFirstOffset()));
            return Objects.requireNonNullElse(undecided.ceiling(0L), offset);
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// @return false if the disk is full
    boolean write(long offset, byte[] content) throws IOException {
        state.lock.lock();
        try {
            state.producers.snapshots().add(offset, content);
            return true;
        } catch (IOException e) {
            if (DiskFailureKind.of(e) != DiskFailureKind.FULL) {
                throw e;
            }
            log.warn("Could not write {}, continuing without it: {}", path(offset), e.toString());
            return false;
        } finally {
            state.lock.unlock();
        }
    }

    private Path path(long offset) {
        return SegmentFiles.path(state.directory, offset, Kind.PRODUCER_SNAPSHOT);
    }
}
