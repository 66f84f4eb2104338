package dev.odradek.base.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The bytes that this process has read from and written to storage since it started, as counted by
/// the kernel. Page cache hits are not counted.
public enum DiskIoCounter {
    READ("read_bytes: "),
    WRITTEN("write_bytes: ");

    private static final Path COUNTS = Path.of("/proc/self/io");

    private final String field;

    DiskIoCounter(String field) {
        this.field = field;
    }

    /// Whether the OS provides the counters, as Linux does.
    public static boolean isAvailable() {
        return Files.isReadable(COUNTS);
    }

    /// @return 0 if the counter cannot be read
    public long bytes() {
        try (var lines = Files.lines(COUNTS)) {
            return lines.filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.substring(field.length())))
                    .sum();
        } catch (IOException _) {
            return 0;
        }
    }
}
