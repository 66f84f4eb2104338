package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.measure.AcceptedConnections;
import dev.odradek.benchmarks.result.FigureUnit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measures the cost of open connections that send nothing.
public record IdleConnections(String name, int connections) implements Workload {
    private static final int WAVE = 40;
    private static final Duration SETTLE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(1);

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        int count = Math.toIntExact(broker.pace().scaled(connections, 100));
        var process = broker.process();
        int port = broker.node().port();
        List<SocketChannel> open = new ArrayList<>();
        try {
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            while (open.size() < count) {
                // Connect without blocking, because a blocking connect takes milliseconds on some
                // kernels. Connect in waves, because a connection that overflows the broker's
                // listen backlog is established only on the client side.
                int wave = Math.min(WAVE, count - open.size());
                for (int i = 0; i < wave; i++) {
                    SocketChannel channel = SocketChannel.open();
                    open.add(channel);
                    channel.configureBlocking(false);
                    channel.connect(address);
                }
                List<SocketChannel> pending = open.subList(open.size() - wave, open.size());
                await("timed out establishing the connections", () -> areConnected(pending));
                // The kernel completes connections before the broker accepts them.
                await(
                        "timed out waiting for the broker to accept the connections",
                        () -> AcceptedConnections.count(port) >= open.size());
            }
            MeasuredBroker.pause(SETTLE);
            broker.recordFigure(
                    name,
                    "cpu",
                    "CPU",
                    FigureUnit.PERCENT_OF_A_CORE,
                    Idle.cpuPercent(broker, process));
            broker.recordFigure(
                    name,
                    "rss",
                    "resident set with the connections open",
                    FigureUnit.MIB,
                    process.residentMib());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            open.forEach(IdleConnections::close);
        }
    }

    private static boolean areConnected(List<SocketChannel> channels) throws IOException {
        for (SocketChannel channel : channels) {
            if (!channel.finishConnect()) {
                return false;
            }
        }
        return true;
    }

    private interface WaitCondition {
        boolean holds() throws IOException;
    }

    /// @param timeoutMessage the reason for rejecting the measurement if the wait times out
    private static void await(String timeoutMessage, WaitCondition condition)
            throws IOException, MeasurementRejectedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > deadline) {
                throw new MeasurementRejectedException(timeoutMessage);
            }
            MeasuredBroker.pause(POLL);
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
