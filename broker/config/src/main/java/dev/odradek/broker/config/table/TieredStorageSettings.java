package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import org.jspecify.annotations.Nullable;

/// Settings for tiered storage.
public final class TieredStorageSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Boolean> REMOTE_LOG_STORAGE_SYSTEM_ENABLE =
            TABLE.booleanOf("remote.log.storage.system.enable", false)
                    .doc(
                            "Whether tiered storage is enabled. Set it on the controllers too, or they reject"
                                    + " remote.storage.enable=true.");

    public static final Setting<@Nullable String> REMOTE_LOG_STORAGE_MANAGER_CLASS_NAME =
            TABLE.stringOrNull("remote.log.storage.manager.class.name")
                    .nonEmpty()
                    .doc(
                            "The RemoteStorageManager class that stores segments in remote"
                                    + " storage. If not set, the built-in store is used.");

    public static final Setting<@Nullable String> REMOTE_LOG_STORAGE_MANAGER_CLASS_PATH =
            TABLE.stringOrNull("remote.log.storage.manager.class.path")
                    .doc("The class path from which the remote storage manager is loaded.");

    public static final Setting<String> REMOTE_LOG_STORAGE_MANAGER_IMPL_PREFIX =
            TABLE.stringOf("remote.log.storage.manager.impl.prefix", "rsm.config.")
                    .nonEmpty()
                    .doc(
                            "The prefix of the properties that are passed to the remote storage"
                                    + " manager.");

    public static final Setting<String> REMOTE_LOG_METADATA_MANAGER_CLASS_NAME =
            TABLE.stringOf(
                            "remote.log.metadata.manager.class.name",
                            "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager")
                    .nonEmpty()
                    .doc(
                            "The RemoteLogMetadataManager class that tracks the segments in"
                                    + " remote storage. The default selects the built-in one, which uses the topic"
                                    + " __remote_log_metadata.");

    public static final Setting<@Nullable String> REMOTE_LOG_METADATA_MANAGER_CLASS_PATH =
            TABLE.stringOrNull("remote.log.metadata.manager.class.path")
                    .doc(
                            "The class path from which the remote log metadata manager is"
                                    + " loaded.");

    public static final Setting<String> REMOTE_LOG_METADATA_MANAGER_IMPL_PREFIX =
            TABLE.stringOf("remote.log.metadata.manager.impl.prefix", "rlmm.config.")
                    .nonEmpty()
                    .doc(
                            "The prefix of the properties that are passed to the remote log"
                                    + " metadata manager.");

    public static final Setting<@Nullable String> REMOTE_LOG_METADATA_MANAGER_LISTENER_NAME =
            TABLE.stringOrNull("remote.log.metadata.manager.listener.name")
                    .nonEmpty()
                    .doc(
                            "The listener through which the remote log metadata manager"
                                    + " connects to brokers.");

    public static final Setting<Integer> REMOTE_LOG_METADATA_CUSTOM_METADATA_MAX_BYTES =
            TABLE.intOf("remote.log.metadata.custom.metadata.max.bytes", 128)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .low()
                    .doc(
                            "The maximum size of the custom metadata that the remote storage"
                                    + " manager may attach to a segment.");

    public static final Setting<Long> REMOTE_LOG_INDEX_FILE_CACHE_TOTAL_SIZE_BYTES =
            TABLE.longOf("remote.log.index.file.cache.total.size.bytes", 1024 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .low()
                    .doc(
                            "The size of the cache for the indexes of remote segments. The"
                                    + " cache is on the heap, and takes at most 1/16 of it.");

    public static final Setting<Long> REMOTE_LOG_INDEX_FILE_CACHE_TTL_MS =
            TABLE.longOf("remote.log.index.file.cache.ttl.ms", 900_000)
                    .atLeast(-1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .doc("How long an unused index of a remote segment stays cached.");

    public static final Setting<Integer> REMOTE_LOG_MANAGER_THREAD_POOL_SIZE =
            TABLE.intOf("remote.log.manager.thread.pool.size", 2)
                    .atLeast(1)
                    .doc("The number of threads for the local disk work of copying and expiry.");

    public static final Setting<Integer> REMOTE_LOG_MANAGER_COPIER_THREAD_POOL_SIZE =
            TABLE.intOf("remote.log.manager.copier.thread.pool.size", 10)
                    .atLeast(1)
                    .clusterWide()
                    .doc("The number of threads that copy segments to remote storage.");

    public static final Setting<Integer> REMOTE_LOG_MANAGER_EXPIRATION_THREAD_POOL_SIZE =
            TABLE.intOf("remote.log.manager.expiration.thread.pool.size", 10)
                    .atLeast(1)
                    .clusterWide()
                    .doc("The number of threads that delete expired remote segments.");

    public static final Setting<Integer> REMOTE_LOG_MANAGER_FOLLOWER_THREAD_POOL_SIZE =
            TABLE.intOf("remote.log.manager.follower.thread.pool.size", 2)
                    .atLeast(1)
                    .clusterWide()
                    .doc(
                            "The number of threads that list the segments of a custom remote log metadata"
                                    + " manager. The built-in one does not need them.");

    public static final Setting<Long> REMOTE_LOG_MANAGER_TASK_INTERVAL_MS =
            TABLE.longOf("remote.log.manager.task.interval.ms", 30_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .doc(
                            "The period of the checks of tiered storage that no event triggers, and of the"
                                    + " queries to a custom metadata manager. Copies do not wait for it.");

    public static final Setting<Long> REMOTE_LOG_MANAGER_TASK_RETRY_BACKOFF_MS =
            TABLE.longOf("remote.log.manager.task.retry.backoff.ms", 500)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .doc("The initial backoff before a failed remote log task is retried.");

    public static final Setting<Long> REMOTE_LOG_MANAGER_TASK_RETRY_BACKOFF_MAX_MS =
            TABLE.longOf("remote.log.manager.task.retry.backoff.max.ms", 30_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .doc("The maximum backoff before a failed remote log task is retried.");

    public static final Setting<Double> REMOTE_LOG_MANAGER_TASK_RETRY_JITTER =
            TABLE.doubleOf("remote.log.manager.task.retry.jitter", 0.2)
                    .between(0, 0.5)
                    .low()
                    .internal()
                    .doc(
                            "The fraction by which the backoff of remote log tasks is varied at"
                                    + " random.");

    public static final Setting<Long> REMOTE_LOG_MANAGER_COPY_MAX_BYTES_PER_SECOND =
            TABLE.longOf("remote.log.manager.copy.max.bytes.per.second", Long.MAX_VALUE)
                    .atLeast(1)
                    .in(Unit.BYTES_PER_SECOND)
                    .clusterWide()
                    .doc("The maximum rate at which a broker copies data to remote storage.");

    public static final Setting<Integer> REMOTE_LOG_MANAGER_COPY_QUOTA_WINDOW_NUM =
            TABLE.intOf("remote.log.manager.copy.quota.window.num", 11)
                    .atLeast(1)
                    .doc("The number of windows over which the remote copy rate is measured.");

    public static final Setting<Integer> REMOTE_LOG_MANAGER_COPY_QUOTA_WINDOW_SIZE_SECONDS =
            TABLE.intOf("remote.log.manager.copy.quota.window.size.seconds", 1)
                    .atLeast(1)
                    .in(Unit.SECONDS)
                    .doc("The length of one window for the remote copy rate.");

    public static final Setting<Long> REMOTE_LOG_MANAGER_FETCH_MAX_BYTES_PER_SECOND =
            TABLE.longOf("remote.log.manager.fetch.max.bytes.per.second", Long.MAX_VALUE)
                    .atLeast(1)
                    .in(Unit.BYTES_PER_SECOND)
                    .clusterWide()
                    .doc(
                            "The maximum rate at which a broker fetches data from remote"
                                    + " storage.");

    public static final Setting<Integer> REMOTE_LOG_MANAGER_FETCH_QUOTA_WINDOW_NUM =
            TABLE.intOf("remote.log.manager.fetch.quota.window.num", 11)
                    .atLeast(1)
                    .doc(
                            "The number of windows over which the remote fetch rate is"
                                    + " measured.");

    public static final Setting<Integer> REMOTE_LOG_MANAGER_FETCH_QUOTA_WINDOW_SIZE_SECONDS =
            TABLE.intOf("remote.log.manager.fetch.quota.window.size.seconds", 1)
                    .atLeast(1)
                    .in(Unit.SECONDS)
                    .doc("The length of one window for the remote fetch rate.");

    public static final Setting<Integer> REMOTE_LOG_READER_THREADS =
            TABLE.intOf("remote.log.reader.threads", 10)
                    .atLeast(1)
                    .clusterWide()
                    .doc("The number of threads that read remote segments for consumers.");

    public static final Setting<Integer> REMOTE_LOG_READER_MAX_PENDING_TASKS =
            TABLE.intOf("remote.log.reader.max.pending.tasks", 100)
                    .atLeast(1)
                    .doc(
                            "The maximum number of remote reads that are queued for a reader"
                                    + " thread. Further reads wait for their turn.");

    public static final Setting<Integer> REMOTE_FETCH_MAX_WAIT_MS =
            TABLE.intOf("remote.fetch.max.wait.ms", 500)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc("The maximum time that a fetch waits for data from remote storage.");

    public static final Setting<Long> REMOTE_LIST_OFFSETS_REQUEST_TIMEOUT_MS =
            TABLE.longOf("remote.list.offsets.request.timeout.ms", 30_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "The maximum time that a ListOffsets request waits for data from"
                                    + " remote storage.");

    public static final Setting<Long> LOG_REMOTE_COPY_LAG_MS =
            TABLE.longOf("log.remote.copy.lag.ms", 0)
                    .atLeast(-1)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "The age at which a rolled segment is copied to remote storage; -1 uses the local retention time.");

    public static final Setting<Long> LOG_REMOTE_COPY_LAG_BYTES =
            TABLE.longOf("log.remote.copy.lag.bytes", -1)
                    .atLeast(-1)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .doc(
                            "The size of the newer local data at which a rolled segment is copied to remote storage; -1 uses the local retention size.");

    public static final Setting<Long> LOG_LOCAL_RETENTION_MS =
            TABLE.longOf("log.local.retention.ms", -2)
                    .atLeast(-2)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "How long segments that were copied to remote storage are also"
                                    + " retained locally; -2 uses log.retention.ms.");

    public static final Setting<Long> LOG_LOCAL_RETENTION_BYTES =
            TABLE.longOf("log.local.retention.bytes", -2)
                    .atLeast(-2)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .doc(
                            "The local size of a partition above which segments that were"
                                    + " copied to remote storage are deleted locally; -2 uses"
                                    + " log.retention.bytes.");

    private TieredStorageSettings() {}
}
