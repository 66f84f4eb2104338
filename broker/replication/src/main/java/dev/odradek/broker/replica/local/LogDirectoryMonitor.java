package dev.odradek.broker.replica.local;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the log directories every second: retries logs that could not be created, deletes
/// [ReplacedLogs], and hands the replicas in a full or stalled directory over to other brokers.
public final class LogDirectoryMonitor {
    private static final Logger log = LoggerFactory.getLogger(LogDirectoryMonitor.class);

    private final TaskQueue timers;
    private final ClusterMetadata metadata;
    private final ReplicaApplier replicas;
    private final DirectoryHandover directories;
    private final ReplacedLogs replaced;
    private final List<Consumer<Collection<TopicPartition>>> listeners = new ArrayList<>();

    public LogDirectoryMonitor(
            TaskQueue timers,
            ClusterMetadata metadata,
            ReplicaApplier replicas,
            DirectoryHandover directories,
            ReplacedLogs replaced) {
        this.timers = timers;
        this.metadata = metadata;
        this.replicas = replicas;
        this.directories = directories;
        this.replaced = replaced;
    }

    /// Adds a listener that is notified of the partitions whose logs a check has created, and which
    /// this broker therefore now serves. Must be called before [#begin].
    public void subscribe(Consumer<Collection<TopicPartition>> listener) {
        listeners.add(listener);
    }

    /// Starts the periodic check, which runs until the timer queue closes.
    public void begin() {
        timers.schedule(
                DirectoryHandover.CHECK_INTERVAL_MS,
                () -> {
                    try {
                        metadata.betweenImages(() -> check(metadata.cluster().image()));
                        begin();
                    } catch (QueueClosedException e) {
                        log.debug(
                                "Stopping the log directory checks because the node is shutting"
                                        + " down",
                                e);
                    }
                });
    }

    private void check(ClusterImage image) {
        Collection<TopicPartition> served = replicas.createMissingLogs(image);
        listeners.forEach(listener -> listener.accept(served));
        directories.check(image);
        replaced.check(image);
    }
}
