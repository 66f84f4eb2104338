package dev.odradek.base.disk;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Thrown if the process or the machine has run out of file descriptors. Nothing was read or
/// written and the disk is healthy, so the same call may succeed later.
public final class OutOfHandlesException extends IOException {
    private static final long serialVersionUID = 1L;

    /// @param cause the operating system's error
    public OutOfHandlesException(Path path, @Nullable IOException cause) {
        super(
                "Failed to open "
                        + path
                        + ": too many open files. Raise the open files limit (ulimit -n,"
                        + " LimitNOFILE) or lower odradek.open.files.max",
                cause);
    }
}
