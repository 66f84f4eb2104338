package dev.odradek.broker.logging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Limits the size of the files that [HourlyFile]s have rolled. Other files, such as those that an
/// operator has compressed or renamed, neither count nor are deleted.
///
/// @param names the names of the current files
record RolledFiles(Path directory, List<String> names, long bytesMax) {
    private static final Pattern HOUR = Pattern.compile("\\d{4}(-\\d\\d){3}");

    /// Deletes the oldest files until the rest fits the limit.
    void trim() throws IOException {
        List<Path> newestFirst;
        try (Stream<Path> files = Files.list(directory)) {
            newestFirst =
                    files.filter(this::isRolled)
                            .sorted(Comparator.comparing(RolledFiles::hour).reversed())
                            .toList();
        }
        long bytes = 0;
        for (Path file : newestFirst) {
            try {
                bytes += Files.size(file);
                if (bytes > bytesMax) {
                    Files.delete(file);
                }
            } catch (NoSuchFileException _) {
                // Another process has deleted it.
            }
        }
    }

    private boolean isRolled(Path file) {
        String hour = hour(file);
        return HOUR.matcher(hour).matches()
                && names.stream().anyMatch(name -> file.endsWith(name + "." + hour))
                && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
    }

    private static String hour(Path file) {
        String path = file.toString();
        return path.substring(path.lastIndexOf('.') + 1);
    }
}
