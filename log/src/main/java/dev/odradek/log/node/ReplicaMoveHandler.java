package dev.odradek.log.node;

import dev.odradek.log.PartitionLog;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The broker's side of a replica move between log directories.
public interface ReplicaMoveHandler {
    /// Reports a replica's directory to the controller: before a move completes, after it, or when
    /// it is canceled.
    ///
    /// @param directoryId the directory to assign
    /// @param done runs on any thread once the controller has accepted this or a later assignment
    ///   of the replica
    void assign(PartitionLog moved, Uuid directoryId, Runnable done);

    /// Runs `swap` while appends to the partition's log are blocked, and switches to the log that
    /// it returns.
    ///
    /// @param swap returns null if nothing is to change
    /// @return whether the partition now uses a different log
    boolean exchange(TopicPartition partition, Supplier<@Nullable PartitionLog> swap);
}
