package dev.odradek.base.net;

import dev.odradek.base.task.TaskQueue;
import java.util.List;

/// The abstraction for all connections to other nodes. A real node uses sockets on event loops; the
/// simulator uses a network with losses, delays and partitions.
public interface Peers {
    /// Returns the loops for replication and other inter-broker traffic. The list is not empty and
    /// never changes.
    List<TaskQueue> loops();

    /// The loop for connections that the node's membership in the cluster depends on: the quorum
    /// and the active controller. Its tasks must not access a log directory or take a partition's
    /// lock.
    default TaskQueue controlLoop() {
        return loops().getFirst();
    }

    /// Starts opening a connection. May be called from any thread. Connection failures are reported
    /// to `events`, not thrown.
    ///
    /// @param loop one of [#loops], or [#controlLoop]; it owns the connection and runs all calls to
    ///   `events`
    PeerConnection connect(PeerAddress address, TaskQueue loop, PeerEvents events);
}
