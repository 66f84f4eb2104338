package dev.odradek.broker;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.coordinator.cluster.CoordinatorElections;
import dev.odradek.broker.replica.local.DirectoryHandover;
import dev.odradek.broker.replica.local.ReplicaApplier;
import dev.odradek.metadata.ClusterImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reviews the log directories every second: logs that could not be created are tried again, and
/// other brokers stand in for the replicas in a full or stalled directory.
final class SpaceReview {
    private static final Logger log = LoggerFactory.getLogger(SpaceReview.class);

    private final TaskQueue timers;
    private final ClusterMetadata metadata;
    private final ReplicaApplier replicas;
    private final CoordinatorElections elections;
    private final DirectoryHandover directories;

    SpaceReview(
            TaskQueue timers,
            ClusterMetadata metadata,
            ReplicaApplier replicas,
            CoordinatorElections elections,
            DirectoryHandover directories) {
        this.timers = timers;
        this.metadata = metadata;
        this.replicas = replicas;
        this.elections = elections;
        this.directories = directories;
    }

    /// Begins; it ends with the queue of its timers.
    void begin() {
        timers.schedule(
                DirectoryHandover.REVIEW_MS,
                () -> {
                    try {
                        metadata.betweenImages(() -> review(metadata.cluster().image()));
                        begin();
                    } catch (QueueClosedException e) {
                        log.debug("The node stops; its log directories are left as they are", e);
                    }
                });
    }

    private void review(ClusterImage image) {
        elections.onServed(replicas.makeMissing(image));
        directories.review(image);
    }
}
