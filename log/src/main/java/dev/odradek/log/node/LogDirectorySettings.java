package dev.odradek.log.node;

import dev.odradek.log.DirectoryIo;
import dev.odradek.log.producer.ProducerSettings;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The node settings that apply to all logs, in Kafka's units.
///
/// @param directories `log.dirs`
/// @param clusterId the cluster ID required in `meta.properties`; null accepts any
/// @param nodeId the node ID required in `meta.properties`; -1 accepts any
/// @param flushCheckMs `log.flush.scheduler.interval.ms`
/// @param recoveryPointCheckpointMs `log.flush.offset.checkpoint.interval.ms`
/// @param logStartCheckpointMs `log.flush.start.offset.checkpoint.interval.ms`
/// @param highWatermarkCheckpointMs `replica.high.watermark.checkpoint.interval.ms`
/// @param retentionCheckMs `log.retention.check.interval.ms`
/// @param producerExpirationCheckMs `producer.id.expiration.check.interval.ms`
/// @param initialDelayMs `log.initial.task.delay.ms`
/// @param flushWindow applies when no topic config requires a flush
/// @param trustsPageCache whether recovery checks only the log tails if the process crashed while
///   the kernel kept running
public record LogDirectorySettings(
        List<Path> directories,
        @Nullable String clusterId,
        int nodeId,
        DirectoryIo.Threads threads,
        long flushCheckMs,
        long recoveryPointCheckpointMs,
        long logStartCheckpointMs,
        long highWatermarkCheckpointMs,
        long retentionCheckMs,
        long producerExpirationCheckMs,
        long initialDelayMs,
        FlushWindow flushWindow,
        boolean trustsPageCache,
        ProducerSettings producers) {

    public LogDirectorySettings {
        directories = List.copyOf(directories);
    }

    /// Kafka's defaults.
    public static LogDirectorySettings defaults(
            List<Path> directories, @Nullable String clusterId, int nodeId) {
        return new LogDirectorySettings(
                directories,
                clusterId,
                nodeId,
                DirectoryIo.Threads.fixed(2, 8),
                Long.MAX_VALUE,
                60_000,
                60_000,
                5_000,
                300_000,
                600_000,
                30_000,
                FlushWindow.adaptive(1_000),
                true,
                ProducerSettings.defaults());
    }
}
