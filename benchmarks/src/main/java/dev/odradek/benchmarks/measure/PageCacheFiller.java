package dev.odradek.benchmarks.measure;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Fills free memory with page cache, as on a machine that has been running for a while. In a
/// virtual machine, free memory may not be backed by the host yet. The first access to each page
/// then faults in the host, which costs twice as much as a broker's own work to write the page, and
/// is the same for every broker.
public final class PageCacheFiller {
    private static final Pattern FREE = Pattern.compile("(?m)^MemFree:\\s+(\\d+) kB");
    private static final Path CGROUP_MAX = Path.of("/sys/fs/cgroup/memory.max");
    private static final String HOLES = "holes";
    private static final long KIB = 1024;
    private static final long BEYOND_FREE = KIB * KIB * KIB;
    private static final int CHUNK_BYTES = 1 << 20;

    private PageCacheFiller() {}

    /// Reads more of a sparse file than there is free memory, so that every page is touched and the
    /// kernel reclaims only touched pages afterwards. These cached pages are evicted first when
    /// memory is needed.
    ///
    /// @param folder the directory for the sparse file, which grows as it is read
    public static void fill(Path folder) {
        if (isLimited()) {
            return;
        }
        try {
            readHoles(folder, free() + BEYOND_FREE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A faster [#fill] for workloads that write little: touches some memory and frees it again.
    /// The kernel prefers recently freed pages.
    public static void touch(Path folder, long bytes) {
        try {
            readHoles(folder, bytes);
            deleteSparseFile(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void readHoles(Path folder, long bytes) throws IOException {
        try (var file = new RandomAccessFile(folder.resolve(HOLES).toFile(), "rw")) {
            byte[] chunk = new byte[CHUNK_BYTES];
            file.seek(file.length());
            long end = file.length() + bytes;
            while (file.length() < end) {
                file.setLength(file.length() + CHUNK_BYTES);
                file.readFully(chunk);
            }
        }
    }

    /// Returns whether the process runs in a container with a memory limit. The host's free memory
    /// is then irrelevant and must not be touched.
    private static boolean isLimited() {
        try {
            return Files.exists(CGROUP_MAX) && !Files.readString(CGROUP_MAX).strip().equals("max");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Deletes the sparse file.
    public static void deleteSparseFile(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve(HOLES));
    }

    private static long free() throws IOException {
        Matcher found = FREE.matcher(Files.readString(Path.of("/proc/meminfo")));
        return found.find() ? KIB * Long.parseLong(found.group(1)) : 0;
    }
}
