package dev.odradek.compat.abuse;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Vitals;
import dev.odradek.compat.traffic.Latencies;
import dev.odradek.compat.traffic.TimedLoad;
import dev.odradek.compat.traffic.TimedReader;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Concurrent abusive clients barely affect a stock client, get no memory allocated for the request
/// sizes that they announce, and do not flood the log.
@Tag("alone")
@Tag("long")
class AbuseIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int MIB = 1 << 20;
    private static final int ANNOUNCING = 10;
    private static final int ANNOUNCED_BYTES = 100 * MIB;
    private static final int TAG_FRAME_BYTES = 40 * MIB;
    private static final int SILENT = 5_000;
    // With the default backlog of 50, opening 5,000 connections takes most of a minute, because
    // each attempt that finds the backlog full is retried after a second. A burst is also harder on
    // the broker.
    private static final Map<String, String> SETTINGS =
            Map.of("socket.listen.backlog.size", "4096");

    private static final int RECORDS_PER_SECOND = 200;
    private static final TimedLoad.Plan LOAD =
            new TimedLoad.Plan("paced", 1, 1, RECORDS_PER_SECOND, 100);
    private static final int ROUND_RECORDS = 2_000;
    // The p99 is 8 ms on an idle machine, and infinite if the broker stops serving requests.
    private static final double P99_MS = Integer.getInteger("odradek.abuse.p99.ms", 1_000);
    // If the baseline p99 exceeds this value, the limit is scaled in proportion.
    private static final double BASELINE_P99_MS = 50;
    private static final int MAX_BASELINE_ROUNDS = 3;
    private static final long GROWTH_PER_RECEIVED_BYTE = 4;
    private static final long GROWTH_FREE_BYTES = 64L * MIB;
    private static final int LOG_LINES = 10;

    private static final Duration BEFORE_THE_FRAME = Duration.ofSeconds(3);
    // The broker times out an incomplete request after 30 s, and checks once per second.
    private static final Duration ABUSE = Duration.ofSeconds(34);
    private static final Duration FRAME_RESPONSE_TIMEOUT = Duration.ofSeconds(25);

    @Test
    void concurrentAbuseKeepsLatencyMemoryAndLoggingBounded() {
        try (Node node = Node.create("abuse", SETTINGS)) {
            node.format(KIND).start(KIND);
            HostileConnections.require(SILENT, node.process().pid());
            var clients = Clients.of(node.bootstrap());
            try (var load = new TimedLoad(clients, LOAD);
                    var reader = new TimedReader(clients, load)) {
                Latencies baseline = warmUp(load);
                abuse(node, load, reader, baseline);
            }
            node.stop();
        }
    }

    /// Returns the latencies of the last round before the abuse.
    private static Latencies warmUp(TimedLoad load) {
        Latencies baseline;
        int round = 0;
        do {
            int from = load.sent();
            load.awaitSent(from + ROUND_RECORDS);
            // The last few records may still be in flight.
            baseline = load.latencies(from, from + ROUND_RECORDS - RECORDS_PER_SECOND);
        } while (++round < MAX_BASELINE_ROUNDS && baseline.quantileMs(0.99) > BASELINE_P99_MS);
        return baseline;
    }

    private static void abuse(Node node, TimedLoad load, TimedReader reader, Latencies baseline) {
        byte[] tags = TagFrame.of(TAG_FRAME_BYTES);
        var monitor = new BrokerMonitor(node);
        int first = load.sent();

        long beginning = System.nanoTime();
        try (var announcing =
                        HostileConnections.announcing(node.port(), ANNOUNCING, ANNOUNCED_BYTES);
                var slow = new SlowSender(node.port());
                var silent = HostileConnections.silent(node.port(), SILENT)) {
            long connectedMs = Duration.ofNanos(System.nanoTime() - beginning).toMillis();
            monitor.during(BEFORE_THE_FRAME);
            Growth beforeTheFrame = monitor.growth();
            int announcingBeforeTheFrame = announcing.stillOpen();
            var sending = TagFrame.sendAsync(node.port(), tags, FRAME_RESPONSE_TIMEOUT);
            monitor.during(ABUSE.minusNanos(System.nanoTime() - beginning));
            TagFrame.Outcome frame = sending.join();
            Growth growth = monitor.growth();
            int end = load.sent();
            int silentLeft = silent.stillOpen();
            int announcingLeft = announcing.stillOpen();
            long liveBytes = monitor.liveGrowth();
            long received = announcing.sentBytes() + frame.sentBytes() + slow.sentBytes();
            long logLines = monitor.logLines();
            reader.finish();

            Latencies firstRound = load.latencies(first, first + ROUND_RECORDS);
            Latencies acknowledged = load.latencies(first, end);
            Latencies consumed = reader.latencies(first, end);
            System.out.printf(
                    Locale.ROOT,
                    "abuse of %s for %d s: acknowledged %s (first round: %s; before: %s);"
                            + " consumed %s;"
                            + " received %.1f MiB; heap grew %.1f MiB, resident set %.1f MiB"
                            + " (before the frame %.1f and %.1f), live heap %.1f KiB for each"
                            + " connection; %d log lines; frame %s; connected in %d ms;"
                            + " open at the end: %d of %d silent, %d of %d announcing, slow sender"
                            + " %s%n",
                    KIND,
                    ABUSE.toSeconds(),
                    acknowledged,
                    firstRound,
                    baseline,
                    consumed,
                    mib(received),
                    mib(growth.heapBytes()),
                    mib(growth.residentBytes()),
                    mib(beforeTheFrame.heapBytes()),
                    mib(beforeTheFrame.residentBytes()),
                    liveBytes / 1024.0 / silentLeft,
                    logLines,
                    frame,
                    connectedMs,
                    silentLeft,
                    SILENT,
                    announcingLeft,
                    ANNOUNCING,
                    slow.isDisconnected() ? "closed" : "open");

            assertThat(end - first).isGreaterThan(2 * ROUND_RECORDS);
            double p99 = P99_MS * Math.max(1, baseline.quantileMs(0.99) / BASELINE_P99_MS);
            assertThat(firstRound.quantileMs(0.99)).isLessThan(p99);
            assertThat(acknowledged.quantileMs(0.99)).isLessThan(p99);
            assertThat(consumed.quantileMs(0.99)).isLessThan(p99);
            assertThat(Stream.of(beforeTheFrame.heapBytes(), beforeTheFrame.residentBytes()))
                    .allMatch(bytes -> bytes <= GROWTH_FREE_BYTES);
            long allowed = GROWTH_PER_RECEIVED_BYTE * received + GROWTH_FREE_BYTES;
            assertThat(Stream.of(growth.heapBytes(), growth.residentBytes()))
                    .allMatch(bytes -> bytes <= allowed);
            assertThat(logLines).isBetween(1L, (long) LOG_LINES);

            assertThat(announcingBeforeTheFrame).isEqualTo(ANNOUNCING);
            assertThat(frame.sentBytes()).isEqualTo(tags.length);
            assertThat(frame.ended()).isEqualTo(TagFrame.Ending.CLOSED);
            assertThat(announcingLeft)
                    .as("open connections that only announced a request, after the deadline")
                    .isZero();
            assertThat(slow.isDisconnected())
                    .as("slow sender is disconnected after the deadline")
                    .isTrue();
            assertThat(silentLeft)
                    .as("open silent connections, before the idle timeout")
                    .isEqualTo(SILENT);
        }
    }

    private static double mib(long bytes) {
        return (double) bytes / MIB;
    }

    /// Peak memory growth since the abuse began.
    private record Growth(long heapBytes, long residentBytes) {}

    /// Monitors the broker's memory and log output from outside the process.
    private static final class BrokerMonitor {
        private static final Duration HEAP_EVERY = Duration.ofMillis(500);

        private final Node node;
        private final Vitals vitals;
        private final long heapBefore;
        private final long residentBefore;
        private final long linesBefore;
        private long heapMax;

        BrokerMonitor(Node node) {
            this.node = node;
            this.vitals = Vitals.of(node.process().pid());
            this.heapBefore = vitals.heapLiveBytes();
            this.residentBefore = vitals.residentBytes();
            this.linesBefore = lines();
        }

        void during(Duration duration) {
            long end = System.nanoTime() + duration.toNanos();
            while (System.nanoTime() < end) {
                heapMax = Math.max(heapMax, vitals.heapUsedBytes());
                Await.pauseMs(HEAP_EVERY.toMillis());
            }
        }

        Growth growth() {
            return new Growth(heapMax - heapBefore, vitals.residentPeakBytes() - residentBefore);
        }

        long liveGrowth() {
            return vitals.heapLiveBytes() - heapBefore;
        }

        long logLines() {
            return lines() - linesBefore;
        }

        private long lines() {
            return node.process().out().lines().count() + node.process().err().lines().count();
        }
    }
}
