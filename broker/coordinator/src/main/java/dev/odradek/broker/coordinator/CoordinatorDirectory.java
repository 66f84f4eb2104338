package dev.odradek.broker.coordinator;

/// Locates coordinators, which are the leaders of internal topic partitions. Thread-safe.
public interface CoordinatorDirectory {
    /// The address at which a client reaches a broker.
    record Endpoint(int nodeId, String host, int port) {}

    /// The result of looking up a partition's leader.
    sealed interface Located {
        record At(Endpoint endpoint) implements Located {}

        /// The topic does not exist yet.
        record NoTopic() implements Located {}

        /// The partition does not exist or has no leader, or the leader has no such listener.
        record NoLeader() implements Located {}
    }

    /// @param partition the partition of the coordinator's internal topic
    /// @param listener the name of the listener on which the client connected
    Located locate(CoordinatorType type, int partition, String listener);

    /// Starts creating the coordinator's internal topic, unless it exists or is already being
    /// created. Does not block.
    void createTopic(CoordinatorType type);
}
