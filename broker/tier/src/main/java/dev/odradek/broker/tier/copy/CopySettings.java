package dev.odradek.broker.tier.copy;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import java.util.function.Supplier;

/// The current values of the broker settings that this package uses. Thread-safe.
record CopySettings(Supplier<BrokerConfig> config) {
    /// The settling time in task intervals; five minutes by default.
    private static final int SETTLE_INTERVALS = 10;

    private static final long INTERVAL_MS_MAX = 24 * 3_600_000;

    int brokerId() {
        return config.get().nodeId();
    }

    int copyThreads() {
        return config.get().get(TieredStorageSettings.REMOTE_LOG_MANAGER_COPIER_THREAD_POOL_SIZE);
    }

    int deleteThreads() {
        return config.get()
                .get(TieredStorageSettings.REMOTE_LOG_MANAGER_EXPIRATION_THREAD_POOL_SIZE);
    }

    /// Each copy may be leasing its segment, which must leave threads for the other disk work.
    int diskThreads() {
        return (int)
                Math.min(
                        Integer.MAX_VALUE,
                        (long) copyThreads()
                                + config.get()
                                        .get(
                                                TieredStorageSettings
                                                        .REMOTE_LOG_MANAGER_THREAD_POOL_SIZE));
    }

    /// The period of the few checks that no event triggers.
    long intervalMs() {
        return Math.min(
                INTERVAL_MS_MAX,
                config.get().get(TieredStorageSettings.REMOTE_LOG_MANAGER_TASK_INTERVAL_MS));
    }

    /// The time within which the writes of a failed or abandoned upload are expected to end.
    long settleMs() {
        return SETTLE_INTERVALS * intervalMs();
    }

    long backoffMs() {
        return config.get().get(TieredStorageSettings.REMOTE_LOG_MANAGER_TASK_RETRY_BACKOFF_MS);
    }

    long backoffMaxMs() {
        return config.get().get(TieredStorageSettings.REMOTE_LOG_MANAGER_TASK_RETRY_BACKOFF_MAX_MS);
    }

    double jitter() {
        return config.get().get(TieredStorageSettings.REMOTE_LOG_MANAGER_TASK_RETRY_JITTER);
    }

    int customMetadataMaxBytes() {
        return config.get()
                .get(TieredStorageSettings.REMOTE_LOG_METADATA_CUSTOM_METADATA_MAX_BYTES);
    }

    long quotaBytesPerSecond() {
        return config.get().get(TieredStorageSettings.REMOTE_LOG_MANAGER_COPY_MAX_BYTES_PER_SECOND);
    }

    long quotaWindowMs() {
        return 1_000L
                * config.get()
                        .get(
                                TieredStorageSettings
                                        .REMOTE_LOG_MANAGER_COPY_QUOTA_WINDOW_SIZE_SECONDS);
    }

    int quotaWindows() {
        return config.get().get(TieredStorageSettings.REMOTE_LOG_MANAGER_COPY_QUOTA_WINDOW_NUM);
    }

    /// The time after which a follower that does not fetch is out of sync.
    long replicaLagMaxMs() {
        return config.get().get(ReplicationSettings.REPLICA_LAG_TIME_MAX_MS);
    }
}
