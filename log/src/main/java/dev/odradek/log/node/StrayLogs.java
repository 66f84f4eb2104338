package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of the logs that this process has marked as stray. They are kept unless they prove to
/// be redundant. Thread-safe.
public final class StrayLogs {
    private static final Logger log = LoggerFactory.getLogger(StrayLogs.class);

    private final Disk disk;
    private final PartitionRenames renames;
    private final Map<TopicPartition, Path> latest = new ConcurrentHashMap<>();

    StrayLogs(Disk disk, PartitionRenames renames) {
        this.disk = disk;
        this.renames = renames;
    }

    /// Closes a log and returns the `-stray` directory that now holds its files.
    Path add(PartitionLog stray) {
        Path renamed = renames.closeAndRename(stray, Purpose.STRAY);
        latest.put(stray.topicPartition(), renamed);
        return renamed;
    }

    /// Deletes the partition's latest stray log in the background.
    public void delete(TopicPartition partition) {
        if (latest.remove(partition) instanceof Path path) {
            renames.deleteLater(0, path);
        }
    }

    /// Like [#delete], for only the segments that end before an offset.
    public void trim(TopicPartition partition, long offset) {
        if (latest.remove(partition) instanceof Path path) {
            renames.schedule(0, path, () -> trim(path, offset));
        }
    }

    private void trim(Path path, long offset) {
        try {
            List<SegmentFiles.Name> files =
                    disk.list(path).stream()
                            .sorted()
                            .map(SegmentFiles::parse)
                            .filter(Objects::nonNull)
                            .toList();
            long firstKept =
                    files.stream()
                            .filter(file ->
                                    file.kind() == SegmentFiles.Kind.LOG
                                            && file.suffix() == SegmentFiles.Suffix.NONE
                                            && file.offset() <= offset)
                            .mapToLong(SegmentFiles.Name::offset)
                            .max()
                            .orElse(0);
            for (SegmentFiles.Name file : files) {
                if (file.offset() < firstKept) {
                    disk.delete(
                            path.resolve(
                                    SegmentFiles.name(file.offset(), file.kind(), file.suffix())));
                }
            }
        } catch (IOException e) {
            log.warn(
                    "Failed to delete the segments of {} before offset {}, so they stay until you delete them: {}",
                    path,
                    offset,
                    e.toString());
        }
    }
}
