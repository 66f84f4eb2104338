package dev.odradek.raft.simulation;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedQuorumCode {
    private PlantedQuorumCode() {}

    public static void writeWithoutFlush(Disk disk, Path file, byte[] content) throws IOException {
        disk.stage(file, content, false);
        disk.rename(Disk.staged(file), file);
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            disk.syncDirectory(parent);
        }
    }

    public static void writeWithoutSync(Disk disk, Path file, byte[] content) throws IOException {
        disk.stage(file, content, true);
        disk.rename(Disk.staged(file), file);
    }
}
