package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/// [Writer]s that send each record at once with acks=all, and the latencies of their records.
///
/// Records are counted across all writers, in the order in which they were due. Latency is measured
/// from that time, so a stall counts against every record that it delays.
public final class TimedLoad implements AutoCloseable {
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(60);

    private final List<Writer> writers = new ArrayList<>();

    /// @param producers the number of producers, each with its own connections
    /// @param recordsPerSecond the rate of all producers together
    /// @param valueBytes the average size of a value
    public record Plan(
            String topic, int partitions, int producers, int recordsPerSecond, int valueBytes) {}

    /// A record that was sent.
    record Sent(Strand strand, int number) {
        long dueNanos() {
            return strand.dueNanos(number);
        }
    }

    /// Starts the producers.
    public TimedLoad(Clients clients, Plan plan) {
        Map<TopicPartition, Keeping> partitions = new HashMap<>();
        for (int partition = 0; partition < plan.partitions(); partition++) {
            partitions.put(new TopicPartition(plan.topic(), partition), Keeping.ALL);
        }
        var producers = clients.with("acks", "all").with("linger.ms", 0);
        // A writer's values average three quarters of their maximum size.
        var load =
                new Writer.Load(
                        plan.recordsPerSecond() / plan.producers(),
                        plan.valueBytes() * 4 / 3,
                        true);
        for (int id = 0; id < plan.producers(); id++) {
            writers.add(Writer.start(id, producers, partitions, load, 1));
        }
    }

    List<Strand> strands() {
        return writers.stream().flatMap(writer -> writer.strands().stream()).toList();
    }

    /// Returns the number of records sent so far.
    public int sent() {
        return strands().stream().mapToInt(Strand::sent).sum();
    }

    public void awaitSent(int count) {
        Await.within(SEND_TIMEOUT).until(count + " sent records", this::sent, now -> now >= count);
    }

    /// Stops sending, and fails unless every record is acknowledged.
    public void finish() {
        writers.forEach(Writer::finish);
    }

    /// Returns the acknowledgment latencies of records `from` to `to` (exclusive).
    public Latencies latencies(int from, int to) {
        return latencies(from, to, sent -> sent.strand().acknowledgedNanos(sent.number()));
    }

    /// @param endNanos the nano time at which a record arrived, or [Strand#NEVER]
    Latencies latencies(int from, int to, ToLongFunction<Sent> endNanos) {
        List<Sent> all = new ArrayList<>();
        for (Strand strand : strands()) {
            IntStream.range(0, strand.sent()).forEach(number -> all.add(new Sent(strand, number)));
        }
        all.sort(Comparator.comparingLong(Sent::dueNanos));
        long[] nanos = new long[to - from];
        for (int i = 0; i < nanos.length; i++) {
            Sent sent = all.get(from + i);
            long end = endNanos.applyAsLong(sent);
            nanos[i] = end == Strand.NEVER ? Long.MAX_VALUE : end - sent.dueNanos();
        }
        return new Latencies(nanos);
    }

    @Override
    public void close() {
        writers.forEach(Writer::close);
    }
}
