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
    interface ConnectionExchange {
        void run() throws IOException;
    }

    static void measure(MeasuredBroker broker, String work, ConnectionExchange exchange)
            throws MeasurementRejectedException {
        try {
            Settling.<IOException>settle(broker, work, length -> exchange(exchange, length));
            ProcessorTime before = broker.cpuTime();
            int count = exchange(exchange, broker.pace().measured());
            double each = MICROS_PER_SECOND / count;
            ProcessorTime used = broker.cpuTime().minus(before);
            FigureUnit unit = FigureUnit.CPU_MICROS_PER_CONNECTION;
            broker.recordFigure(work, "cpu", "broker CPU", unit, used.work() * each);
            broker.recordDetail(work, "jit", "JIT compilation", unit, used.compilers() * each);
        } catch (IOException e) {
            throw new MeasurementRejectedException("a connection failed: " + e);
        }
    }

    private static int exchange(ConnectionExchange exchange, Duration length) throws IOException {
        long end = System.nanoTime() + length.toNanos();
        int count = 0;
        do {
            exchange.run();
            count++;
        } while (System.nanoTime() < end);
        return count;
    }
}
