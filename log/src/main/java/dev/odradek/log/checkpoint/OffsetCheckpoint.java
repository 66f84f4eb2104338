package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A file with one offset per partition of a log directory. Source: Kafka 4.3.1
/// OffsetCheckpointFile.
public enum OffsetCheckpoint {
    /// The offset below which the log has been flushed.
    RECOVERY_POINT("recovery-point-offset-checkpoint"),
    /// The log start offset, if the log is tiered or starts above its first base offset.
    LOG_START("log-start-offset-checkpoint"),
    /// The high watermark.
    HIGH_WATERMARK("replication-offset-checkpoint"),
    /// The offset up to which the log has been compacted.
    CLEANER("cleaner-offset-checkpoint");

    private final String fileName;

    OffsetCheckpoint(String fileName) {
        this.fileName = fileName;
    }

    public String fileName() {
        return fileName;
    }

    /// @return the offsets by partition; empty if the file does not exist
    /// @throws CorruptCheckpointException if the file is malformed
    public Map<TopicPartition, Long> read(Disk disk, Path logDirectory) throws IOException {
        Path file = logDirectory.resolve(fileName);
        return parse(file, disk.exists(file) ? disk.read(file) : new byte[0]);
    }

    /// Like [#read], with the entries of the [CheckpointJournal], which Kafka does not see.
    public Map<TopicPartition, Long> readWithJournal(Disk disk, Path logDirectory)
            throws IOException {
        Map<TopicPartition, Long> offsets = read(disk, logDirectory);
        new CheckpointJournal(disk, logDirectory, this, disk.list(logDirectory)).applyTo(offsets);
        return offsets;
    }

    /// Like [#read], for content that has already been read from `file`.
    public static Map<TopicPartition, Long> parse(Path file, byte[] content)
            throws CorruptCheckpointException {
        var offsets = new HashMap<TopicPartition, Long>();
        int line = 2;
        for (String[] fields : CheckpointText.parse(file, content, 3)) {
            line++;
            long partition = CheckpointText.number(file, line, fields[1]);
            long offset = CheckpointText.number(file, line, fields[2]);
            offsets.put(new TopicPartition(fields[0], (int) partition), offset);
        }
        return offsets;
    }

    /// Durably replaces the file.
    public void write(Disk disk, Path logDirectory, Map<TopicPartition, Long> offsets)
            throws IOException {
        CheckpointText.write(disk, logDirectory.resolve(fileName), lines(offsets));
    }

    static byte[] encode(Map<TopicPartition, Long> offsets) {
        return CheckpointText.content(lines(offsets));
    }

    private static List<String> lines(Map<TopicPartition, Long> offsets) {
        List<String> lines = new ArrayList<>(offsets.size());
        offsets.forEach((partition, offset) ->
                lines.add(partition.topic() + " " + partition.partition() + " " + offset));
        return lines;
    }
}
