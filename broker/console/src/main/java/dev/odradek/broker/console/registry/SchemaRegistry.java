package dev.odradek.broker.console.registry;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.console.registry.Lookup.Found;
import dev.odradek.broker.console.registry.Lookup.Unavailable;
import dev.odradek.broker.format.SchemaCompilers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Looks up schemas in the background, and caches the outcomes. Concurrent lookups of one key share
/// a download. After a failure of the registry, no download starts for [#OUTAGE_MS].
///
/// Thread-safe.
public final class SchemaRegistry implements SchemaLookups {
    /// IDs are immutable, but are assigned again if a registry is reset, as in development.
    public static final long FOUND_MS = 10 * 60_000;

    public static final long MISSING_MS = 30_000;
    public static final long OUTAGE_MS = 5_000;

    private static final long FOUND_BYTES_MAX =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

    /// The overhead of a cached schema, which limits the number of small ones.
    private static final int ENTRY_BYTES = 1024;

    private static final int MISSING_MAX = 1024;
    private static final int PENDING_MAX = 32;

    private record Cached(Lookup lookup, long untilMs) {}

    private final BugLog bugs = new BugLog(LoggerFactory.getLogger(SchemaRegistry.class));
    private final RegistryClient client;
    private final SchemaCompilers compilers;
    private final WorkerPool downloads;
    private final Clock clock;
    private final BoundedCache<SchemaKey, Cached> found = new BoundedCache<>(FOUND_BYTES_MAX);

    /// Separate from [#found], so that binary data that only resembles IDs evicts no schemas.
    private final BoundedCache<SchemaKey, Cached> missing = new BoundedCache<>(MISSING_MAX);

    private final Map<SchemaKey, CompletableFuture<Lookup>> pending = new ConcurrentHashMap<>();
    private volatile @Nullable Cached outage;

    public SchemaRegistry(BrokerConfig config, Disk disk, Clock clock, WorkerPool downloads) {
        this.client = new RegistryClient(config, new RegistryTls(config, disk, clock), clock);
        this.compilers = new SchemaCompilers(disk);
        this.downloads = downloads;
        this.clock = clock;
    }

    @Override
    public @Nullable Lookup cached(SchemaKey key) {
        Lookup known = unlessExpired(found.get(key));
        if (known == null) {
            known = unlessExpired(missing.get(key));
        }
        return known != null ? known : unlessExpired(outage);
    }

    private @Nullable Lookup unlessExpired(@Nullable Cached cached) {
        return cached != null && clock.monotonicMs() < cached.untilMs() ? cached.lookup() : null;
    }

    /// Starts or joins the download of a schema.
    @Override
    public CompletableFuture<Lookup> lookUp(SchemaKey key) {
        if (pending.size() >= PENDING_MAX) {
            return CompletableFuture.completedFuture(
                    new Unavailable("Too many lookups are waiting for the schema registry"));
        }
        var result = new CompletableFuture<Lookup>();
        CompletableFuture<Lookup> running = pending.putIfAbsent(key, result);
        if (running != null) {
            return running;
        }
        if (!downloads.tryExecute(() -> finish(key, download(key)))) {
            finish(key, new Unavailable("The node is shutting down"));
        }
        return result;
    }

    private void finish(SchemaKey key, Lookup outcome) {
        CompletableFuture<Lookup> result = pending.remove(key);
        if (result != null) {
            result.complete(outcome);
        }
    }

    private Lookup download(SchemaKey key) {
        // The registry may have failed while this task was queued.
        Lookup known = cached(key);
        if (known != null) {
            return known;
        }
        try {
            Lookup outcome = SchemaDownload.run(client, compilers, key);
            long nowMs = clock.monotonicMs();
            if (outcome instanceof Found schema) {
                found.put(
                        key,
                        new Cached(schema, nowMs + FOUND_MS),
                        ENTRY_BYTES + schema.weightBytes());
            } else {
                missing.put(key, new Cached(outcome, nowMs + MISSING_MS), 1);
            }
            return outcome;
        } catch (RegistryUnavailableException e) {
            return beginOutage(e.reason());
        } catch (RuntimeException e) {
            bugs.report("looking up a schema", e);
            return beginOutage("The schema lookup failed; see the node's log");
        }
    }

    private Unavailable beginOutage(String reason) {
        var failure = new Unavailable(reason);
        outage = new Cached(failure, clock.monotonicMs() + OUTAGE_MS);
        return failure;
    }
}
