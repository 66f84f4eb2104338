package dev.odradek.base.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/// The limit on open files of this process.
public final class OpenFileLimit {
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final String LINE = "Max open files";

    /// The minimum capacity of the [HandleCache] for any heap size, if the descriptor limit allows
    /// it.
    private static final int CACHED_FILES_MIN = 3_000;

    /// An open file takes about 1 KiB of heap, and all cached files together may take a sixteenth
    /// of the heap.
    private static final long HEAP_BYTES_PER_CACHED_FILE = 16 * 1024;

    private OpenFileLimit() {}

    /// Returns the default capacity of the [HandleCache]. A file gets a second descriptor once it
    /// is read. The capacity is therefore a third of the descriptor limit, at which the cache
    /// typically uses about half of the descriptors.
    ///
    /// @param limit the descriptor limit of the process
    public static int cachedFilesMax(long limit, long heapBytes) {
        long files = Math.min(limit / 3, heapBytes / HEAP_BYTES_PER_CACHED_FILE);
        return Math.clamp(
                Math.max(files, Math.min(CACHED_FILES_MIN, limit / 2)), 1, Integer.MAX_VALUE);
    }

    /// Returns the soft limit that the kernel reports, or empty if it is unknown or unlimited.
    public static OptionalLong ofThisProcess() {
        try {
            return parse(Files.readAllLines(LIMITS));
        } catch (IOException e) {
            // The file exists only on Linux.
            return OptionalLong.empty();
        }
    }

    static OptionalLong parse(List<String> lines) {
        for (String line : lines) {
            if (line.startsWith(LINE)) {
                String soft = line.substring(LINE.length()).strip().split("\\s+", 2)[0];
                return soft.isEmpty() || !Character.isDigit(soft.charAt(0))
                        ? OptionalLong.empty()
                        : OptionalLong.of(Long.parseLong(soft));
            }
        }
        return OptionalLong.empty();
    }
}
