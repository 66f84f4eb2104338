package dev.odradek.broker.tier.read;

import static dev.odradek.broker.config.table.OwnSettings.REMOTE_READ_BUFFER_BYTES;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_FETCH_MAX_WAIT_MS;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_INDEX_FILE_CACHE_TOTAL_SIZE_BYTES;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_INDEX_FILE_CACHE_TTL_MS;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_MANAGER_FETCH_MAX_BYTES_PER_SECOND;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_MANAGER_FETCH_QUOTA_WINDOW_NUM;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_MANAGER_FETCH_QUOTA_WINDOW_SIZE_SECONDS;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_READER_MAX_PENDING_TASKS;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_READER_THREADS;

import dev.odradek.base.cache.BoundedCache.IdleExpiry;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreHealth;
import io.netty.util.internal.PlatformDependent;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates and owns everything that a broker needs to read from remote storage. It uses no thread
/// and no buffer until the first read.
public final class RemoteReads implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RemoteReads.class);

    /// Kafka has moved the pool's metrics to the first domain (KIP-1100), and still has both.
    private static final List<String> POOL_DOMAINS =
            List.of("kafka.log.remote", "org.apache.kafka.storage.internals.log");

    private static final String OWN = "odradek.server:type=RemoteReads,name=";

    private static final int QUEUE_CAPACITY = 1_000;

    private final ReadContext context;
    private final RemoteIndexes indexes;
    private final FetchQuota quota;
    private final ReadStreams streams;
    private final RemoteReader reader;

    /// @param config returns the current settings
    public RemoteReads(
            Tasks tasks,
            Clock clock,
            Supplier<BrokerConfig> config,
            SegmentStore store,
            SegmentCatalog catalog,
            StoreHealth health) {
        BrokerConfig initial = config.get();
        TaskQueue timers = tasks.queue("remote-reads", QUEUE_CAPACITY);
        // Kafka keeps this cache on disk, so its setting is often larger than the heap.
        long cacheBytesMax = Runtime.getRuntime().maxMemory() / 16;
        long idleMs = initial.get(REMOTE_LOG_INDEX_FILE_CACHE_TTL_MS);
        this.indexes =
                new RemoteIndexes(
                        store,
                        () ->
                                Math.min(
                                        config.get()
                                                .get(REMOTE_LOG_INDEX_FILE_CACHE_TOTAL_SIZE_BYTES),
                                        cacheBytesMax),
                        idleMs < 0 ? null : new IdleExpiry(timers, clock, idleMs));
        var pool =
                new ReaderPool(
                        tasks,
                        clock,
                        () -> config.get().get(REMOTE_LOG_READER_THREADS),
                        initial.get(REMOTE_LOG_READER_MAX_PENDING_TASKS));
        var gaps = new GapChecks(catalog, timers);
        this.context =
                new ReadContext(
                        store, health, pool, indexes, gaps, timers, clock, new Timer(clock));
        this.quota =
                new FetchQuota(
                        clock,
                        () -> config.get().get(REMOTE_LOG_MANAGER_FETCH_MAX_BYTES_PER_SECOND),
                        1_000L * initial.get(REMOTE_LOG_MANAGER_FETCH_QUOTA_WINDOW_SIZE_SECONDS),
                        initial.get(REMOTE_LOG_MANAGER_FETCH_QUOTA_WINDOW_NUM));
        this.streams = new ReadStreams(context, quota, bufferBytes(initial));
        this.reader =
                new StreamingReader(
                        context,
                        catalog,
                        streams,
                        () -> config.get().get(REMOTE_FETCH_MAX_WAIT_MS));
    }

    /// The network layer leaves a quarter of the direct memory to remote reads.
    private static long bufferBytes(BrokerConfig config) {
        long wanted = config.get(REMOTE_READ_BUFFER_BYTES);
        long available = PlatformDependent.maxDirectMemory() / 4;
        if (wanted > available) {
            log.info(
                    "Using {} bytes for reads from remote storage instead of {}={}, because they may"
                            + " take only a quarter of -XX:MaxDirectMemorySize",
                    available,
                    REMOTE_READ_BUFFER_BYTES.name(),
                    wanted);
        }
        return Math.min(wanted, available);
    }

    public RemoteReader reader() {
        return reader;
    }

    public ReaderPool pool() {
        return context.pool();
    }

    public RemoteIndexes indexes() {
        return context.indexes();
    }

    /// Returns the delays that the fetch quota has imposed.
    public Histogram throttleTimesMs() {
        return quota.throttleTimesMs();
    }

    public void addMetrics(Metrics metrics) {
        for (String domain : POOL_DOMAINS) {
            String names = domain + ":type=RemoteStorageThreadPool,name=RemoteLogReader";
            metrics.gauge(names + "TaskQueueSize", () -> pool().queued() + streams.queued());
            metrics.gauge(names + "AvgIdlePercent", pool()::idleShare);
        }
        metrics.add(
                "kafka.log.remote:type=RemoteLogManager,name=RemoteLogReaderFetchRateAndTimeMs",
                context.downloadTimes());
        metrics.gauge(OWN + "BufferBytes", reader::bufferBytes);
        metrics.gauge(OWN + "IndexCacheBytes", indexes::cacheBytes);
    }

    @Override
    public void close() {
        streams.close();
        context.pool().close();
        context.timers().close();
    }
}
