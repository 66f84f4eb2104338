package dev.odradek.log.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentDamage;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the files of a segment once, in steps between which no file is open, and finds their
/// damage.
public final class SegmentInspection {
    /// The indexes that are compared with the batches.
    public enum Indexes {
        /// The segment is being written, so its index files may be incomplete.
        NONE,
        ALL,
        /// As `ALL`, without relying on the producer snapshot, which compaction does not update.
        OF_COMPACTED_LOG
    }

    private final Disk disk;
    private final Disk.Access access;
    private final SegmentExtent segment;
    private final BatchInspection batches;
    private final @Nullable IndexAudits audits;
    private final NavigableMap<Long, String> faults = new TreeMap<>();
    private long readBytes;

    /// @param access [Disk.Access#READ] or [Disk.Access#READ_DEVICE]
    /// @param logStartOffset below which records are deleted
    public SegmentInspection(
            Disk disk,
            Disk.Access access,
            SegmentExtent segment,
            Indexes indexes,
            long logStartOffset)
            throws IOException {
        this.disk = disk;
        this.access = access;
        this.segment = segment;
        this.audits =
                indexes == Indexes.NONE
                        ? null
                        : new IndexAudits(
                                disk,
                                access,
                                segment,
                                indexes == Indexes.OF_COMPACTED_LOG,
                                logStartOffset);
        this.batches = new BatchInspection(segment, audits == null ? _ -> {} : audits);
    }

    /// Inspects about `bytes` more bytes.
    ///
    /// @return false if the [#result] is available
    public boolean step(int bytes) throws IOException {
        try (DiskFile file = openIfExists()) {
            return step(file, bytes);
        }
    }

    private @Nullable DiskFile openIfExists() throws IOException {
        try {
            return disk.open(segment.file(Kind.LOG), access);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /// Like [#step(int)], with a `.log` file that is already open.
    ///
    /// @param file null if it is missing
    public boolean step(@Nullable DiskFile file, int bytes) throws IOException {
        var tolerant = new TolerantFile(segment.file(Kind.LOG), file);
        boolean hasMore = batches.step(tolerant, bytes);
        faults.putAll(tolerant.faults());
        readBytes += tolerant.readBytes();
        return hasMore;
    }

    /// Returns the number of bytes read from the `.log` file so far.
    public long readBytes() {
        return readBytes;
    }

    /// Returns the offset after the last intact batch so far.
    public long nextOffset() {
        return batches.nextOffset();
    }

    /// Completes the inspection. Indexes are judged only if all batches are intact.
    public SegmentDamage result() throws IOException {
        var ranges = new ArrayList<DamagedRange>();
        batches.ranges().forEach(range -> ranges.add(explained(range)));
        int sizeBytes = segment.sizeBytes();
        boolean endsIntact = ranges.isEmpty() || ranges.getLast().untilPosition() < sizeBytes;
        if (audits != null && audits.finish(nextOffset()) && endsIntact) {
            String problem = "the file ends before its last indexed batch";
            ranges.add(
                    new DamagedRange(
                            nextOffset(), segment.endOffset(), sizeBytes, sizeBytes, problem));
        }
        // Missing or unreadable bytes that were zeros leave all batches valid, but reads still
        // fail.
        String fault =
                ranges.isEmpty() && !faults.isEmpty() ? faults.firstEntry().getValue() : null;
        return new SegmentDamage(
                List.copyOf(ranges),
                audits == null || !ranges.isEmpty() ? Map.of() : audits.problems(),
                fault);
    }

    /// Replaces the symptom with its cause, if bytes of the range were missing or unreadable.
    private DamagedRange explained(DamagedRange range) {
        Map.Entry<Long, String> fault = faults.ceilingEntry((long) range.fromPosition());
        return fault == null || fault.getKey() >= range.untilPosition()
                ? range
                : new DamagedRange(
                        range.fromOffset(),
                        range.untilOffset(),
                        range.fromPosition(),
                        range.untilPosition(),
                        fault.getValue());
    }
}
