package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.recover.DamagedFiles;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the bytes that a truncation is about to remove as [DamagedFiles]. Only the first affected
/// segment is copied. The later ones are renamed, so the time and space are bounded.
final class KeptTail {
    private static final Logger log = LoggerFactory.getLogger(KeptTail.class);

    private final LogState state;
    private final Disk disk;
    private final DamagedFiles files;

    KeptTail(LogState state) {
        this.state = state;
        this.disk = state.environment.disk();
        this.files = new DamagedFiles(disk, state.directory, state.environment.clock().wallMs());
    }

    /// Copies the first affected segment from `position` on. A lack of space does not prevent the
    /// truncation, because the partition may need this replica in its ISR.
    void copyFrom(Segment segment, int position) throws IOException {
        if (!hasBytes(segment)) {
            return;
        }
        try (DiskFile file = disk.open(segment.logFile(), Disk.Access.READ)) {
            long until = Math.min(segment.sizeBytes(), file.sizeBytes());
            if (position < until) {
                state.health.checkSpareBytes(disk, until - position);
                files.copy(file, position, until);
            }
        } catch (IOException e) {
            if (!(e instanceof RepairException) && DiskFailureKind.of(e) != DiskFailureKind.FULL) {
                throw e;
            }
            log.error(
                    "Failed to keep the records of {} from byte {} on, discarding them: {}",
                    segment.logFile(),
                    position,
                    e.getMessage());
        }
    }

    /// Renames the records of a segment that is being removed, unless [#copyFrom] covers it.
    void move(Segment segment) throws IOException {
        if (!segment.equals(state.segments.first()) && hasBytes(segment)) {
            segment.retire();
            files.move(segment.logFile());
        }
    }

    private boolean hasBytes(Segment segment) {
        return segment.sizeBytes() > 0 && disk.exists(segment.logFile());
    }
}
