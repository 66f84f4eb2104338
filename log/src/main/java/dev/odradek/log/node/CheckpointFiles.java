package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.log.checkpoint.CheckpointJournal;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.LogStartCopy;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.verify.StateFile;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads, writes and repairs the offset checkpoints of a log directory. The caller serializes the
/// calls.
final class CheckpointFiles {
    private static final Logger log = LoggerFactory.getLogger(CheckpointFiles.class);

    private final Disk disk;
    private final Path directory;
    private final Map<OffsetCheckpoint, CheckpointJournal> journals =
            new EnumMap<>(OffsetCheckpoint.class);

    /// @param fileNames those in the directory
    CheckpointFiles(Disk disk, Path directory, List<String> fileNames) {
        this.disk = disk;
        this.directory = directory;
        for (OffsetCheckpoint kind : OffsetCheckpoint.values()) {
            journals.put(kind, new CheckpointJournal(disk, directory, kind, fileNames));
        }
    }

    CheckpointJournal journal(OffsetCheckpoint checkpoint) {
        return Objects.requireNonNull(journals.get(checkpoint));
    }

    /// Reads a checkpoint, and merges its journal into it.
    ///
    /// @return null if the file is missing or corrupt
    @Nullable Map<TopicPartition, Long> read(OffsetCheckpoint checkpoint) throws IOException {
        Map<TopicPartition, Long> copy =
                checkpoint == OffsetCheckpoint.LOG_START
                        ? LogStartCopy.read(disk, directory)
                        : null;
        Map<TopicPartition, Long> offsets = copy == null ? readFile(checkpoint) : copy;

        if (offsets != null && (copy != null || journal(checkpoint).exists())) {
            journal(checkpoint).applyTo(offsets);
            unlessFull(() -> repair(checkpoint, offsets));
        }
        return offsets;
    }

    private @Nullable Map<TopicPartition, Long> readFile(OffsetCheckpoint checkpoint)
            throws IOException {
        try {
            Map<TopicPartition, Long> offsets = checkpoint.read(disk, directory);
            return disk.exists(path(checkpoint)) ? offsets : null;
        } catch (CorruptCheckpointException e) {
            log.warn(
                    "Ignoring corrupt checkpoint file {}, as if it were empty: {}",
                    path(checkpoint),
                    e.getMessage());
            return null;
        }
    }

    void write(OffsetCheckpoint checkpoint, Map<TopicPartition, Long> offsets) throws IOException {
        journal(checkpoint).close();
        checkpoint.write(disk, directory, offsets);
        journal(checkpoint).reopen();
        if (needsCopy(checkpoint, offsets)) {
            unlessFull(() -> LogStartCopy.write(disk, directory, offsets));
        }
    }

    /// Rewrites a checkpoint that has a journal. On a full disk, both stay valid as they are.
    void mergeJournal(OffsetCheckpoint checkpoint, Map<TopicPartition, Long> offsets)
            throws IOException {
        if (journal(checkpoint).exists()) {
            unlessFull(() -> write(checkpoint, offsets));
        }
    }

    /// Rewrites a checkpoint if the device does not have `offsets`, and renews a lost copy.
    ///
    /// @return the number of repaired files
    int scrub(OffsetCheckpoint checkpoint, Map<TopicPartition, Long> offsets) throws IOException {
        int repaired = repair(checkpoint, offsets);
        if (needsCopy(checkpoint, offsets) && LogStartCopy.read(disk, directory) == null) {
            LogStartCopy.write(disk, directory, offsets);
        }
        return repaired;
    }

    private int repair(OffsetCheckpoint checkpoint, Map<TopicPartition, Long> offsets)
            throws IOException {
        if (journal(checkpoint).exists()) {
            mergeJournal(checkpoint, offsets);
            return 0;
        }
        Path file = path(checkpoint);
        return new StateFile(disk, file, read -> OffsetCheckpoint.parse(file, read).equals(offsets))
                .repair(() -> write(checkpoint, offsets));
    }

    private static boolean needsCopy(
            OffsetCheckpoint checkpoint, Map<TopicPartition, Long> offsets) {
        return checkpoint == OffsetCheckpoint.LOG_START && !offsets.isEmpty();
    }

    /// The next scrub repeats a write that a full disk has prevented.
    private void unlessFull(StateFile.Rewrite write) throws IOException {
        try {
            write.run();
        } catch (IOException e) {
            if (!DiskFailureKind.of(e).isTransient()) {
                throw e;
            }
            log.debug("Could not renew a checkpoint of {}: {}", directory, e.toString());
        }
    }

    private Path path(OffsetCheckpoint checkpoint) {
        return directory.resolve(checkpoint.fileName());
    }
}
