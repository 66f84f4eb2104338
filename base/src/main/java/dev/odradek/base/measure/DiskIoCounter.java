package dev.odradek.base.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// The I/O of this process since it started, as counted by the kernel. Source: proc_pid_io(5).
public enum DiskIoCounter {
    /// Bytes read from storage. Page cache hits are not counted.
    READ_BYTES,
    /// Bytes written to storage.
    WRITE_BYTES,
    /// Bytes that were counted as written, but were truncated or deleted while in the page cache.
    CANCELLED_WRITE_BYTES,
    /// Bytes returned by read system calls, including those for sockets and cached files.
    RCHAR,
    /// Bytes passed to write system calls.
    WCHAR,
    /// Read system calls.
    SYSCR,
    /// Write system calls.
    SYSCW;

    private static final Path COUNTS = Path.of("/proc/self/io");

    /// Returns the counter's name in `/proc/self/io`.
    public String kernelName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether the OS provides the counters, as Linux does.
    public static boolean isAvailable() {
        return Files.isReadable(COUNTS);
    }

    /// @return 0 if the counter cannot be read
    public long value() {
        String field = kernelName() + ": ";
        try (var lines = Files.lines(COUNTS)) {
            return lines.filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.substring(field.length())))
                    .sum();
        } catch (IOException _) {
            return 0;
        }
    }
}
