package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.io.IOException;
import java.time.Duration;

/// Opens connections one at a time, and measures the broker's CPU time per connection.
final class NewConnections {
    private static final double MICROS_PER_SECOND = 1e6;

    private NewConnections() {}

    /// Opens a connection, completes an exchange on it, and closes it.
    @FunctionalInterface
    interface Visit {
        void happen() throws IOException;
    }

    static void measure(MeasuredBroker broker, String work, Visit visit) throws RefusedException {
        try {
            Settling.<IOException>settle(broker, work, length -> visit(visit, length));
            ProcessorTime before = broker.processor();
            int count = visit(visit, broker.pace().measured());
            double each = MICROS_PER_SECOND / count;
            ProcessorTime used = broker.processor().minus(before);
            FigureUnit unit = FigureUnit.CPU_MICROS_PER_CONNECTION;
            broker.found(work, "cpu", "broker CPU", unit, used.work() * each);
            broker.noted(work, "jit", "JIT compilation", unit, used.compilers() * each);
        } catch (IOException e) {
            throw new RefusedException("a connection failed: " + e);
        }
    }

    private static int visit(Visit visit, Duration length) throws IOException {
        long end = System.nanoTime() + length.toNanos();
        int count = 0;
        do {
            visit.happen();
            count++;
        } while (System.nanoTime() < end);
        return count;
    }
}
