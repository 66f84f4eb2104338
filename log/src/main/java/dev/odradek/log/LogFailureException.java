package dev.odradek.log;

import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.DamagedSegmentException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Thrown when a disk operation on a log fails. After a failed append the log rejects further
/// appends until it is reloaded; reads continue where possible.
public final class LogFailureException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param directory the partition directory or log directory that failed
    public LogFailureException(Path directory, String detail, @Nullable Throwable cause) {
        super(directory + ": " + detail + (cause == null ? "" : ": " + cause), cause);
    }

    /// Whether the operation has met a damaged segment, which leaves the rest of the log usable.
    public boolean isDamage() {
        return getCause() instanceof DamagedSegmentException;
    }

    /// Returns the known damage at the offset of a failed read, or null if it had another cause.
    public @Nullable DamagedRange damagedRange() {
        return getCause() instanceof DamagedSegmentException damage ? damage.range() : null;
    }
}
