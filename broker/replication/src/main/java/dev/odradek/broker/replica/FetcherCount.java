package dev.odradek.broker.replica;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.ReplicationSettings;

/// The limit on the number of replica fetchers.
///
/// @param perLeaderMin the number that each leader may get in a cluster of any size
/// @param shared the number that the other brokers divide among them, if that gives each one more
public record FetcherCount(int perLeaderMin, int shared) {
    /// Fetchers take at most this fraction of the direct memory and of the fetch session slots.
    private static final int RESOURCE_DIVISOR = 8;

    private static final int RESPONSE_BYTES_MIN = 8 * 1024 * 1024;

    public static FetcherCount fixed(int perLeader) {
        return new FetcherCount(perLeader, 0);
    }

    /// Returns `num.replica.fetchers` if it is set, and otherwise a limit that suits the machine.
    static FetcherCount of(ThreadCounts threads, long directMemoryBytes) {
        BrokerConfig config = threads.config();
        if (config.isSet(ReplicationSettings.NUM_REPLICA_FETCHERS)) {
            return fixed(config.get(ReplicationSettings.NUM_REPLICA_FETCHERS));
        }
        int responseBytes = responseBytesMax(threads, directMemoryBytes);
        long responses = directMemoryBytes / responseBytes;
        // Among similar brokers, a leader serves as many sessions as a follower opens.
        int sessions = config.get(NetworkSettings.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS);
        int affordable = (int) Math.min(responses, sessions) / RESOURCE_DIVISOR;
        return new FetcherCount(1, Math.min(threads.replicaFetchers(), affordable));
    }

    /// Returns `replica.fetch.response.max.bytes`. Unless it or the number of fetchers is set, it
    /// shrinks slightly if that makes room for more fetchers.
    static int responseBytesMax(ThreadCounts threads, long directMemoryBytes) {
        BrokerConfig config = threads.config();
        int configured = config.get(ReplicationSettings.REPLICA_FETCH_RESPONSE_MAX_BYTES);
        if (config.isSet(ReplicationSettings.REPLICA_FETCH_RESPONSE_MAX_BYTES)
                || config.isSet(ReplicationSettings.NUM_REPLICA_FETCHERS)) {
            return configured;
        }
        return Math.clamp(
                directMemoryBytes / RESOURCE_DIVISOR / Math.max(1, threads.replicaFetchers()),
                RESPONSE_BYTES_MIN,
                configured);
    }

    /// @param brokers the number of registered brokers, which a restart does not change
    int perLeader(int brokers) {
        return Math.max(perLeaderMin, shared / Math.max(1, brokers - 1));
    }
}
