package dev.odradek.broker.dispatch;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.heap.ConnectionHeap;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.broker.dispatch.heap.RequestWeight;
import dev.odradek.wire.ApiKey;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// Builds and encodes large responses on workers, a bounded number at a time, and only while their
/// user has room in the heap. Further requests wait in a queue, where they take little memory
/// because their responses do not exist yet. See [Responder#build] and [Responder#collect].
///
/// Thread-safe.
public final class LargeResponses implements AutoCloseable {
    /// A response with more entries would block an event loop for more than a fraction of a
    /// millisecond.
    public static final int ENTRIES_ON_LOOP_MAX = 1_000;

    /// Metadata for 100,000 partitions takes about 20 MiB while it is built and encoded.
    private static final long HEAP_BYTES_PER_BUILD = 128L * 1024 * 1024;

    /// The entries of all builds take an eighth of the heap.
    private static final long HEAP_BYTES_PER_ENTRY = 8 * RequestWeight.BYTES_PER_ENTRY;

    /// A consumer names one key, and must never wait for the request of a tool that names all.
    static final int KEYS_AT_ONCE_MAX = 8;

    /// A collection that takes longer is waiting for a stalled disk or client, and lets the next
    /// begin.
    private static final long COLLECTION_MS_MAX = 10_000;

    /// A build in progress.
    ///
    /// @param charge the heap of its objects; empty if their size is not known in advance
    record Build(BuildQueue.Turn turn, HeapCharge charge) {}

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

    void build(ConnectionHeap heap, long entries, Consumer<Build> start) {
        HeapCharge charge = heap.forResponse();
        long bytes = Math.min(entries * RequestWeight.BYTES_PER_ENTRY, charge.claimBytesMax());
        submit(builds, entries, charge, bytes, start);
    }

    /// A collection begins while half of its user's share is free. Its parts are charged as they
    /// arrive, so one that is blocked holds nothing.
    void collect(
            ConnectionHeap heap, ApiKey api, int keys, TaskQueue timers, Consumer<Build> start) {
        HeapCharge charge = heap.forResponse();
        submit(
                collections.computeIfAbsent(api, _ -> new BuildQueue(workers, () -> 1, 0, clock)),
                keys,
                charge,
                charge.claimBytesMax() / 2,
                build -> {
                    charge.release();
                    build.turn().endAfter(COLLECTION_MS_MAX, timers);
                    start.accept(build);
                });
    }

    /// A request holds either a turn or a place in the heap's queue, so a user without room never
    /// delays the others.
    private void submit(
            BuildQueue queue, long entries, HeapCharge charge, long bytes, Consumer<Build> start) {
        queue.submit(
                entries,
                turn -> {
                    if (charge.tryClaim(bytes)) {
                        start.accept(new Build(turn, charge));
                    } else {
                        turn.end();
                        charge.whenRoom(bytes, () -> submit(queue, entries, charge, bytes, start));
                    }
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
