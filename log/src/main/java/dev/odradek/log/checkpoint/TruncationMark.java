package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/// The file `.odradek-truncating` in a partition directory, which marks a truncation that has
/// started but is not yet durable. Without it, after a process crash during the truncation the next
/// startup would append to a seemingly intact log, and a later power failure could bring back the
/// truncated records. A log with this mark is therefore recovered and synced as after a machine
/// crash. Kafka ignores the file.
///
/// The file need not be durable, because everything is verified after a power failure anyway.
public final class TruncationMark {
    private static final String FILE_NAME = ".odradek-truncating";

    private TruncationMark() {}

    public static void set(Disk disk, Path directory) throws IOException {
        disk.open(directory.resolve(FILE_NAME), Disk.Access.WRITE).close();
    }

    public static boolean isSet(Disk disk, Path directory) throws IOException {
        return disk.exists(directory.resolve(FILE_NAME));
    }

    public static void clear(Disk disk, Path directory) throws IOException {
        disk.delete(directory.resolve(FILE_NAME));
    }
}
