package dev.odradek.log;

import dev.odradek.log.checkpoint.PageCacheMark;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.recover.LogRecovery;
import dev.odradek.log.recover.LogStart;
import dev.odradek.log.recover.RecoveredLog;
import dev.odradek.log.recover.RecoveryCheck;
import dev.odradek.log.recover.RecoveryRequest;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;

/// Opens the metadata log, which is not managed as part of a log directory and has no checkpoints.
/// The whole log is read and validated, as in Apache Kafka.
public final class StandaloneLog {
    private StandaloneLog() {}

    /// @param directory the partition directory; created if missing
    /// @param topicId written to `partition.metadata` if that file does not exist
    public static PartitionLog open(
            LogEnvironment environment,
            Path directory,
            TopicPartition partition,
            Uuid topicId,
            LogConfig config,
            RecoveryCheck check)
            throws IOException {
        environment.disk().createDirectories(directory);
        RecoveredLog recovered =
                LogRecovery.open(
                        new RecoveryRequest(
                                environment.handles(),
                                directory,
                                config.segments(),
                                environment.producers(),
                                LogStart.FIRST_SEGMENT,
                                0,
                                RecoveryRequest.Trust.FLUSHED,
                                PageCacheMark.mayHideFailedWrites(environment.disk(), directory),
                                false,
                                environment.clock().wallMs(),
                                () -> config.segments().randomJitterMs(environment.random()),
                                () -> {}),
                        null,
                        check);
        recovered.segments().getLast().file().ensureCreated();
        Uuid found = PartitionMetadata.read(environment.disk(), directory);
        if (found == null) {
            PartitionMetadata.write(environment.disk(), directory, topicId);
            found = topicId;
        }
        Path parent = directory.toAbsolutePath().getParent();
        var health =
                new DirectoryHealth(
                        environment.clock(),
                        environment.disk(),
                        parent == null ? directory : parent,
                        directory);
        // Recovery has rewritten any data whose writeback may have failed.
        health.markPageCache(false);
        return new PartitionLog(
                environment,
                partition,
                found,
                directory,
                config,
                health,
                PartitionLog.Checkpoints.NONE,
                recovered.directoryDurable(false));
    }

    /// Closes the log and records that the next startup has nothing to rewrite.
    public static void close(PartitionLog log) {
        log.maintenance().close();
        log.maintenance().markFlushed();
    }
}
