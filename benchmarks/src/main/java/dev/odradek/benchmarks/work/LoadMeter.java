package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadClient;
import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.measure.ProcessorTime;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// Measures a broker under load, and rejects measurements that are not comparable.
final class LoadMeter {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(5);
    // Limited to what the disk can absorb during the measured load's own warm-up.
    private static final long JIT_WARM_UP_BYTES_MAX = 250_000_000;

    private final MeasuredBroker broker;
    private final LoadLoop loop;
    private final Tally tally;
    private final List<Tally> readers;

    /// @param loop the loop that reads the responses
    LoadMeter(MeasuredBroker broker, LoadLoop loop, Tally tally) {
        this(broker, loop, tally, List.of());
    }

    /// @param readers the tallies of the consumers that read the produced records
    LoadMeter(MeasuredBroker broker, LoadLoop loop, Tally tally, List<Tally> readers) {
        this.broker = broker;
        this.loop = loop;
        this.tally = tally;
        this.readers = readers;
    }

    /// The result of one measurement window.
    ///
    /// @param cpuTime the broker's CPU time
    /// @param clientSeconds the CPU time of the thread that reads the responses
    /// @param counts the requests sent and completed in the window
    /// @param deliveredBytes the bytes delivered to consumers in the window
    /// @param lateness the send delays of the schedule; empty for a closed loop
    record Reading(
            double seconds,
            ProcessorTime cpuTime,
            double clientSeconds,
            Tally.Counts counts,
            long deliveredBytes,
            Tally tally,
            Histogram lateness) {
        /// Returns the latencies. Call this after [#finish], because the slowest responses arrive
        /// last.
        Histogram latencies() {
            return tally.latencies();
        }

        double gigabytes() {
            return counts.bytes() / 1e9;
        }
    }

    /// Waits for the warm-up time, then measures.
    ///
    /// @param schedule the load's schedule, or null for a closed loop
    /// @throws MeasurementRejectedException if the client was saturated or the broker did not
    ///   sustain the offered load
    Reading measure(@Nullable OpenLoop schedule) throws MeasurementRejectedException {
        return measure(schedule, broker.pace().measured());
    }

    /// Waits for the warm-up time, then measures for the given duration.
    Reading measure(@Nullable OpenLoop schedule, Duration length)
            throws MeasurementRejectedException {
        MeasuredBroker.pause(broker.pace().warmUp());
        return measureNow(schedule, length);
    }

    /// Measures immediately, for a load that has already warmed up.
    Reading measureNow(@Nullable OpenLoop schedule, Duration length)
            throws MeasurementRejectedException {
        Tally.Counts countsBefore = tally.counts();
        long deliveredBefore = readers.stream().mapToLong(each -> each.counts().bytes()).sum();
        ProcessorTime before = broker.cpuTime();
        long loopBefore = loop.cpuNanos();
        long scheduleBefore = schedule == null ? 0 : schedule.cpuNanos();
        if (schedule != null) {
            schedule.resetLateness();
        }
        long start = System.nanoTime();
        tally.openWindow(start);
        MeasuredBroker.pause(length);
        long nanos = System.nanoTime() - start;
        tally.closeWindow(start + nanos);
        ProcessorTime after = broker.cpuTime();
        Tally.Counts counts = tally.counts().minus(countsBefore);
        Overload overload = broker.pace().overload();
        long loopNanos = loop.cpuNanos() - loopBefore;
        overload.checkClient("reading responses", loopNanos, nanos);
        if (schedule != null) {
            overload.checkClient("sending", schedule.cpuNanos() - scheduleBefore, nanos);
            overload.checkBroker(counts.sent(), counts.completed());
        }
        return new Reading(
                nanos / 1e9,
                after.minus(before),
                loopNanos / 1e9,
                counts,
                readers.stream().mapToLong(each -> each.counts().bytes()).sum() - deliveredBefore,
                tally,
                schedule == null ? new Histogram(1) : schedule.lateness());
    }

    /// Runs a closed loop with one request in flight per connection, until the compilers are idle.
    /// At the measured rate, a JVM would need a minute to compile its hot code.
    ///
    /// @param clients clients that use this meter's loop and tally
    void warmUpJit(List<? extends LoadClient> clients) throws MeasurementRejectedException {
        long start = System.nanoTime();
        for (LoadClient client : clients) {
            client.repeat(true);
            client.send(start);
        }
        Settling.compile(broker, this::continueWarmUp);
        clients.forEach(client -> client.repeat(false));
        finish();
    }

    private boolean continueWarmUp(Duration length) {
        long start = System.nanoTime();
        while (tally.counts().bytes() < JIT_WARM_UP_BYTES_MAX && tally.errors() == null) {
            if (System.nanoTime() - start >= length.toNanos()) {
                return true;
            }
            MeasuredBroker.pause(POLL);
        }
        return false;
    }

    /// Waits for the outstanding responses of a stopped load, and until all consumers have caught
    /// up.
    ///
    /// @throws MeasurementRejectedException if there was an error or a response is missing
    void finish() throws MeasurementRejectedException {
        long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        while (true) {
            String errors = tally.errors();
            if (errors != null) {
                throw new MeasurementRejectedException(errors);
            }
            Tally.Counts counts = tally.counts();
            boolean allCompleted = counts.completed() == counts.sent();
            if (allCompleted && readersCaughtUp(counts.records())) {
                return;
            }
            if (System.nanoTime() > deadline) {
                throw new MeasurementRejectedException(
                        allCompleted
                                ? "a consumer did not receive all records"
                                : "%d of %d requests received no response"
                                        .formatted(
                                                counts.sent() - counts.completed(), counts.sent()));
            }
            MeasuredBroker.pause(POLL);
        }
    }

    private boolean readersCaughtUp(long records) throws MeasurementRejectedException {
        for (Tally reader : readers) {
            String errors = reader.errors();
            if (errors != null) {
                throw new MeasurementRejectedException(errors);
            }
            if (reader.counts().records() < records) {
                return false;
            }
        }
        return true;
    }
}
