package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.epoch.EpochEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The file `leader-epoch-checkpoint` of a partition. Source: Kafka 4.3.1
/// LeaderEpochCheckpointFile.
public final class EpochCheckpoint {
    public static final String FILE_NAME = "leader-epoch-checkpoint";

    private EpochCheckpoint() {}

    /// @return the entries in file order; empty if the file does not exist
    /// @throws CorruptCheckpointException if the file is malformed
    public static List<EpochEntry> read(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        return entries(file, CheckpointText.read(disk, file, 2));
    }

    /// Like [#read], but distinguishes a log without epochs from a file that has lost them.
    ///
    /// @return null if the file is missing or empty
    /// @throws CorruptCheckpointException also if the file is cut short
    public static @Nullable List<EpochEntry> readIfPresent(Disk disk, Path directory)
            throws IOException {
        Path file = directory.resolve(FILE_NAME);
        byte[] content = disk.exists(file) ? disk.read(file) : new byte[0];
        if (content.length == 0) {
            return null;
        }
        List<EpochEntry> entries = entries(file, CheckpointText.parse(file, content, 2));
        if (content.length < encode(entries).length) {
            throw new CorruptCheckpointException(
                    file, entries.size() + 2, "a complete line", "the end of the file");
        }
        return entries;
    }

    /// Like [#read], for the copy of the file that is stored with a remote segment.
    public static List<EpochEntry> decode(byte[] content) throws CorruptCheckpointException {
        Path name = Path.of(FILE_NAME);
        return entries(name, CheckpointText.parse(name, content, 2));
    }

    /// Returns the content of a file with these entries.
    public static byte[] encode(List<EpochEntry> entries) {
        return CheckpointText.content(lines(entries));
    }

    private static List<EpochEntry> entries(Path file, List<String[]> lines)
            throws CorruptCheckpointException {
        var entries = new ArrayList<EpochEntry>();
        int line = 2;
        for (String[] fields : lines) {
            line++;
            entries.add(
                    new EpochEntry(
                            (int) CheckpointText.number(file, line, fields[0]),
                            CheckpointText.number(file, line, fields[1])));
        }
        return entries;
    }

    /// Durably replaces the file.
    public static void write(Disk disk, Path directory, List<EpochEntry> entries)
            throws IOException {
        CheckpointText.write(disk, directory.resolve(FILE_NAME), lines(entries));
    }

    /// Writes the replacement to a temporary file, without syncing. Call [#commit] once that file
    /// is durable.
    public static void stage(Disk disk, Path directory, List<EpochEntry> entries)
            throws IOException {
        CheckpointText.stage(disk, directory.resolve(FILE_NAME), lines(entries));
    }

    /// Replaces the file with the staged file. The change is durable once the directory is synced.
    public static void commit(Disk disk, Path directory) throws IOException {
        CheckpointText.commit(disk, directory.resolve(FILE_NAME));
    }

    private static List<String> lines(List<EpochEntry> entries) {
        List<String> lines = new ArrayList<>(entries.size());
        for (EpochEntry entry : entries) {
            lines.add(entry.epoch() + " " + entry.startOffset());
        }
        return lines;
    }
}
