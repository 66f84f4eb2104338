package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A log whose oldest records Apache Kafka has moved to remote storage (KIP-405).
///
/// Such a log must not be loaded without tiered storage. Its start offset would move to the first
/// local segment and the earlier leader epochs would be deleted, and Kafka needs both to find the
/// remote segments.
///
/// @param startOffset the log start offset
/// @param localStartOffset the first offset of the local segments; greater than `startOffset`
public record TieredLog(Path directory, long startOffset, long localStartOffset) {
    /// The directory that Kafka creates in a log directory when tiered storage is enabled.
    public static final String INDEX_CACHE = "remote-log-index-cache";

    /// The file in which a broker with tiered storage caches the remote log metadata.
    public static final String CATALOG_SNAPSHOT = ".odradek-remote-segments";

    private static final long UNKNOWN = -1;

    /// Searches a log directory for a log with remote segments, without changing anything.
    ///
    /// @param tiered selects the topics that have tiered storage enabled
    /// @return null if the logs of these topics are entirely local
    public static @Nullable TieredLog find(Disk disk, Path logDirectory, Predicate<String> tiered)
            throws IOException {
        Map<TopicPartition, Long> checkpointed = checkpointedStarts(disk, logDirectory);
        for (String name : disk.list(logDirectory)) {
            PartitionDirectoryName parsed = PartitionDirectoryName.parse(name);
            Path directory = logDirectory.resolve(name);
            if (parsed == null
                    || parsed.purpose() != Purpose.CURRENT
                    || parsed.partition().topic().equals(InternalTopics.CLUSTER_METADATA)
                    || !tiered.test(parsed.partition().topic())
                    || !disk.isDirectory(directory)) {
                continue;
            }
            // The leader epochs may have been rebuilt from the local segments alone.
            Long listed = checkpointed.get(parsed.partition());
            long start = listed != null ? listed : firstEpochStart(disk, directory);
            long localStart = firstSegmentStart(disk, directory);
            if (start != UNKNOWN && start < localStart) {
                return new TieredLog(directory, start, localStart);
            }
        }
        return null;
    }

    private static Map<TopicPartition, Long> checkpointedStarts(Disk disk, Path logDirectory)
            throws IOException {
        try {
            return OffsetCheckpoint.LOG_START.readWithJournal(disk, logDirectory);
        } catch (CorruptCheckpointException _) {
            // Log loading reports the corrupt file. The leader epochs still show where a log
            // starts.
            return Map.of();
        }
    }

    /// Returns 0 if the epochs are lost, because any earlier offset may then be remote.
    private static long firstEpochStart(Disk disk, Path directory) throws IOException {
        try {
            List<EpochEntry> epochs = EpochCheckpoint.readIfPresent(disk, directory);
            if (epochs == null) {
                return 0;
            }
            return epochs.isEmpty() ? UNKNOWN : epochs.getFirst().startOffset();
        } catch (CorruptCheckpointException _) {
            // Log loading reports the corrupt file.
            return 0;
        }
    }

    private static long firstSegmentStart(Disk disk, Path directory) throws IOException {
        long first = UNKNOWN;
        for (String fileName : disk.list(directory)) {
            SegmentFiles.Name name = SegmentFiles.parse(fileName);
            if (name != null
                    && name.kind() == SegmentFiles.Kind.LOG
                    && name.suffix() == SegmentFiles.Suffix.NONE
                    && (first == UNKNOWN || name.offset() < first)) {
                first = name.offset();
            }
        }
        return first;
    }
}
