package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/// Operations on directory trees.
public final class Folders {
    private Folders() {}

    /// Deletes a directory recursively, if it exists.
    public static void deleteTree(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        for (Path path : walk(directory).stream().sorted(Comparator.reverseOrder()).toList()) {
            try {
                Files.delete(path);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /// Returns `directory` and all files and directories below it, sorted.
    public static List<Path> walk(Path directory) {
        try (var paths = Files.walk(directory)) {
            return paths.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the regular files below a directory, while another process may be deleting some.
    public static List<Path> files(Path directory) {
        while (true) {
            try {
                return walk(directory).stream().filter(Files::isRegularFile).toList();
            } catch (UncheckedIOException e) {
                // A file that is deleted during the walk invalidates the listing.
                if (!(e.getCause() instanceof NoSuchFileException gone)
                        || directory.toString().equals(gone.getFile())) {
                    throw e;
                }
            }
        }
    }
}
