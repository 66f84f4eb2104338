package dev.odradek.log;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Thrown when a disk operation on a log fails. After a failed append the log rejects further
/// appends until it is reloaded; reads continue where possible.
public final class LogFailureException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Path directory;

    public LogFailureException(Path directory, String detail, @Nullable Throwable cause) {
        super(directory + ": " + detail, cause);
        this.directory = directory;
    }

    /// Returns the partition directory or log directory that failed.
    public Path directory() {
        return directory;
    }
}
