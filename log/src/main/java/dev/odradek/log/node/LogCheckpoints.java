package dev.odradek.log.node;

import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.verify.StateFile;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the offsets of the logs to the checkpoint files of their directories, for the next
/// startup.
///
/// Every method throws [LogFailureException] if a directory cannot be written. Failed directories
/// are skipped.
///
/// Thread-safe.
final class LogCheckpoints {
    private final LogDirectories logs;
    private final Map<LogDirectory, CheckpointUpdater> logStarts = new ConcurrentHashMap<>();
    private final CleanerOffsets cleanerOffsets;

    LogCheckpoints(LogDirectories logs, CleanerOffsets cleanerOffsets) {
        this.cleanerOffsets = cleanerOffsets;
        this.logs = logs;
    }

    /// Writes the recovery points. Offsets below the log start offset count as flushed, so the log
    /// start offsets are written first.
    void writeRecoveryPoints(LogDirectory directory) {
        writeLogStarts(directory);
        write(
                directory,
                OffsetCheckpoint.RECOVERY_POINT,
                PartitionLog::checkpointOffset,
                _ -> true);
    }

    /// Writes the log start offsets that the first segment of their log does not imply.
    void writeLogStarts(LogDirectory directory) {
        write(
                directory,
                OffsetCheckpoint.LOG_START,
                PartitionLog::logStartOffset,
                LogCheckpoints::isStartListed);
    }

    /// Makes the log start offset of one log durable.
    void writeLogStart(LogDirectory directory, PartitionLog changed) {
        guard(
                directory,
                OffsetCheckpoint.LOG_START,
                () -> logStarts(directory).update(changed.topicPartition()));
    }

    /// See [CheckpointUpdater#endPeriod].
    void mergeJournals(LogDirectory directory) {
        guard(directory, OffsetCheckpoint.LOG_START, logStarts(directory)::endPeriod);
        guard(directory, OffsetCheckpoint.CLEANER, cleanerOffsets.updater(directory)::endPeriod);
    }

    private CheckpointUpdater logStarts(LogDirectory directory) {
        return logStarts.computeIfAbsent(
                directory,
                _ ->
                        new CheckpointUpdater(
                                directory, OffsetCheckpoint.LOG_START, new LogStarts(directory)));
    }

    /// A tiered log is always listed, because Kafka would otherwise start it at offset 0.
    private static boolean isStartListed(PartitionLog log) {
        return log.config().tiering().enabled() || !log.startsAtFirstSegment();
    }

    void writeHighWatermarks(LogDirectory directory) {
        write(directory, OffsetCheckpoint.HIGH_WATERMARK, PartitionLog::highWatermark, _ -> true);
    }

    /// Removes the checkpoint entries of an earlier log of the same name, before a new log is
    /// created.
    void removeStaleEntries(LogDirectory directory, TopicPartition partition) {
        if (directory.hasCheckpointEntry(partition)) {
            writeRecoveryPoints(directory);
            writeHighWatermarks(directory);
        }
        if (directory.wasCleaned(partition)
                || directory.isInDoubt(OffsetCheckpoint.CLEANER, partition)) {
            write(directory, OffsetCheckpoint.CLEANER, () -> cleanerOffsets.copyOf(directory));
        }
    }

    /// Whether the next startup could rely on the files as they are. They may be behind the logs,
    /// but not ahead: new records at truncated offsets would count as flushed, replicated or
    /// deleted.
    boolean areSafeToKeep(LogDirectory directory) {
        return logs.allIn(directory).stream().allMatch(each -> areSafeToKeep(directory, each));
    }

    private static boolean areSafeToKeep(LogDirectory directory, PartitionLog log) {
        TopicPartition partition = log.topicPartition();
        Long start = directory.entry(OffsetCheckpoint.LOG_START, partition);
        // Without an entry, a tiered log would start at the first of its rebuilt leader epochs.
        return (start != null || !log.config().tiering().enabled())
                && isAtMost(start, log.logStartOffset())
                && isAtMost(
                        directory.entry(OffsetCheckpoint.RECOVERY_POINT, partition),
                        log.recoveryPoint())
                && isAtMost(
                        directory.entry(OffsetCheckpoint.HIGH_WATERMARK, partition),
                        log.highWatermark());
    }

    private static boolean isAtMost(@Nullable Long entry, long offset) {
        return entry == null || entry <= offset;
    }

    private void write(
            LogDirectory directory,
            OffsetCheckpoint kind,
            ToLongFunction<PartitionLog> offset,
            Predicate<PartitionLog> included) {
        write(directory, kind, () -> offsets(directory, offset, included));
    }

    private static void write(
            LogDirectory directory,
            OffsetCheckpoint kind,
            Supplier<Map<TopicPartition, Long>> offsets) {
        guard(directory, kind, () -> directory.write(kind, offsets));
    }

    private static void guard(
            LogDirectory directory, OffsetCheckpoint kind, StateFile.Rewrite write) {
        if (directory.health().failure() != null) {
            return;
        }
        try {
            write.run();
        } catch (IOException e) {
            String message = "failed to write " + kind.fileName();
            directory.handleIoError(message, e);
            throw new LogFailureException(directory.path(), message, e);
        }
    }

    private Map<TopicPartition, Long> offsets(
            LogDirectory directory,
            ToLongFunction<PartitionLog> offset,
            Predicate<PartitionLog> included) {
        var offsets = new HashMap<TopicPartition, Long>();
        for (PartitionLog each : logs.allIn(directory)) {
            if (included.test(each)) {
                offsets.put(each.topicPartition(), offset.applyAsLong(each));
            }
        }
        return offsets;
    }

    private final class LogStarts implements CheckpointUpdater.Entries {
        private final LogDirectory directory;

        LogStarts(LogDirectory directory) {
            this.directory = directory;
        }

        @Override
        public @Nullable Long of(TopicPartition partition) {
            return Stream.of(logs.future(partition), logs.get(partition))
                    .filter(Objects::nonNull)
                    .filter(each -> directory.contains(each) && isStartListed(each))
                    .findFirst()
                    .map(PartitionLog::logStartOffset)
                    .orElse(null);
        }

        @Override
        public Map<TopicPartition, Long> all() {
            return offsets(directory, PartitionLog::logStartOffset, LogCheckpoints::isStartListed);
        }

        @Override
        public int cost() {
            return logs.all().size();
        }
    }
}
