package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The file `partition.metadata`, which binds a partition directory to a topic ID:
///
/// ```
/// version: 0
/// topic_id: AAAAAAAAAAAAAAAAAAAAAQ
/// ```
///
/// Source: Kafka 4.3.1 PartitionMetadataFile.
public final class PartitionMetadata {
    public static final String FILE_NAME = "partition.metadata";

    private PartitionMetadata() {}

    /// @return the topic ID, or null if the file does not exist
    /// @throws CorruptCheckpointException if the file is malformed
    public static @Nullable Uuid read(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        return disk.exists(file) ? parse(file, disk.read(file)) : null;
    }

    /// Like [#read], for content that has already been read from `file`.
    public static Uuid parse(Path file, byte[] content) throws CorruptCheckpointException {
        String text = new String(content, StandardCharsets.UTF_8);
        String[] lines = text.split("\n", -1);
        if (lines.length < 2) {
            throw new CorruptCheckpointException(file, 1, "two lines", text);
        }
        if (!field(lines[0], "version").equals("0")) {
            throw new CorruptCheckpointException(file, 1, "version: 0", lines[0]);
        }
        try {
            Uuid id = Uuid.parse(field(lines[1], "topic_id"));
            if (!id.equals(Uuid.ZERO)) {
                return id;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, with the line.
        }
        throw new CorruptCheckpointException(file, 2, "a valid topic_id", lines[1]);
    }

    /// Durably writes the file.
    public static void write(Disk disk, Path directory, Uuid topicId) throws IOException {
        disk.writeAtomically(directory.resolve(FILE_NAME), content(topicId));
    }

    /// Creates the file without syncing it. After a crash it may be complete, missing or
    /// unreadable.
    public static void writeUnforced(Disk disk, Path directory, Uuid topicId) throws IOException {
        Path path = directory.resolve(FILE_NAME);
        try (DiskFile file = disk.open(path, Disk.Access.CREATE)) {
            file.write(ByteBuffer.wrap(content(topicId)), 0);
        } catch (IOException e) {
            // Delete the partial file, because it would prevent Apache Kafka from starting on the
            // directory.
            try {
                disk.delete(path);
            } catch (IOException deleteFailure) {
                e.addSuppressed(deleteFailure);
            }
            throw e;
        }
    }

    private static byte[] content(Uuid topicId) {
        return ("version: 0\ntopic_id: " + topicId).getBytes(StandardCharsets.UTF_8);
    }

    /// Syncs the file, but not its directory entry. Does nothing if the file does not exist.
    ///
    /// @param mayHideFailedWrites whether the page cache may hold content whose writeback failed
    public static void force(Disk disk, Path directory, boolean mayHideFailedWrites)
            throws IOException {
        Path file = directory.resolve(FILE_NAME);
        try {
            if (mayHideFailedWrites) {
                disk.rewriteAndForce(file, 0);
            } else {
                disk.force(file);
            }
        } catch (NoSuchFileException e) {
            // The directory was created by a release without topic IDs.
        }
    }

    /// Durably deletes the file.
    public static void delete(Disk disk, Path directory) throws IOException {
        disk.delete(directory.resolve(FILE_NAME));
        disk.syncDirectory(directory);
    }

    private static String field(String line, String name) {
        int colon = line.indexOf(':');
        return colon >= 0 && line.substring(0, colon).strip().equals(name)
                ? line.substring(colon + 1).strip()
                : "";
    }
}
