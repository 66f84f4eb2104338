package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// A stock group consumer that verifies the records of a [TimedLoad] with one producer and one
/// partition, and notes when each arrives.
///
/// Threads: one of its own.
public final class TimedReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(20);

    private final TimedLoad load;
    private final History history;
    private final Map<Integer, Long> arrivalNanos = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> reading;
    private volatile boolean stopping;

    /// Starts the consumer.
    public TimedReader(Clients clients, TimedLoad load) {
        assertThat(load.strands()).hasSize(1);
        this.load = load;
        this.history = History.alongside(load.strands());
        var group = clients.with("group.id", "paced").with("auto.offset.reset", "earliest");
        this.reading =
                CompletableFuture.runAsync(
                        () -> read(group),
                        Thread.ofPlatform().daemon().name("timed-reader")::start);
    }

    private void read(Clients group) {
        try (var consumer = group.consumer()) {
            consumer.subscribe(List.of(load.strands().getFirst().partition().topic()));
            while (!stopping) {
                for (var record : consumer.poll(POLL)) {
                    arrivalNanos.put(Numbered.Name.of(record).number(), System.nanoTime());
                    history.read(record);
                }
            }
        }
    }

    /// Finishes the load, and fails unless each of its records arrives once and in order.
    public void finish() {
        load.finish();
        Await.within(DRAIN_TIMEOUT)
                .until(
                        "the last records",
                        () -> reading.isDone() || arrivalNanos.size() >= load.sent());
        stopping = true;
        reading.join();
        history.end();
        assertThat(history.violations()).isEmpty();
    }

    /// Returns the end-to-end latencies of records `from` to `to` (exclusive).
    public Latencies latencies(int from, int to) {
        return load.latencies(
                from, to, sent -> arrivalNanos.getOrDefault(sent.number(), Strand.NEVER));
    }

    @Override
    public void close() {
        stopping = true;
    }
}
