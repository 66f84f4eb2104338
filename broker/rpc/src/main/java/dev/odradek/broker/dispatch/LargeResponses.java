package dev.odradek.broker.dispatch;

import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import java.util.PriorityQueue;
import java.util.function.IntSupplier;

/// Builds and encodes large responses on workers, a bounded number at a time. Further requests wait
/// in a queue, where they take little memory because their responses do not exist yet. See
/// [Responder#build].
///
/// A smaller response may overtake a larger one, unless the larger one has been waiting for ten
/// seconds.
///
/// Thread-safe: the queue is guarded by this object's monitor, and no other lock is acquired while
/// it is held.
public final class LargeResponses implements AutoCloseable {
    /// A response with more entries would block an event loop for more than a fraction of a
    /// millisecond.
    public static final int ENTRIES_ON_LOOP_MAX = 1_000;

    /// Metadata for 100,000 partitions takes about 20 MiB while it is built and encoded.
    private static final long HEAP_BYTES_PER_BUILD = 128L * 1024 * 1024;

    private static final int ENTRIES_PER_MS_OF_YIELDING = 10;
    private static final long YIELDING_MS_MAX = 10_000;

    private record Waiting(long rankMs, long number, Runnable build)
            implements Comparable<Waiting> {
        @Override
        public int compareTo(Waiting other) {
            return rankMs != other.rankMs
                    ? Long.compare(rankMs, other.rankMs)
                    : Long.compare(number, other.number);
        }
    }

    private final WorkerPool workers;
    private final IntSupplier buildsMax;
    private final Clock clock;
    private final PriorityQueue<Waiting> waiting = new PriorityQueue<>();
    private long submitted;
    private int builds;

    /// @param threads the maximum number of concurrent builds; reduced if the heap is too small
    public LargeResponses(Tasks tasks, IntSupplier threads, Clock clock) {
        long affordable = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_BUILD;
        this.buildsMax = () -> Math.clamp(affordable, 1, threads.getAsInt());
        this.workers = tasks.pool("large-response", buildsMax);
        this.clock = clock;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    /// Runs `build` on a worker. The build counts toward the concurrency limit until [#finished] is
    /// called.
    void submit(long entries, Runnable build) {
        long yieldingMs = Math.min(entries / ENTRIES_PER_MS_OF_YIELDING, YIELDING_MS_MAX);
        synchronized (this) {
            waiting.add(new Waiting(clock.monotonicMs() + yieldingMs, submitted++, build));
        }
        startNext();
    }

    /// Ends a build. Called once the event loop has taken over the response, or when there will be
    /// no response.
    void finished() {
        synchronized (this) {
            builds--;
        }
        startNext();
    }

    private void startNext() {
        Waiting next;
        synchronized (this) {
            if (builds >= buildsMax.getAsInt() || waiting.isEmpty()) {
                return;
            }
            builds++;
            next = waiting.remove();
        }
        workers.tryExecute(next.build());
    }

    /// Drops the requests that are still queued. Called after the connections are closed.
    @Override
    public void close() {
        workers.close();
    }
}
