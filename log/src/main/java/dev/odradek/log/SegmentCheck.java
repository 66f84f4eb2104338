package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentDamage;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.log.verify.SegmentInspection;
import dev.odradek.log.verify.SegmentInspection.Indexes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [SegmentInspection] of a log that is in use. It reads without locks, and discards its result
/// if the segment is truncated, replaced or removed meanwhile.
///
/// Not thread-safe. All methods block.
public final class SegmentCheck {
    private static final Logger log = LoggerFactory.getLogger(SegmentCheck.class);
    private static final List<Kind> INDEXES =
            List.of(Kind.OFFSET_INDEX, Kind.TIME_INDEX, Kind.TRANSACTION_INDEX);

    private final LogState state;
    private final Disk disk;
    private final Disk.Access access;
    private final Segment segment;
    private final int truncations;
    // A compacted or repaired segment joins the log before its files have the inspected names.
    private final boolean hadFinalNames;
    // Empty unless the index files are complete.
    private final Map<Kind, Long> indexBytes = new EnumMap<>(Kind.class);
    private final SegmentInspection inspection;

    SegmentCheck(LogState state, Segment segment, Disk.Access access) throws IOException {
        this.state = state;
        this.disk = state.environment.disk();
        this.access = access;
        this.segment = segment;
        SegmentExtent extent;
        state.lock.lock();
        try {
            this.truncations = state.truncations;
            this.hadFinalNames = segment.file().hasFinalNames();
            extent = state.extentOf(segment);
            if (!segment.equals(state.segments.active()) && segment.indexes().areInFiles()) {
                INDEXES.forEach(kind -> indexBytes.put(kind, segment.indexes().entryBytes(kind)));
            }
        } finally {
            state.lock.unlock();
        }
        Indexes audited = state.mayBeCompacted() ? Indexes.OF_COMPACTED_LOG : Indexes.ALL;
        this.inspection =
                new SegmentInspection(
                        disk,
                        access,
                        extent,
                        indexBytes.isEmpty() ? Indexes.NONE : audited,
                        state.startOffset);
    }

    public long baseOffset() {
        return segment.baseOffset();
    }

    public long readBytes() {
        return inspection.readBytes();
    }

    /// Inspects about `bytes` more bytes. The last step marks the segment if it is damaged.
    ///
    /// @return false if the check has ended
    public boolean step(int bytes) throws IOException {
        if (advance(bytes)) {
            return true;
        }
        // The page cache may still hold the right bytes, which the next inspection finds out.
        String suspicion = "the scrub has found damage";
        if (result() instanceof SegmentDamage found
                && !found.isEmpty()
                && record(found.suspected(suspicion))) {
            state.health.suspect(segment, suspicion);
        }
        return false;
    }

    /// Like [#step], without marking the segment. The [#result] follows the last step.
    public boolean advance(int bytes) throws IOException {
        return isCurrent() && inspection.step(bytes);
    }

    /// @param file the `.log` file as readers see it, or null if it is missing
    boolean advance(@Nullable DiskFile file, int bytes) throws IOException {
        return isCurrent() && inspection.step(file, bytes);
    }

    /// @return null if the log has changed, so that the files may not have been the segment's
    public @Nullable SegmentDamage result() throws IOException {
        if (!isCurrent()) {
            return null;
        }
        SegmentDamage found = inspection.result();
        Map<Kind, String> indexes = new EnumMap<>(Kind.class);
        indexes.putAll(found.indexes());
        for (var expected : indexBytes.entrySet()) {
            Path file = SegmentFiles.path(state.directory, segment.baseOffset(), expected.getKey());
            long sizeBytes = disk.exists(file) ? disk.sizeBytes(file) : 0;
            if (sizeBytes < expected.getValue()) {
                indexes.put(
                        expected.getKey(),
                        "has %d of its %d bytes".formatted(sizeBytes, expected.getValue()));
            } else if (expected.getKey() == Kind.OFFSET_INDEX
                    && endsWithZeros(file, expected.getValue())) {
                indexes.put(expected.getKey(), "has zeros instead of its last entries");
            }
        }
        if (found.isEmpty() && indexes.isEmpty()) {
            return SegmentDamage.NONE;
        }
        if (!disk.exists(state.directory)) {
            return null;
        }
        return wasDeletedByHand()
                ? SegmentDamage.NONE
                : new SegmentDamage(found.ranges(), indexes, found.suspicion());
    }

    /// The inspection takes such zeros for space that Kafka has preallocated.
    private boolean endsWithZeros(Path index, long entryBytes) throws IOException {
        if (entryBytes == 0) {
            return false;
        }
        var entry = ByteBuffer.allocate(Long.BYTES);
        try (DiskFile file = disk.open(index, access)) {
            return file.read(entry, entryBytes - Long.BYTES) == Long.BYTES && entry.getLong(0) == 0;
        } catch (NoSuchFileException _) {
            // The segment is being deleted.
            return false;
        }
    }

    /// Operators free a full disk by deleting all files of the oldest segments.
    private boolean wasDeletedByHand() {
        SegmentList segments = state.segments;
        int index = segments.floor(segment.baseOffset());
        return !segment.equals(segments.active())
                && hasNoFiles(segment)
                && (index <= 0
                        || (hasNoFiles(segments.get(index - 1)) && hasNoFiles(segments.first())));
    }

    private boolean hasNoFiles(Segment other) {
        return !disk.exists(other.logFile()) && other.indexes().files().isEmpty();
    }

    /// Stores a result in the segment, and logs what is new in it.
    ///
    /// @return false if the log has changed
    boolean record(SegmentDamage found) {
        SegmentDamage known;
        state.lock.lock();
        try {
            if (!isCurrent()) {
                return false;
            }
            known = segment.damage();
            segment.onInspected(found);
        } finally {
            state.lock.unlock();
        }
        for (DamagedRange range : found.ranges()) {
            if (!known.ranges().contains(range)) {
                log.error(
                        "Segment {} is corrupt at byte {} ({}). Reads of {} fail until it is repaired from another replica",
                        segment.logFile(),
                        range.fromPosition(),
                        range.problem(),
                        range.offsets());
            }
        }
        found.indexes()
                .forEach((kind, problem) -> {
                    if (!known.indexes().containsKey(kind)) {
                        log.error(
                                "Index {} is corrupt: it {}. Rebuilding it from its segment",
                                SegmentFiles.path(state.directory, segment.baseOffset(), kind),
                                problem);
                    }
                });
        return true;
    }

    /// A segment is retired before its files are renamed.
    private boolean isCurrent() {
        return hadFinalNames
                && !segment.isRetired()
                && state.truncations == truncations
                && !state.health.isFrozen()
                && state.health.failure() == null;
    }
}
