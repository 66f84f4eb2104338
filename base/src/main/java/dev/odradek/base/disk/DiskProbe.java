package dev.odradek.base.disk;

import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that a directory responds, by writing, flushing and deleting a one-byte file.
public final class DiskProbe {
    private static final Logger log = LoggerFactory.getLogger(DiskProbe.class);

    private DiskProbe() {}

    /// Blocks until the directory has responded. An error counts as a response, because the
    /// partition logs detect and handle I/O errors themselves.
    ///
    /// @param name the file's name without its suffix; concurrent probes need different names
    public static void run(Disk disk, Path directory, String name) {
        Path file = directory.resolve(name);
        try {
            disk.stage(file, new byte[1], true);
            disk.delete(Disk.staged(file));
        } catch (IOException e) {
            log.debug("Probing {} failed: {}", directory, e.toString());
        }
    }
}
