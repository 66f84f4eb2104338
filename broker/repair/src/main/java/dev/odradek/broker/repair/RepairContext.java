package dev.odradek.broker.repair;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The services and meters that the log directories of a broker share. Thread-safe.
final class RepairContext {
    final int brokerId;
    final Clock clock;
    final Disk disk;
    final OtherReplicas replicas;
    final Meter repairs;
    final Meter fetchedBytes;
    final Meter scrubbedBytes;

    private final LogDirectories logs;
    private volatile boolean isStopped;

    RepairContext(
            int brokerId, Clock clock, Disk disk, LogDirectories logs, OtherReplicas replicas) {
        this.brokerId = brokerId;
        this.clock = clock;
        this.disk = disk;
        this.logs = logs;
        this.replicas = replicas;
        this.repairs = new Meter("repairs", clock);
        this.fetchedBytes = new Meter("bytes", clock);
        this.scrubbedBytes = new Meter("bytes", clock);
    }

    Stream<PartitionLog> logsIn(DirectoryIo directory) {
        return logs.all().stream().filter(each -> each.io().equals(directory));
    }

    /// @return null if the log was deleted, or has moved to another directory
    @Nullable PartitionLog logIn(DirectoryIo directory, TopicPartition partition) {
        PartitionLog log = logs.get(partition);
        return log != null && log.io().equals(directory) ? log : null;
    }

    void scrubCheckpoints(DirectoryIo directory) throws IOException {
        repairs.mark(logs.scrubCheckpoints(directory.path()));
    }

    /// Makes work in progress end within a few megabytes.
    void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }
}
