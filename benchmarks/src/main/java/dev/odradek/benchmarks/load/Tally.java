package dev.odradek.benchmarks.load;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// The request counts, errors and latencies of a workload. Updated by the load generator's threads,
/// and read by any thread.
public final class Tally {
    private static final int DIGITS = 3;

    private final LongAdder sent = new LongAdder();
    private final LongAdder completed = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder records = new LongAdder();
    private final AtomicInteger errors = new AtomicInteger();
    private final AtomicReference<@Nullable String> firstError = new AtomicReference<>();
    // Guarded by the histogram's monitor.
    private final Histogram nanos = new Histogram(DIGITS);
    private volatile boolean counting;
    private volatile long from;
    private volatile long to;

    /// A snapshot of the counters.
    ///
    /// @param bytes the measured payload of the requests or responses
    public record Counts(long sent, long completed, long bytes, long records) {
        public Counts minus(Counts earlier) {
            return new Counts(
                    sent - earlier.sent,
                    completed - earlier.completed,
                    bytes - earlier.bytes,
                    records - earlier.records);
        }
    }

    void onSent() {
        sent.increment();
    }

    void onCompleted(int requestBytes, long requestRecords) {
        completed.increment();
        bytes.add(requestBytes);
        records.add(requestRecords);
    }

    /// Records the latency of a response, or of the delivery of a request's records to a consumer.
    ///
    /// @param dueNanos the time at which the request was due
    public void onLatency(long dueNanos, long nowNanos) {
        if (counting && dueNanos - from >= 0 && dueNanos - to < 0) {
            synchronized (nanos) {
                nanos.recordValue(Math.max(0, nowNanos - dueNanos));
            }
        }
    }

    void onError(String error) {
        firstError.compareAndSet(null, error);
        errors.incrementAndGet();
    }

    /// Opens the measurement window: latencies are recorded for requests that are due from now on.
    public void openWindow(long nowNanos) {
        from = nowNanos;
        to = nowNanos + Long.MAX_VALUE / 2;
        counting = true;
    }

    /// Closes the measurement window: requests that are due from now on are not recorded.
    public void closeWindow(long nowNanos) {
        to = nowNanos;
    }

    public Counts counts() {
        return new Counts(sent.sum(), completed.sum(), bytes.sum(), records.sum());
    }

    /// Describes the number of errors and the first error, or returns null if there were none.
    public @Nullable String errors() {
        String first = firstError.get();
        return first == null ? null : errors.get() + " errors, first error: " + first;
    }

    /// Returns a copy of the latency histogram, in nanoseconds.
    public Histogram latencies() {
        synchronized (nanos) {
            return nanos.copy();
        }
    }
}
