package dev.odradek.compat.cold;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Throttles one process's reads from a device through cgroup v1, which requires root. Writes
/// through the page cache are not throttled.
public final class SlowDisk {
    private static final Path GROUPS = Path.of("/sys/fs/cgroup/blkio");

    private SlowDisk() {}

    /// Limits the read rate of a process from now on.
    ///
    /// @param device the device, as `major:minor`
    public static void limit(String device, long bytesPerSecond, long pid) {
        Path group = GROUPS.resolve("odradek-cold-reader");
        try {
            Files.createDirectories(group);
            write(group, "blkio.throttle.read_bps_device", device + " " + bytesPerSecond);
            write(group, "cgroup.procs", Long.toString(pid));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path group, String file, String text) throws IOException {
        Files.writeString(group.resolve(file), text, StandardCharsets.UTF_8);
    }
}
