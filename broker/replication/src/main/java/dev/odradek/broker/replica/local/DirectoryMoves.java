package dev.odradek.broker.replica.local;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.ReplicaMoveHandler;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The broker's side of replica moves between log directories: reports the new directory to the
/// controller, and switches the partition to the moved log. May be called on any thread.
public final class DirectoryMoves implements ReplicaMoveHandler {
    private static final Logger log = LoggerFactory.getLogger(DirectoryMoves.class);

    private final Partitions partitions;
    private final DirectoryAssignments assignments;

    public DirectoryMoves(Partitions partitions, DirectoryAssignments assignments) {
        this.partitions = partitions;
        this.assignments = assignments;
    }

    @Override
    public void assign(PartitionLog moved, Uuid directoryId, Runnable done) {
        try {
            assignments.assign(
                    moved.topicId(), moved.topicPartition().partition(), directoryId, done);
        } catch (QueueClosedException e) {
            log.debug(
                    "Not reporting the directory of {} because the broker is shutting down; the"
                            + " next startup will report it",
                    moved);
        }
    }

    @Override
    public boolean exchange(TopicPartition partition, Supplier<@Nullable PartitionLog> swap) {
        Partition hosted = partitions.get(partition);
        return hosted != null && hosted.replaceLog(swap);
    }
}
