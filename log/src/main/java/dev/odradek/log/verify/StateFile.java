package dev.odradek.log.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A small file that the broker reads only at startup, and can write again from memory or from the
/// log: a checkpoint, a topic ID or a producer snapshot.
public record StateFile(Disk disk, Path path, Test test) {
    private static final Logger log = LoggerFactory.getLogger(StateFile.class);

    @FunctionalInterface
    public interface Test {
        boolean isRight(byte[] content) throws CorruptCheckpointException;
    }

    /// A [Test] that reads the file itself.
    @FunctionalInterface
    public interface Reading {
        boolean isRight() throws IOException;
    }

    @FunctionalInterface
    public interface Rewrite {
        void run() throws IOException;
    }

    /// Returns what is wrong with the content on the device, or null.
    public @Nullable String problem() throws IOException {
        return problem(() -> test.isRight(disk.readDevice(path)));
    }

    /// Like [#problem()], for a file that may be too large to be read at once.
    public static @Nullable String problem(Reading reading) throws IOException {
        try {
            return reading.isRight() ? null : "had the wrong content";
        } catch (NoSuchFileException _) {
            return "was missing";
        } catch (CorruptCheckpointException _) {
            return "was corrupt";
        } catch (IOException e) {
            if (DiskFailureKind.of(e) != DiskFailureKind.BROKEN) {
                throw e;
            }
            return "was unreadable (" + e.getMessage() + ")";
        }
    }

    /// Rewrites the file if it has a [#problem]. The caller keeps other writers out.
    ///
    /// @return the number of repaired files
    public int repair(Rewrite rewrite) throws IOException {
        String problem = problem();
        if (problem == null) {
            return 0;
        }
        rewrite.run();
        log.warn("Repaired {}, which {}. Check the disk, which may be failing", path, problem);
        return 1;
    }
}
