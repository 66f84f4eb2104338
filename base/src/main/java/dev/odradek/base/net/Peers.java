package dev.odradek.base.net;

import dev.odradek.base.task.TaskQueue;
import java.util.List;

/// The abstraction for all connections to other nodes. A real node uses sockets on event loops; the
/// simulator uses a network with losses, delays and partitions.
public interface Peers {
    /// Returns the event loops for replication and other inter-broker traffic. The list is not
    /// empty and never changes.
    List<TaskQueue> loops();

    /// Returns the event loop for the connections on which the node's cluster membership depends:
    /// those to the KRaft quorum and the active controller. Its tasks must not access a log
    /// directory or take a partition's lock.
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
