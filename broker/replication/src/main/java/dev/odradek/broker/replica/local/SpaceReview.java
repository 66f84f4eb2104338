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

/// Reviews the log directories every second: logs that could not be created are tried again, and
/// other brokers stand in for the replicas in a full or stalled directory.
public final class SpaceReview {
    private static final Logger log = LoggerFactory.getLogger("dev.odradek.broker.SpaceReview");

    private final TaskQueue timers;
    private final ClusterMetadata metadata;
    private final ReplicaApplier replicas;
    private final DirectoryHandover directories;
    private final List<Consumer<Collection<TopicPartition>>> listeners = new ArrayList<>();

    public SpaceReview(
            TaskQueue timers,
            ClusterMetadata metadata,
            ReplicaApplier replicas,
            DirectoryHandover directories) {
        this.timers = timers;
        this.metadata = metadata;
        this.replicas = replicas;
        this.directories = directories;
    }

    /// Adds a listener for the partitions that are served because a review has created their logs.
    /// Call before [#begin].
    public void subscribe(Consumer<Collection<TopicPartition>> listener) {
        listeners.add(listener);
    }

    /// Begins; it ends with the queue of its timers.
    public void begin() {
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
        Collection<TopicPartition> served = replicas.makeMissing(image);
        listeners.forEach(listener -> listener.accept(served));
        directories.review(image);
    }
}
