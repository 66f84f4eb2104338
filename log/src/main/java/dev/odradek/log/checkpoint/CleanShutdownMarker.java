package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileStamp;
import dev.odradek.log.moment.LogMoment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The file `.kafka_cleanshutdown`: `{"version":0,"brokerEpoch":42}`. It is the last thing that a
/// clean shutdown writes to a log directory. Startup deletes it before the first write that a crash
/// could leave incomplete, so a startup that fails earlier leaves it in place. Source: Kafka 4.3.1
/// CleanShutdownFileHandler.
public final class CleanShutdownMarker {
    public static final String FILE_NAME = ".kafka_cleanshutdown";

    private static final Pattern BROKER_EPOCH =
            Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\d{1,19})");

    private CleanShutdownMarker() {}

    public static boolean exists(Disk disk, Path logDirectory) {
        return disk.exists(logDirectory.resolve(FILE_NAME));
    }

    /// Returns the broker epoch at shutdown, or empty if the file is missing or has no epoch.
    /// Releases before 3.8 write an empty file, which still indicates a clean shutdown.
    public static OptionalLong brokerEpoch(Disk disk, Path logDirectory) throws IOException {
        if (!exists(disk, logDirectory)) {
            return OptionalLong.empty();
        }
        byte[] bytes = disk.read(logDirectory.resolve(FILE_NAME));
        Matcher epoch = BROKER_EPOCH.matcher(new String(bytes, StandardCharsets.UTF_8));
        if (!epoch.find()) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(epoch.group(1)));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /// Durably writes the marker to a temporary file. Call [#commit] next.
    ///
    /// @param brokerEpoch -1 if the broker never registered
    /// @return the content of the marker
    public static byte[] stage(Disk disk, Path logDirectory, long brokerEpoch) throws IOException {
        String text = "{\"version\":0,\"brokerEpoch\":" + brokerEpoch + "}";
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        disk.stage(logDirectory.resolve(FILE_NAME), content, true);
        return content;
    }

    /// Returns the [FileStamp] of the staged file. Renaming the file to the marker does not change
    /// the stamp.
    public static FileStamp staged(Disk disk, Path logDirectory) throws IOException {
        return disk.stamp(Disk.staged(logDirectory.resolve(FILE_NAME)));
    }

    /// Durably renames the staged file to the marker.
    public static void commit(Disk disk, Path logDirectory) throws IOException {
        Path marker = logDirectory.resolve(FILE_NAME);
        disk.rename(Disk.staged(marker), marker);
        disk.syncDirectory(logDirectory);
    }

    /// Returns the [FileStamp] of the marker, or null if there is no marker.
    public static @Nullable FileStamp stamp(Disk disk, Path logDirectory) throws IOException {
        return exists(disk, logDirectory) ? disk.stamp(logDirectory.resolve(FILE_NAME)) : null;
    }

    public static byte[] content(Disk disk, Path logDirectory) throws IOException {
        return disk.read(logDirectory.resolve(FILE_NAME));
    }

    /// Durably deletes the marker, so that a power failure cannot bring it back.
    public static void delete(Disk disk, Path logDirectory) throws IOException {
        if (disk.delete(logDirectory.resolve(FILE_NAME))) {
            LogMoment.CLEAN_SHUTDOWN_MARKER_DELETED.reach();
            disk.syncDirectory(logDirectory);
        }
    }
}
