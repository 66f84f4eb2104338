package dev.odradek.log.node;

import dev.odradek.base.disk.DiskFailureKind;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Thrown when a log directory is unusable. The message is one line for the operator: the path, the
/// problem and the remedy.
public final class LogDirectoryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean mayPass;

    public LogDirectoryException(Path path, String problem, @Nullable Throwable cause) {
        this(
                path,
                problem,
                cause,
                cause instanceof IOException failure && DiskFailureKind.of(failure).isTransient());
    }

    LogDirectoryException(Path path, String problem, @Nullable Throwable cause, boolean mayPass) {
        super(path + ": " + problem + remedy(cause), cause);
        this.mayPass = mayPass;
    }

    /// Whether the problem can end without a change to the directory, as a lock or a full disk can.
    public boolean mayPass() {
        return mayPass;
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
