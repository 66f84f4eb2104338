package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The partitions of deleted topics that may still have remote segments, each with its topic ID.
/// Kafka ignores this file.
public final class RemoteDeletionsFile {
    public static final String NAME = ".odradek-remote-deletions";

    private RemoteDeletionsFile() {}

    /// @return empty if the file does not exist
    /// @throws CorruptCheckpointException if the file is malformed
    public static List<RemotePartitionId> read(Disk disk, Path logDirectory) throws IOException {
        Path file = logDirectory.resolve(NAME);
        List<RemotePartitionId> partitions = new ArrayList<>();
        int line = 2;
        for (String[] fields : CheckpointText.read(disk, file, 3)) {
            line++;
            int index = (int) CheckpointText.number(file, line, fields[1]);
            try {
                partitions.add(
                        new RemotePartitionId(
                                Uuid.parse(fields[2]), new TopicPartition(fields[0], index)));
            } catch (IllegalArgumentException _) {
                throw new CorruptCheckpointException(file, line, "a topic ID", fields[2]);
            }
        }
        return partitions;
    }

    /// Durably replaces the file.
    public static void write(Disk disk, Path logDirectory, List<RemotePartitionId> partitions)
            throws IOException {
        CheckpointText.write(
                disk,
                logDirectory.resolve(NAME),
                partitions.stream()
                        .map(id -> id.topic() + " " + id.partition() + " " + id.topicId())
                        .toList());
    }
}
