package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/// The empty file `.odradek-incomplete` beside the metadata log. It is durable before a controller
/// removes damaged records, and stays until the log has caught up with a leader's. Kafka ignores
/// it.
public final class IncompleteMark {
    public static final String FILE_NAME = ".odradek-incomplete";

    private IncompleteMark() {}

    static boolean exists(Disk disk, Path directory) {
        return disk.exists(directory.resolve(FILE_NAME));
    }

    static void create(Disk disk, Path directory) throws IOException {
        try (var file = disk.open(directory.resolve(FILE_NAME), Disk.Access.WRITE)) {
            file.force(true);
        }
        disk.syncDirectory(directory);
    }

    static void delete(Disk disk, Path directory) throws IOException {
        disk.delete(directory.resolve(FILE_NAME));
        disk.syncDirectory(directory);
    }
}
