package dev.odradek.benchmarks.measure;

import dev.odradek.compat.harness.Child;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The block device that holds a directory. Its counters include the writes of all processes.
/// Source: the kernel's `Documentation/block/stat.rst`.
public final class BlockDevice {
    private static final int WRITES_FIELD = 4;
    private static final int SECTORS_WRITTEN_FIELD = 6;
    private static final long SECTOR_BYTES = 512;

    private final Path directory;
    private final Path counters;

    /// Completed write requests, and their bytes.
    public record Writes(long count, long bytes) {
        public Writes minus(Writes earlier) {
            return new Writes(count - earlier.count, bytes - earlier.bytes);
        }
    }

    /// @param directory a directory on the device, which also receives the output of commands
    /// @throws IllegalStateException if its file system is not on a block device
    public BlockDevice(Path directory) {
        this.directory = directory;
        String number =
                run("findmnt", "--noheadings", "--output", "MAJ:MIN", "--target", ".").strip();
        this.counters = Path.of("/sys/dev/block", number, "stat");
        if (!Files.exists(counters)) {
            throw new IllegalStateException(directory + " is not on a block device");
        }
    }

    /// Writes the file system's dirty pages to the device.
    public void sync() {
        run("sync", "--file-system", ".");
    }

    /// Returns the total writes since boot.
    public Writes writes() {
        try {
            String[] fields = Files.readString(counters).strip().split(" +", -1);
            return new Writes(
                    Long.parseLong(fields[WRITES_FIELD]),
                    SECTOR_BYTES * Long.parseLong(fields[SECTORS_WRITTEN_FIELD]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String run(String... command) {
        Child.Ended ended = Child.run(directory, Map.of(), List.of(command));
        if (ended.status() != 0) {
            throw new IllegalStateException(command[0] + " failed: " + ended.lines());
        }
        return ended.out();
    }
}
