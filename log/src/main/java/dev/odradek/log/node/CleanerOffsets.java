package dev.odradek.log.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.compact.CleanableLog;
import dev.odradek.log.compact.CleanerCheckpoints;
import dev.odradek.log.compact.LogSnapshot;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The offset up to which each log has been compacted. It is kept in memory and in the
/// `cleaner-offset-checkpoint` of the log's directory, where a [CheckpointUpdater] makes each
/// change durable.
///
/// This object's monitor guards the offsets in memory. All directories share that monitor, so it is
/// never held while a file is written; each directory's own monitor serializes the writes.
final class CleanerOffsets implements CleanerCheckpoints {
    private static final Logger log = LoggerFactory.getLogger(CleanerOffsets.class);

    private final List<LogDirectory> directories;
    private final Function<TopicPartition, @Nullable PartitionLog> logs;
    private final Function<TopicPartition, @Nullable PartitionLog> futures;

    @GuardedBy("this")
    private final Map<LogDirectory, Map<TopicPartition, Long>> offsets = new LinkedHashMap<>();

    private final Map<LogDirectory, CheckpointUpdater> updaters = new HashMap<>();

    /// Reads the checkpoint files. An entry for an unknown log is dropped, and one beyond its log's
    /// end offset is reset, on disk too: it would look valid again once a log has grown.
    ///
    /// @param logs looks up the current log of a partition
    /// @param futures looks up the future log of a partition
    CleanerOffsets(
            List<LogDirectory> directories,
            Function<TopicPartition, @Nullable PartitionLog> logs,
            Function<TopicPartition, @Nullable PartitionLog> futures) {
        this.directories = directories;
        this.logs = logs;
        this.futures = futures;
        for (LogDirectory directory : directories) {
            var found = new HashMap<TopicPartition, Long>();
            try {
                found.putAll(directory.read(OffsetCheckpoint.CLEANER));
            } catch (IOException e) {
                log.warn(
                        "Failed to read {}; the logs in this directory will be cleaned from"
                                + " their start: {}",
                        directory.path().resolve(OffsetCheckpoint.CLEANER.fileName()),
                        e.toString());
            }
            Map<TopicPartition, Long> valid = validEntries(directory, found);
            offsets.put(directory, valid);
            updaters.put(
                    directory,
                    new CheckpointUpdater(
                            directory, OffsetCheckpoint.CLEANER, new Entries(directory)));
            if (!valid.equals(found)) {
                writeIfPossible(directory);
            }
        }
    }

    private Map<TopicPartition, Long> validEntries(
            LogDirectory directory, Map<TopicPartition, Long> found) {
        var valid = new HashMap<TopicPartition, Long>();
        found.forEach((partition, offset) -> {
            for (var lookup : List.of(futures, logs)) {
                if (lookup.apply(partition) instanceof PartitionLog each
                        && directory.contains(each)) {
                    // The entry stays, because it tells recovery that gaps are due to compaction.
                    valid.put(
                            partition,
                            offset <= each.logEndOffset() ? offset : each.logStartOffset());
                }
            }
        });
        return valid;
    }

    /// Ignores the entries of other directories, which belong to future logs or failed moves.
    @Override
    public synchronized @Nullable Long cleanedUpTo(TopicPartition partition) {
        LogDirectory directory = directoryOf(partition);
        return directory == null ? null : cleanedUpTo(directory, partition);
    }

    private @Nullable LogDirectory directoryOf(TopicPartition partition) {
        return logs.apply(partition) instanceof PartitionLog current
                ? DirectoryPlacement.directoryOf(current, directories)
                : null;
    }

    /// Returns the offset checkpointed in one directory, or null if it has no entry for the
    /// partition.
    synchronized @Nullable Long cleanedUpTo(LogDirectory directory, TopicPartition partition) {
        return offsetsIn(directory).get(partition);
    }

    @Override
    public void cleaned(CleanableLog cleaned, LogSnapshot snapshot, long offset)
            throws IOException {
        LogDirectory directory = putIfCurrent(cleaned, snapshot, offset);
        if (directory != null) {
            updater(directory).update(cleaned.topicPartition());
        }
    }

    /// @return the log's directory, or null if the log has changed since the snapshot
    private synchronized @Nullable LogDirectory putIfCurrent(
            CleanableLog cleaned, LogSnapshot snapshot, long offset) {
        LogDirectory directory = directoryOf(cleaned.topicPartition());
        if (directory == null || !cleaned.isUnchangedSince(snapshot)) {
            return null;
        }
        offsetsIn(directory).put(cleaned.topicPartition(), offset);
        return directory;
    }

    /// Lowers the checkpoint after a truncation, because new records at or after `offset` will be
    /// dirty.
    void truncated(LogDirectory directory, TopicPartition partition, long offset)
            throws IOException {
        synchronized (this) {
            if (offsetsIn(directory)
                            .computeIfPresent(partition, (_, before) -> Math.min(before, offset))
                    == null) {
                return;
            }
        }
        // Also if nothing has changed now, because an earlier attempt may have failed.
        updater(directory).update(partition);
    }

    /// Durably records the cleaner offset for a partial or complete copy of `original` in directory
    /// `to`, so that recovery attributes the offset gaps in the copy to compaction.
    void copied(PartitionLog original, LogDirectory to, long offset) throws IOException {
        synchronized (this) {
            offsetsIn(to).put(original.topicPartition(), offset);
        }
        updater(to).update(original.topicPartition());
    }

    /// Removes the checkpoint of a deleted log, so that a new log of the same name is dirty from
    /// its start.
    void removed(TopicPartition partition) {
        for (LogDirectory directory : directories) {
            removed(directory, partition);
        }
    }

    /// Removes the checkpoint of a log or future log that is no longer in `directory`.
    void removed(LogDirectory directory, TopicPartition partition) {
        synchronized (this) {
            if (offsetsIn(directory).remove(partition) == null) {
                return;
            }
        }
        writeIfPossible(directory);
    }

    private void writeIfPossible(LogDirectory directory) {
        try {
            updater(directory).rewriteSoon();
        } catch (IOException e) {
            log.warn(
                    "Failed to write {}; the cleaner may skip some records if the broker restarts before its next write: {}",
                    directory.path().resolve(OffsetCheckpoint.CLEANER.fileName()),
                    e.toString());
        }
    }

    CheckpointUpdater updater(LogDirectory directory) {
        return Objects.requireNonNull(updaters.get(directory));
    }

    synchronized Map<TopicPartition, Long> copyOf(LogDirectory directory) {
        return new HashMap<>(offsetsIn(directory));
    }

    @GuardedBy("this")
    private Map<TopicPartition, Long> offsetsIn(LogDirectory directory) {
        return Objects.requireNonNull(offsets.get(directory));
    }

    private final class Entries implements CheckpointUpdater.Entries {
        private final LogDirectory directory;

        Entries(LogDirectory directory) {
            this.directory = directory;
        }

        @Override
        public @Nullable Long of(TopicPartition partition) {
            return cleanedUpTo(directory, partition);
        }

        @Override
        public Map<TopicPartition, Long> all() {
            return copyOf(directory);
        }

        @Override
        public int cost() {
            synchronized (CleanerOffsets.this) {
                return offsetsIn(directory).size();
            }
        }
    }
}
