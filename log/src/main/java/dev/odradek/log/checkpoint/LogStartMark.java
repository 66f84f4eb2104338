package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The empty file `.odradek-start-<offset>` in a partition directory, which stands in for the
/// checkpoint of the log start offset on a full disk: a name needs no data block. Kafka ignores the
/// file.
public final class LogStartMark {
    private static final String PREFIX = ".odradek-start-";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "([0-9]{1,18})");

    private LogStartMark() {}

    /// Returns the marked offset among the files of a partition directory, or 0 if there is none.
    public static long offsetIn(List<String> fileNames) {
        return fileNames.stream().mapToLong(LogStartMark::offsetOf).max().orElse(0);
    }

    /// Durably replaces the mark.
    ///
    /// @param offset 0 to remove it
    public static void set(Disk disk, Path directory, long offset) throws IOException {
        if (offset > 0) {
            disk.open(directory.resolve(PREFIX + offset), Disk.Access.WRITE).close();
            disk.syncDirectory(directory);
        }
        for (String fileName : disk.list(directory)) {
            long marked = offsetOf(fileName);
            if (marked > 0 && marked != offset) {
                disk.delete(directory.resolve(fileName));
            }
        }
        disk.syncDirectory(directory);
    }

    private static long offsetOf(String fileName) {
        Matcher name = NAME.matcher(fileName);
        return name.matches() ? Long.parseLong(name.group(1)) : 0;
    }
}
