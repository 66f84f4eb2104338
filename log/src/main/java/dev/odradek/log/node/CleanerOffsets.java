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
/// `cleaner-offset-checkpoint` of the log's directory, which is written on every change.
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

    /// Reads the checkpoint files. Entries for unknown logs, or beyond a log's end offset, are
    /// dropped.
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
            found.entrySet()
                    .removeIf(entry -> !isValidEntry(directory, entry.getKey(), entry.getValue()));
            offsets.put(directory, found);
        }
    }

    private boolean isValidEntry(LogDirectory directory, TopicPartition partition, long offset) {
        return isValidEntry(directory, logs.apply(partition), offset)
                || isValidEntry(directory, futures.apply(partition), offset);
    }

    private static boolean isValidEntry(
            LogDirectory directory, @Nullable PartitionLog found, long offset) {
        return found != null && directory.contains(found) && offset <= found.logEndOffset();
    }

    @Override
    public synchronized @Nullable Long cleanedUpTo(TopicPartition partition) {
        for (Map<TopicPartition, Long> each : offsets.values()) {
            Long offset = each.get(partition);
            if (offset != null) {
                return offset;
            }
        }
        return null;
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
            write(directory);
        }
    }

    /// @return the log's directory, or null if the log has changed since the snapshot
    private synchronized @Nullable LogDirectory putIfCurrent(
            CleanableLog cleaned, LogSnapshot snapshot, long offset) {
        PartitionLog found = logs.apply(cleaned.topicPartition());
        if (found != null && cleaned.isUnchangedSince(snapshot)) {
            for (LogDirectory directory : directories) {
                if (directory.contains(found)) {
                    offsetsIn(directory).put(cleaned.topicPartition(), offset);
                    return directory;
                }
            }
        }
        return null;
    }

    /// Lowers the checkpoint after a truncation, because new records at or after `offset` will be
    /// dirty.
    void truncated(LogDirectory directory, TopicPartition partition, long offset)
            throws IOException {
        synchronized (this) {
            Long before = offsetsIn(directory).get(partition);
            if (before == null || before <= offset) {
                return;
            }
            offsetsIn(directory).put(partition, offset);
        }
        write(directory);
    }

    /// Durably records the cleaner offset for a partial or complete copy of `original` in directory
    /// `to`, so that recovery attributes the offset gaps in the copy to compaction.
    void copied(PartitionLog original, LogDirectory to, long offset) throws IOException {
        synchronized (this) {
            offsetsIn(to).put(original.topicPartition(), offset);
        }
        write(to);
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
        try {
            write(directory);
        } catch (IOException e) {
            // The stale offset is harmless: it is either beyond the new log's end offset, or it
            // leaves some records uncleaned.
            log.warn(
                    "Failed to write {}; the cleaner may repeat some work after a restart: {}",
                    directory.path().resolve(OffsetCheckpoint.CLEANER.fileName()),
                    e.toString());
        }
    }

    private void write(LogDirectory directory) throws IOException {
        directory.write(OffsetCheckpoint.CLEANER, () -> copyOf(directory));
    }

    private synchronized Map<TopicPartition, Long> copyOf(LogDirectory directory) {
        return new HashMap<>(offsetsIn(directory));
    }

    @GuardedBy("this")
    private Map<TopicPartition, Long> offsetsIn(LogDirectory directory) {
        return Objects.requireNonNull(offsets.get(directory));
    }
}
