package dev.odradek.broker.logging;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A log file that rolls over with the first line of each hour. The old file is renamed after the
/// hour of its lines, as in `server.log.2026-11-22-00`. Nothing is overwritten.
///
/// Several processes may share a file: each appends whole lines, and one of them renames it.
final class HourlyFile {
    private static final DateTimeFormatter HOUR =
            DateTimeFormatter.ofPattern("yyyy-MM-dd-HH", Locale.ROOT);

    private final Path path;
    private final ZoneId zone;
    private final Consumer<IOException> onRenameFailure;

    /// If a line's time is more than this before the end of the file's hour, the clock is assumed
    /// to have been reset and the file rolls over.
    private static final Duration CLOCK_BACK_MAX = Duration.ofHours(2);

    /// A stream rather than a channel, because interrupting a thread while it logs would close a
    /// channel.
    private @Nullable OutputStream out;

    /// Whether the last line may have been written only partially.
    private boolean hasPartialLine;

    private String hour = "";
    private Instant hourEnds = Instant.MIN;

    /// @param zone the time zone for the hourly rotation and the names of rotated files
    /// @param onRenameFailure receives the error if a rename fails; the file is then used for
    ///   another hour
    HourlyFile(Path path, ZoneId zone, Consumer<IOException> onRenameFailure) {
        this.path = path;
        this.zone = zone;
        this.onRenameFailure = onRenameFailure;
    }

    Path path() {
        return path;
    }

    /// Opens the file. A file left by an earlier process is continued unless its last line is from
    /// another hour.
    ///
    /// @param now the time of the next line
    void open(Instant now) throws IOException {
        boolean hasLines = Files.exists(path) && Files.size(path) > 0;
        startHour(hasLines ? Files.getLastModifiedTime(path).toInstant() : now);
        out = new FileOutputStream(path.toFile(), true);
    }

    /// Appends a line without buffering.
    ///
    /// @param now the time of the line
    /// @throws IOException if the write fails; the next call reopens the file
    void write(byte[] line, Instant now) throws IOException {
        if (out == null) {
            open(now);
        }
        boolean clockWasReset = now.plus(CLOCK_BACK_MAX).isBefore(hourEnds);
        if (clockWasReset || !now.isBefore(hourEnds)) {
            close();
            rename();
            startHour(now);
        }
        OutputStream current = out == null ? new FileOutputStream(path.toFile(), true) : out;
        out = current;
        try {
            if (hasPartialLine) {
                current.write('\n');
                hasPartialLine = false;
            }
            current.write(line);
        } catch (IOException e) {
            hasPartialLine = true;
            close();
            throw e;
        }
    }

    private void rename() {
        Path old = path.resolveSibling(path.getFileName() + "." + hour);
        try {
            // The target exists if another process renamed the file first, or if clocks went back
            // an hour.
            if (!Files.exists(old)) {
                Files.move(path, old);
            }
        } catch (NoSuchFileException _) {
            // Another process moved or deleted the file.
        } catch (IOException e) {
            onRenameFailure.accept(e);
        }
    }

    private void startHour(Instant time) {
        ZonedDateTime begin = time.atZone(zone).truncatedTo(ChronoUnit.HOURS);
        hour = HOUR.format(begin);
        hourEnds = begin.plusHours(1).toInstant();
    }

    void close() throws IOException {
        OutputStream closing = out;
        out = null;
        if (closing != null) {
            closing.close();
        }
    }
}
