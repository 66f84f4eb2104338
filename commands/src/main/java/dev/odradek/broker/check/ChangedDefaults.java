package dev.odradek.broker.check;

import static dev.odradek.metadata.MetadataVersion.V3_4_IV0;
import static dev.odradek.metadata.MetadataVersion.V3_6_IV0;
import static dev.odradek.metadata.MetadataVersion.V4_0_IV0;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.metadata.MetadataVersion;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// The settings whose absence meant something else in a release of Kafka 3, except the
/// [TimestampLimits].
final class ChangedDefaults {
    private static final Setting<Integer> REMOTE_THREADS =
            TieredStorageSettings.REMOTE_LOG_MANAGER_THREAD_POOL_SIZE;
    private static final int OLD_REMOTE_THREADS = 10;

    /// @param before the releases before this one are affected
    /// @param applies whether the node's roles and features use the setting
    /// @param oldValue the value that keeps the old behavior
    private record Change(
            Setting<?> setting,
            MetadataVersion before,
            Predicate<BrokerConfig> applies,
            Function<BrokerConfig, Object> oldValue,
            String effect) {}

    private static final List<Change> ALL =
            List.of(
                    new Change(
                            LogSettings.NUM_PARTITIONS,
                            V4_0_IV0,
                            ChangedDefaults::createsTopicsRemotely,
                            _ -> 1,
                            "Automatically created topics get the controller's default number of partitions, not 1"),
                    new Change(
                            ReplicationSettings.DEFAULT_REPLICATION_FACTOR,
                            V4_0_IV0,
                            ChangedDefaults::createsTopicsRemotely,
                            _ -> 1,
                            "Automatically created topics get the controller's default replication factor, not 1"),
                    new Change(
                            LogSettings.NUM_RECOVERY_THREADS_PER_DATA_DIR,
                            V4_0_IV0,
                            BrokerConfig::isBroker,
                            _ -> 1,
                            "Each log directory is recovered by 2 threads, not 1, which puts more load on its disk"),
                    new Change(
                            REMOTE_THREADS,
                            V4_0_IV0,
                            ChangedDefaults::isTiered,
                            _ -> OLD_REMOTE_THREADS,
                            "Tiered storage has 2 threads besides those that copy and delete, not 10"),
                    new Change(
                            TieredStorageSettings.REMOTE_LOG_MANAGER_COPIER_THREAD_POOL_SIZE,
                            V4_0_IV0,
                            ChangedDefaults::resizesRemoteThreads,
                            config -> config.get(REMOTE_THREADS),
                            "Segments are copied by 10 threads, regardless of " + REMOTE_THREADS),
                    new Change(
                            TieredStorageSettings.REMOTE_LOG_MANAGER_EXPIRATION_THREAD_POOL_SIZE,
                            V4_0_IV0,
                            ChangedDefaults::resizesRemoteThreads,
                            config -> config.get(REMOTE_THREADS),
                            "Remote segments are deleted by 10 threads, regardless of "
                                    + REMOTE_THREADS),
                    new Change(
                            TransactionSettings.TRANSACTION_PARTITION_VERIFICATION_ENABLE,
                            V3_6_IV0,
                            BrokerConfig::isBroker,
                            _ -> false,
                            "A transactional write is rejected unless its partition was added to the transaction, which prevents hanging transactions"),
                    new Change(
                            LogSettings.PRODUCER_ID_EXPIRATION_MS,
                            V3_4_IV0,
                            BrokerConfig::isBroker,
                            config ->
                                    config.get(TransactionSettings.TRANSACTIONAL_ID_EXPIRATION_MS),
                            "The state of an idle producer expires after one day, not after transactional.id.expiration.ms"),
                    new Change(
                            QuorumSettings.METADATA_MAX_RETENTION_BYTES,
                            V3_4_IV0,
                            _ -> true,
                            _ -> -1,
                            "Old metadata segments and snapshots are deleted beyond 100 MiB, not only by age"));

    private ChangedDefaults() {}

    static List<String> warnings(BrokerConfig config, MetadataVersion release) {
        return ALL.stream()
                .filter(change -> !release.isAtLeast(change.before()))
                .filter(change -> change.applies().test(config) && !config.isSet(change.setting()))
                .map(change ->
                        warning(change.effect(), change.setting(), change.oldValue().apply(config)))
                .toList();
    }

    /// Returns a warning that ends with a line for the properties file.
    static String warning(String effect, Setting<?> setting, Object oldValue) {
        return effect + ". To keep the behavior of Kafka 3, set " + setting + "=" + oldValue;
    }

    /// A combined node is assumed to have the same settings as the other controllers.
    private static boolean createsTopicsRemotely(BrokerConfig config) {
        return !config.isController() && config.get(LogSettings.AUTO_CREATE_TOPICS_ENABLE);
    }

    private static boolean isTiered(BrokerConfig config) {
        return config.isBroker()
                && config.get(TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE);
    }

    private static boolean resizesRemoteThreads(BrokerConfig config) {
        return isTiered(config)
                && config.isSet(REMOTE_THREADS)
                && config.get(REMOTE_THREADS) != OLD_REMOTE_THREADS;
    }
}
