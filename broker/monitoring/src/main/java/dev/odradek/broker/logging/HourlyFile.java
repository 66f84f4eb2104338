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

/// A log file that begins anew with the first line of each hour; what it was is then called
/// `server.log.2026-11-22-00`, by the hour of its lines. Nothing is ever deleted or overwritten.
///
/// Several processes may share a file: each appends whole lines, and one of them renames it.
final class HourlyFile {
    private static final DateTimeFormatter HOUR =
            DateTimeFormatter.ofPattern("yyyy-MM-dd-HH", Locale.ROOT);

    private final Path path;
    private final ZoneId zone;
    private final Consumer<IOException> notRenamed;

    /// A clock that goes back farther has been set, and its hours count anew.
    private static final Duration CLOCK_BACK_MAX = Duration.ofHours(2);

    /// Not a channel, which an interrupt of the thread that logs would close.
    private @Nullable OutputStream out;

    /// Whether the last line may be there in part.
    private boolean isCutOff;

    private String hour = "";
    private Instant hourEnds = Instant.MIN;

    /// @param zone whose hours count
    /// @param notRenamed takes why a file goes on for another hour
    HourlyFile(Path path, ZoneId zone, Consumer<IOException> notRenamed) {
        this.path = path;
        this.zone = zone;
        this.notRenamed = notRenamed;
    }

    Path path() {
        return path;
    }

    /// Goes on with a file that an earlier process left, unless its last line is of another hour.
    ///
    /// @param now time of the next line
    void open(Instant now) throws IOException {
        boolean hasLines = Files.exists(path) && Files.size(path) > 0;
        enter(hasLines ? Files.getLastModifiedTime(path).toInstant() : now);
        out = new FileOutputStream(path.toFile(), true);
    }

    /// Appends a line, which is in the file when this returns.
    ///
    /// @param now time of the line
    /// @throws IOException when it is not; the next call opens the file again
    void write(byte[] line, Instant now) throws IOException {
        if (out == null) {
            open(now);
        }
        boolean isBack = now.plus(CLOCK_BACK_MAX).isBefore(hourEnds);
        if (isBack || !now.isBefore(hourEnds)) {
            close();
            rename();
            enter(now);
        }
        OutputStream current = out == null ? new FileOutputStream(path.toFile(), true) : out;
        out = current;
        try {
            if (isCutOff) {
                current.write('\n');
                isCutOff = false;
            }
            current.write(line);
        } catch (IOException e) {
            isCutOff = true;
            close();
            throw e;
        }
    }

    private void rename() {
        Path old = path.resolveSibling(path.getFileName() + "." + hour);
        try {
            // It is there when another process was first, or when clocks went back an hour.
            if (!Files.exists(old)) {
                Files.move(path, old);
            }
        } catch (NoSuchFileException _) {
            // Taken away by somebody else.
        } catch (IOException e) {
            notRenamed.accept(e);
        }
    }

    private void enter(Instant time) {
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
