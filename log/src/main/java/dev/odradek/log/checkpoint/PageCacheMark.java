package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The file `.odradek-page-cache` in a log directory. It records the kernel boot, mount, device and
/// inode (together the [Disk#incarnation]) seen by the last process that used the directory. If
/// they are unchanged, everything that process wrote is still readable even if it crashed, so
/// recovery only checks the tails of the logs. Kafka ignores the file.
///
/// After a failed write, the file records the failure instead, because the page cache may then hold
/// data that is not on disk and that no sync would write. The process may also die before it can
/// record the failure.
///
/// The file need not be durable, because any crash that could lose it also invalidates its content.
public final class PageCacheMark {
    private static final String FILE_NAME = ".odradek-page-cache";
    private static final int BYTES_MAX = 4096;
    private static final String WRITES_FAILED = "writes failed";
    private static final String ALL_FLUSHED = "all flushed";
    // The prefix of every [Disk#incarnation], which the ID of the boot follows.
    private static final String INCARNATION = "boot ";

    private PageCacheMark() {}

    /// Whether everything previously written in `directory` can be read back, flushed or not.
    public static boolean isValid(Disk disk, Path directory) throws IOException {
        String now = disk.incarnation(directory);
        return now != null && now.equals(content(disk, directory));
    }

    private static @Nullable String content(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!disk.exists(file)) {
            return null;
        }
        return disk.sizeBytes(file) > BYTES_MAX
                ? ""
                : new String(disk.read(file), StandardCharsets.UTF_8);
    }

    /// Whether the page cache may hold data whose writeback failed. This is ruled out only if
    /// everything was flushed, or the kernel has booted since. A missing or corrupt file, which
    /// failing writes can cause, proves neither. Nor does another mount, because a restarted
    /// container gets one with the same page cache.
    public static boolean mayHideFailedWrites(Disk disk, Path directory) throws IOException {
        String recorded = content(disk, directory);
        if (recorded == null || !recorded.startsWith(INCARNATION)) {
            return !ALL_FLUSHED.equals(recorded);
        }
        String now = disk.incarnation(directory);
        return now == null || bootOf(now).equals(bootOf(recorded));
    }

    private static String bootOf(String incarnation) {
        int end = incarnation.indexOf(' ', INCARNATION.length());
        return end < 0 ? incarnation : incarnation.substring(0, end);
    }

    /// Records the current [Disk#incarnation]. An up-to-date file is not rewritten, because a crash
    /// during the rewrite would leave it invalid.
    public static void write(Disk disk, Path directory) throws IOException {
        if (isValid(disk, directory)) {
            return;
        }
        String now = disk.incarnation(directory);
        if (now == null) {
            delete(disk, directory);
            return;
        }
        write(disk, directory, now);
    }

    /// Records that the next startup must verify and rewrite all unflushed data.
    public static void writesFailed(Disk disk, Path directory) throws IOException {
        write(disk, directory, WRITES_FAILED);
    }

    /// Records that everything in the directory has been flushed.
    public static void allFlushed(Disk disk, Path directory) throws IOException {
        write(disk, directory, ALL_FLUSHED);
    }

    private static void write(Disk disk, Path directory, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        try (DiskFile file = disk.open(directory.resolve(FILE_NAME), Disk.Access.WRITE)) {
            file.truncate(0);
            file.write(ByteBuffer.wrap(content), 0);
        }
    }

    private static void delete(Disk disk, Path directory) throws IOException {
        disk.delete(directory.resolve(FILE_NAME));
    }
}
