package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.recover.LogManifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/// Deletes the checkpoints from which a stopped broker would learn of its remote records.
final class LostCheckpoints {
    private LostCheckpoints() {}

    /// Deletes each log start offset checkpoint, and each leader epoch checkpoint of a topic that
    /// is not internal, with a probability of three quarters.
    static void deleteSome(Disk disk, List<Path> logDirs, SplittableRandom random) {
        try {
            for (Path logDir : logDirs) {
                if (random.nextInt(4) > 0) {
                    disk.delete(logDir.resolve(OffsetCheckpoint.LOG_START.fileName()));
                    // The manifest of the clean shutdown has the same offsets.
                    disk.delete(logDir.resolve(LogManifest.FILE_NAME));
                }
                for (String name : disk.list(logDir).stream().sorted().toList()) {
                    Path log = logDir.resolve(name);
                    if (!name.startsWith("__") && disk.isDirectory(log) && random.nextInt(4) > 0) {
                        disk.delete(log.resolve(EpochCheckpoint.FILE_NAME));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
