package dev.odradek.broker.replica.local;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.LiveThreadCounts;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.table.CleanerSettings;
import dev.odradek.broker.config.table.EntityQuotaSettings;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.broker.dispatch.heap.NodeHeap;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.log.node.FlushWindow;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.log.node.LogStartup;
import dev.odradek.log.producer.ProducerBudget;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.metadata.BalancerSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/// Sets up the log directories from a broker's configuration, including dynamic updates.
final class LogSetup {
    private LogSetup() {}

    /// Loads the logs, which are read-only until [LogDirectories#markInUse].
    ///
    /// @param unusable the log directories that cannot be used, with the reason
    static LogDirectories open(
            LiveConfig live,
            NodeEnvironment environment,
            String clusterId,
            Map<Path, String> unusable) {
        BrokerConfig config = live.current();
        var producers = new ProducerSettings(0, true, new ProducerBudget(environment.clock()));
        configureProducers(producers, config);
        live.onChange(changed -> configureProducers(producers, changed));
        var counts = new LiveThreadCounts(live::current, environment.tasks().processors());
        var threads =
                new DirectoryIo.Threads(
                        () -> live.current().get(LogSettings.NUM_RECOVERY_THREADS_PER_DATA_DIR),
                        counts.limit(each -> each.config().get(NodeSettings.NUM_IO_THREADS)),
                        counts.limit(ThreadCounts::writes),
                        counts.limit(ThreadCounts::blockingHandlerWork));
        LogDirectories logs =
                new LogStartup(
                                environment.clock(),
                                environment.tasks(),
                                environment.handles(),
                                environment.random(),
                                settings(config, clusterId, threads, producers),
                                // Topic-level configs are applied with the first image.
                                _ -> TopicLogs.beforeMetadata(config),
                                environment.flushes())
                        .load(unusable, Set.of(config.metadataLogDir().toAbsolutePath()));
        limitMoves(logs, config);
        live.onChange(changed -> limitMoves(logs, changed));
        return logs;
    }

    /// Starts retention and compaction. Called once the configs of all topics are known.
    static void startCleanup(LogDirectories logs, LiveConfig live) {
        logs.startMaintenance();
        logs.cleaner().start(cleanerLimits(live.current()));
        live.onChange(changed -> logs.cleaner().start(cleanerLimits(changed)));
    }

    private static LogDirectorySettings settings(
            BrokerConfig config,
            String clusterId,
            DirectoryIo.Threads threads,
            ProducerSettings producers) {
        return new LogDirectorySettings(
                config.logDirs(),
                clusterId,
                config.nodeId(),
                threads,
                config.get(LogSettings.LOG_FLUSH_SCHEDULER_INTERVAL_MS),
                config.get(LogSettings.LOG_FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS),
                config.get(LogSettings.LOG_FLUSH_START_OFFSET_CHECKPOINT_INTERVAL_MS),
                config.get(ReplicationSettings.REPLICA_HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS),
                config.get(LogSettings.LOG_RETENTION_CHECK_INTERVAL_MS),
                config.get(LogSettings.PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS),
                config.get(LogSettings.LOG_INITIAL_TASK_DELAY_MS),
                flushWindow(config),
                config.get(OwnSettings.RECOVERY_TRUSTS_PAGE_CACHE),
                producers);
    }

    /// Returns the configured flush window. Its length adapts to the disk, unless the operator has
    /// set the length or has made appends wait for the window. Both of these settings rely on a
    /// fixed length.
    static FlushWindow flushWindow(BrokerConfig config) {
        long lengthMs = config.get(OwnSettings.FLUSH_WINDOW_MS);
        boolean slowsAppends = config.get(OwnSettings.FLUSH_WINDOW_SLOWS_APPENDS);
        return slowsAppends || config.isSet(OwnSettings.FLUSH_WINDOW_MS)
                ? new FlushWindow(lengthMs, slowsAppends)
                : FlushWindow.adaptive(lengthMs);
    }

    private static void configureProducers(ProducerSettings producers, BrokerConfig config) {
        producers.change(
                config.get(LogSettings.PRODUCER_ID_EXPIRATION_MS),
                config.get(TransactionSettings.TRANSACTION_PARTITION_VERIFICATION_ENABLE));
        producers
                .budget()
                .limitBytes(
                        NodeHeap.stateLimitBytes(config.get(OwnSettings.PRODUCER_STATE_MAX_BYTES)));
    }

    private static void limitMoves(LogDirectories logs, BrokerConfig config) {
        Integer threads = config.get(LogSettings.NUM_REPLICA_ALTER_LOG_DIRS_THREADS);
        long throttle =
                config.get(EntityQuotaSettings.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND);
        logs.moves().limits(threads == null ? config.logDirs().size() : threads, (double) throttle);
        // An operator's throttle replaces the balancer's pace.
        BalancerSettings balancer = config.balancer();
        logs.moves()
                .pace(
                        balancer.mode().acts(),
                        throttle == Long.MAX_VALUE
                                ? (double) balancer.bytesPerSecond()
                                : Double.MAX_VALUE);
    }

    private static CleanerLimits cleanerLimits(BrokerConfig config) {
        return new CleanerLimits(
                config.get(CleanerSettings.LOG_CLEANER_ENABLE),
                config.get(CleanerSettings.LOG_CLEANER_THREADS),
                config.get(CleanerSettings.LOG_CLEANER_DEDUPE_BUFFER_SIZE),
                config.get(CleanerSettings.LOG_CLEANER_IO_BUFFER_LOAD_FACTOR),
                config.get(CleanerSettings.LOG_CLEANER_IO_BUFFER_SIZE),
                config.get(CleanerSettings.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND),
                config.get(CleanerSettings.LOG_CLEANER_BACKOFF_MS));
    }
}
