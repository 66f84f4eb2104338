package dev.odradek.log.recover;

import dev.odradek.base.disk.FileStamp;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.SegmentSummary;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a cleanly closed log, which the [LogManifest] stores so that the next startup need
/// not open the log's files.
///
/// @param directory the inode, modification time and size of the partition directory, which change
///   whenever a file is created, deleted or renamed
/// @param producers the producer state in snapshot format, or null if it must be read from the
///   snapshot at the log end offset
/// @param snapshots the offsets of the producer snapshot files
/// @param segments at least one, in ascending order of base offset
public record LogSummary(
        TopicPartition partition,
        Uuid topicId,
        FileStamp directory,
        long logStartOffset,
        long logEndOffset,
        LeaderEpochs epochs,
        byte @Nullable [] producers,
        List<Long> snapshots,
        List<SegmentSummary> segments) {}
