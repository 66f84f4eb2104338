package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The empty file `.odradek-rolled-<offset>` in the directory of a log that is not compacted. The
/// segments before the offset are flushed. Those from it on were written without gaps between them,
/// but may have been closed before their flush. Only this tells a gap that a power failure has left
/// from one that compaction has. Unlike a checkpoint, it moves with the log. Kafka ignores the
/// file.
public final class RollMark {
    public static final long NONE = -1;

    private static final String PREFIX = ".odradek-rolled-";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "([0-9]{1,18})");

    private RollMark() {}

    /// Returns the marked offset among the files of a partition directory, or [#NONE]. A directory
    /// that was copied twice may have several marks.
    public static long offsetIn(List<String> fileNames) {
        return fileNames.stream().mapToLong(RollMark::offsetOf).max().orElse(NONE);
    }

    /// Replaces all marks, without a sync.
    ///
    /// @param offset [#NONE] to remove them
    public static void set(Disk disk, Path directory, long offset) throws IOException {
        for (String fileName : disk.list(directory)) {
            if (offsetOf(fileName) != NONE) {
                disk.delete(directory.resolve(fileName));
            }
        }
        if (offset != NONE) {
            disk.open(directory.resolve(PREFIX + offset), Disk.Access.WRITE).close();
        }
    }

    /// Raises the mark. That needs no sync, because the earlier one is still true.
    ///
    /// @return false if there is no mark at `from`
    public static boolean advance(Disk disk, Path directory, long from, long to)
            throws IOException {
        Path mark = directory.resolve(PREFIX + from);
        boolean exists = disk.exists(mark);
        if (exists) {
            disk.rename(mark, directory.resolve(PREFIX + to));
        }
        return exists;
    }

    private static long offsetOf(String fileName) {
        Matcher name = NAME.matcher(fileName);
        return name.matches() ? Long.parseLong(name.group(1)) : NONE;
    }
}
