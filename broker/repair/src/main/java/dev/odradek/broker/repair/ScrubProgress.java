package dev.odradek.broker.repair;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The file `.odradek-scrub` of a log directory, from which a scrub resumes after a restart: one
/// line with a version and the four numbers of this record. Kafka ignores it. It is not synced,
/// because a scrub without it merely starts over.
///
/// @param startMs when the latest scrub began, in epoch ms, or [#NEVER]
/// @param completedMs when a scrub last ended, or [#NEVER]
/// @param rank the place of the current log in the order of the scrub, or [#DONE]
/// @param offset the lowest base offset of the segments that remain in that log
record ScrubProgress(long startMs, long completedMs, long rank, long offset) {
    static final long NEVER = -1;
    static final long DONE = -1;
    static final ScrubProgress NONE = new ScrubProgress(NEVER, NEVER, DONE, 0);

    static final String FILE_NAME = ".odradek-scrub";
    private static final Pattern LINE = Pattern.compile("0" + " (-1|\\d{1,18})".repeat(4) + "\n");

    /// @return [#NONE] if the file is missing or invalid
    static ScrubProgress read(Disk disk, Path directory) throws IOException {
        Matcher line;
        try {
            line =
                    LINE.matcher(
                            new String(
                                    disk.read(directory.resolve(FILE_NAME)),
                                    StandardCharsets.US_ASCII));
        } catch (NoSuchFileException e) {
            return NONE;
        }
        return line.matches()
                ? new ScrubProgress(
                        Long.parseLong(line.group(1)),
                        Long.parseLong(line.group(2)),
                        Long.parseLong(line.group(3)),
                        Long.parseLong(line.group(4)))
                : NONE;
    }

    void write(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        String line = "0 " + startMs + " " + completedMs + " " + rank + " " + offset + "\n";
        disk.stage(file, line.getBytes(StandardCharsets.US_ASCII), false);
        disk.rename(Disk.staged(file), file);
    }

    boolean isRunning() {
        return rank != DONE;
    }

    /// Returns the time until the next scrub. A start in the future shows that the clock was wrong.
    long dueInMs(long nowMs, long intervalMs) {
        return isRunning() || startMs == NEVER || startMs > nowMs
                ? 0
                : Math.max(0, intervalMs - (nowMs - startMs));
    }

    ScrubProgress startedAt(long nowMs) {
        return new ScrubProgress(nowMs, completedMs, 0, 0);
    }

    ScrubProgress at(long newRank, long newOffset) {
        return new ScrubProgress(startMs, completedMs, newRank, newOffset);
    }

    ScrubProgress completedAt(long nowMs) {
        return new ScrubProgress(startMs, nowMs, DONE, 0);
    }
}
