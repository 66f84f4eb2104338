package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Durably renames partition directories within their log directory, and deletes them.
final class PartitionRenames {
    private static final Logger log = LoggerFactory.getLogger(PartitionRenames.class);

    private final Disk disk;
    private final RandomGenerator random;
    private final RenameByCopy byCopy;
    private final List<LogDirectory> directories;

    PartitionRenames(LogEnvironment environment, List<LogDirectory> directories) {
        this.disk = environment.disk();
        this.random = environment.random();
        this.byCopy = new RenameByCopy(disk);
        this.directories = directories;
    }

    /// Returns a unique directory name.
    String uniqueName(TopicPartition partition, Purpose purpose) {
        return PartitionDirectoryName.name(
                partition, purpose, random.nextLong(), random.nextLong());
    }

    /// Closes a log without flushing and renames its directory to a unique name for `purpose`.
    ///
    /// @return the new path, which may not exist if the purpose is deletion
    Path closeAndRename(PartitionLog renamed, Purpose purpose) {
        renamed.maintenance().abandon();
        Path from = renamed.directory();
        Path to = from.resolveSibling(uniqueName(renamed.topicPartition(), purpose));
        try {
            rename(from, to, purpose != Purpose.DELETE);
            return to;
        } catch (IOException e) {
            throw new LogFailureException(from, "failed to rename the directory to " + to, e);
        }
    }

    /// @param to a sibling of `from`
    void rename(Path from, Path to) throws IOException {
        rename(from, to, true);
    }

    private void rename(Path from, Path to, boolean keepContent) throws IOException {
        try {
            disk.rename(from, to);
        } catch (AtomicMoveNotSupportedException _) {
            renameByCopy(from, to, keepContent);
            return;
        }
        Path parent = from.getParent();
        if (parent != null) {
            disk.syncDirectory(parent);
        }
    }

    private void renameByCopy(Path from, Path to, boolean keepContent) throws IOException {
        log.info(
                "The file system cannot rename partition directory {}, which is expected for"
                        + " directories in a container image (overlayfs). {}",
                from,
                keepContent
                        ? "Copying it to the new name"
                        : "It was being renamed for deletion, so it is deleted now");
        try {
            if (keepContent) {
                var named = PartitionDirectoryName.parse(String.valueOf(from.getFileName()));
                TopicPartition partition = Objects.requireNonNull(named).partition();
                byCopy.rename(from, from.resolveSibling(uniqueName(partition, Purpose.DELETE)), to);
            } else {
                byCopy.remove(from);
            }
        } catch (RenameByCopy.UnfinishedException e) {
            for (LogDirectory each : directories) {
                if (each.path().equals(from.getParent())) {
                    each.health().failed(String.valueOf(e.getMessage()));
                }
            }
            throw e;
        }
    }

    /// Deletes a partition directory after `delayMs`, on a worker of its log directory.
    void deleteLater(long delayMs, Path path) {
        schedule(delayMs, path, () -> deleteTree(path));
    }

    /// Runs `task` on a worker of the log directory that contains the partition directory `path`.
    void schedule(long delayMs, Path path, Runnable task) {
        for (LogDirectory each : directories) {
            if (each.path().equals(path.getParent())) {
                each.io().schedule(delayMs, task);
            }
        }
    }

    void deleteTree(Path path) {
        try {
            disk.deleteTree(path);
            log.info("Deleted partition directory {}", path);
        } catch (IOException e) {
            log.warn("Failed to delete {}; the next startup will retry: {}", path, e.toString());
        }
    }
}
