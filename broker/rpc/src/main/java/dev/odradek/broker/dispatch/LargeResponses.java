package dev.odradek.broker.dispatch;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.ApiKey;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// Builds and encodes large responses on workers, a bounded number at a time. Further requests wait
/// in a queue, where they take little memory because their responses do not exist yet. See
/// [Responder#build] and [Responder#collect].
///
/// Thread-safe.
public final class LargeResponses implements AutoCloseable {
    /// A response with more entries would block an event loop for more than a fraction of a
    /// millisecond.
    public static final int ENTRIES_ON_LOOP_MAX = 1_000;

    /// Metadata for 100,000 partitions takes about 20 MiB while it is built and encoded.
    private static final long HEAP_BYTES_PER_BUILD = 128L * 1024 * 1024;

    /// At 200 bytes each, the entries of all builds take an eighth of the heap.
    private static final long HEAP_BYTES_PER_ENTRY = 8 * 200;

    /// A consumer names one key, and must never wait for the request of a tool that names all.
    static final int KEYS_AT_ONCE_MAX = 8;

    /// A collection that takes longer is waiting for a stalled disk or client, and lets the next
    /// begin.
    private static final long COLLECTION_MS_MAX = 10_000;

    /// The limit for one encoded response, whose buffer exists twice while it grows.
    static final int BYTES_MAX =
            Math.clamp(Runtime.getRuntime().maxMemory() / 6, 0, Integer.MAX_VALUE);

    /// A larger collection keeps its turn until it is written. A response takes several times its
    /// encoded size while it is built, so a few of them and their slow clients can fill the heap.
    ///
    /// Builds never wait for a client: they share one queue with Metadata, which all clients need.
    static final long HUGE_BYTES = Runtime.getRuntime().maxMemory() / 32;

    private final WorkerPool workers;
    private final Clock clock;
    private final BuildQueue builds;
    private final Map<ApiKey, BuildQueue> collections = new ConcurrentHashMap<>();

    /// @param threads the maximum number of concurrent builds; reduced if the heap is too small
    public LargeResponses(Tasks tasks, IntSupplier threads, Clock clock) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        IntSupplier buildsMax =
                () -> Math.clamp(heapBytes / HEAP_BYTES_PER_BUILD, 1, threads.getAsInt());
        this.workers = tasks.pool("large-response", buildsMax);
        this.clock = clock;
        this.builds = new BuildQueue(workers, buildsMax, heapBytes / HEAP_BYTES_PER_ENTRY, clock);
    }

    void build(long entries, Consumer<BuildQueue.Turn> build) {
        builds.submit(entries, build);
    }

    void collect(ApiKey api, int keys, TaskQueue timers, Consumer<BuildQueue.Turn> start) {
        collections
                .computeIfAbsent(api, _ -> new BuildQueue(workers, () -> 1, 0, clock))
                .submit(
                        keys,
                        turn -> {
                            turn.endAfter(COLLECTION_MS_MAX, timers);
                            start.accept(turn);
                        });
    }

    /// Runs a task on a worker, unless the node is shutting down.
    void execute(Runnable task) {
        workers.tryExecute(task);
    }

    /// Drops the requests that are still queued. Called after the connections are closed.
    @Override
    public void close() {
        workers.close();
    }
}
