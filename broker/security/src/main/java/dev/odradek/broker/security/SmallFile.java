package dev.odradek.broker.security;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Files that people make for a node and name in its settings, such as keys and certificates.
public final class SmallFile {
    private static final long BYTES_MAX = 16L * 1024 * 1024;

    private SmallFile() {}

    /// Reads one.
    ///
    /// @throws IOException with the reason for people, which does not name the file
    public static byte[] read(Disk disk, Path path) throws IOException {
        long sizeBytes;
        try {
            sizeBytes = disk.sizeBytes(path);
            if (sizeBytes > 0 && sizeBytes <= BYTES_MAX) {
                return disk.read(path);
            }
        } catch (NoSuchFileException _) {
            throw new IOException("there is no such file");
        } catch (AccessDeniedException _) {
            throw new IOException("user " + System.getProperty("user.name") + " may not read it");
        } catch (IOException e) {
            throw new IOException("it cannot be read: " + e.getMessage(), e);
        }
        // A device or a pipe has no size, and would never end.
        throw new IOException(
                "it has %d bytes, and must have 1 to %d".formatted(sizeBytes, BYTES_MAX));
    }
}
