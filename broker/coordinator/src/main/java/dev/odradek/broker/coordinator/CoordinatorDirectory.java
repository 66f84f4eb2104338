package dev.odradek.broker.coordinator;

/// Locates coordinators, which are the leaders of internal topic partitions. Thread-safe.
public interface CoordinatorDirectory {
    /// The address at which a client reaches a broker.
    record Endpoint(int nodeId, String host, int port) {}

    /// The result of looking up a partition's leader.
    sealed interface LookupResult {
        record Found(Endpoint endpoint) implements LookupResult {}

        /// The topic does not exist yet.
        record NoTopic() implements LookupResult {}

        /// The partition does not exist or has no leader, or the leader has no such listener.
        record NoLeader() implements LookupResult {}
    }

    /// @param partition the partition of the coordinator's internal topic
    /// @param listener the name of the listener on which the client connected
    LookupResult locate(CoordinatorType type, int partition, String listener);

    /// Starts creating the coordinator's internal topic, unless it exists or is already being
    /// created. Does not block.
    void createTopic(CoordinatorType type);
}
