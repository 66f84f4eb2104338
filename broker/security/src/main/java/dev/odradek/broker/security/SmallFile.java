package dev.odradek.broker.security;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads small files that operators provide and name in settings, such as keys and certificates.
public final class SmallFile {
    private static final long MAX_SIZE_BYTES = 16L * 1024 * 1024;

    private SmallFile() {}

    /// Returns the content of a file.
    ///
    /// @throws IOException with a message for operators that does not name the file
    public static byte[] read(Disk disk, Path path) throws IOException {
        long sizeBytes;
        try {
            sizeBytes = disk.sizeBytes(path);
            if (sizeBytes > 0 && sizeBytes <= MAX_SIZE_BYTES) {
                return disk.read(path);
            }
        } catch (NoSuchFileException _) {
            throw new IOException("the file does not exist");
        } catch (AccessDeniedException _) {
            throw new IOException("permission denied for user " + System.getProperty("user.name"));
        } catch (IOException e) {
            throw new IOException("the file could not be read: " + e.getMessage(), e);
        }
        // A device or a pipe reports a size of 0, and reading it might never finish.
        throw new IOException(
                "the file size is %d bytes, but must be between 1 and %d"
                        .formatted(sizeBytes, MAX_SIZE_BYTES));
    }
}
