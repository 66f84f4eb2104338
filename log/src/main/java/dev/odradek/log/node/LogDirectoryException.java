package dev.odradek.log.node;

import dev.odradek.base.disk.DiskFailureKind;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Thrown when a log directory is unusable. The message is one line for the operator: the path, the
/// problem and the remedy.
public final class LogDirectoryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public LogDirectoryException(Path path, String problem, @Nullable Throwable cause) {
        super(path + ": " + problem + remedy(cause), cause);
    }

    private static String remedy(@Nullable Throwable cause) {
        return cause instanceof IOException failure
                        && DiskFailureKind.of(failure) == DiskFailureKind.FULL
                ? ". Grow the file system or delete unrelated files, and restart the node"
                : "";
    }

    /// Whether the cause is a disk failure, so that the node can continue with its other
    /// directories.
    boolean isDiskFailure() {
        return getCause() instanceof IOException failure
                && DiskFailureKind.of(failure) != DiskFailureKind.NO_DESCRIPTORS;
    }
}
