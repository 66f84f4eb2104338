package dev.odradek.log.segment;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An empty file which records that a replay of the log has skipped damage in a segment. The
/// producer state, and the later snapshots and transaction indexes, lack those batches. The segment
/// counts as damaged until it is repaired and the replay is repeated.
///
/// The name ends with the segment's base offset. Kafka ignores the file.
public enum ReplayMark {
    /// No transaction was open at the damage.
    PRODUCERS(".odradek-replay-"),

    /// The damage may hide the marker of a transaction, so `read_committed` reads fail.
    TRANSACTIONS(".odradek-replay-transactions-");

    private static final Logger log = LoggerFactory.getLogger(ReplayMark.class);

    private final String prefix;

    ReplayMark(String prefix) {
        this.prefix = prefix;
    }

    /// Marks a segment durably, or only in memory if the disk is full.
    public void set(Segment segment) throws IOException {
        if (segment.replayMark() instanceof ReplayMark known && known.compareTo(this) >= 0) {
            return;
        }
        segment.replayMark(this);
        Disk disk = segment.file().disk();
        try {
            disk.open(file(segment), Disk.Access.WRITE).close();
            disk.syncDirectory(segment.file().paths().directory());
        } catch (IOException e) {
            if (DiskFailureKind.of(e) != DiskFailureKind.FULL) {
                throw e;
            }
            log.warn(
                    "Failed to create {}; free space so that the segment is repaired before the next restart: {}",
                    file(segment),
                    e.toString());
        }
    }

    /// Removes the mark durably.
    public static void clear(Segment segment) throws IOException {
        for (ReplayMark each : values()) {
            segment.file().disk().delete(each.file(segment));
        }
        segment.file().disk().syncDirectory(segment.file().paths().directory());
        segment.replayMark(null);
    }

    /// Applies the marks among the files of a partition directory, and deletes those whose segment
    /// is gone or empty.
    public static void load(
            Disk disk, Path directory, List<String> fileNames, List<Segment> segments)
            throws IOException {
        for (String fileName : fileNames) {
            if (fileName.startsWith(PRODUCERS.prefix)
                    && !apply(directory.resolve(fileName), segments)) {
                disk.delete(directory.resolve(fileName));
            }
        }
    }

    /// @return false if the file belongs to none of the segments
    private static boolean apply(Path file, List<Segment> segments) throws IOException {
        for (Segment segment : segments) {
            for (ReplayMark each : values()) {
                if (segment.sizeBytes() > 0 && each.file(segment).equals(file)) {
                    each.set(segment);
                    return true;
                }
            }
        }
        return false;
    }

    private Path file(Segment segment) {
        return segment.file().paths().directory().resolve(prefix + segment.baseOffset());
    }
}
