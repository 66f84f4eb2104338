package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A stock idempotent producer (acks=all) that sends numbered records to a set of partitions at a
/// steady rate, and keeps running through broker failures. It never sends a record twice itself, so
/// a duplicate means that the broker did not recognize a producer retry.
public final class Writer implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    // Bounds the backlog on a machine that is too slow for the rate, so that records do not wait
    // long.
    private static final int OUTSTANDING_MAX = 3_000;

    private final List<Strand> strands = new ArrayList<>();
    private final Load load;
    private final SplittableRandom random;
    private final Clients clients;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean stopping;
    private volatile boolean abandoned;

    /// The load of one writer.
    ///
    /// @param recordsPerSecond the rate, or 0 for unlimited
    /// @param valueBytesMax the maximum value size; values are at least half as large
    /// @param catchesUp whether the records that were due during a long stall are sent after it
    public record Load(int recordsPerSecond, int valueBytesMax, boolean catchesUp) {
        public Load(int recordsPerSecond, int valueBytesMax) {
            this(recordsPerSecond, valueBytesMax, false);
        }
    }

    private Writer(
            int id,
            Clients clients,
            Map<TopicPartition, Keeping> partitions,
            Load load,
            long seed) {
        partitions.forEach((partition, keeping) -> strands.add(new Strand(id, partition, keeping)));
        this.load = load;
        this.random = new SplittableRandom(seed + id);
        this.clients = clients;
        this.thread = Thread.ofPlatform().daemon().name("writer-" + id).unstarted(this::run);
    }

    /// Starts a writer.
    ///
    /// @param id a unique writer ID, counted from 0
    /// @param partitions the partitions to choose from at random, and the records that each must
    ///   retain
    /// @param overrides producer settings that override the defaults
    public static Writer start(
            int id,
            String bootstrap,
            Map<TopicPartition, Keeping> partitions,
            Load load,
            long seed,
            Map<String, Object> overrides) {
        var clients =
                Clients.of(bootstrap)
                        .with("client.id", "writer-" + id)
                        .with("acks", "all")
                        .with("enable.idempotence", "true")
                        .with("delivery.timeout.ms", Math.toIntExact(TIMEOUT.toMillis()))
                        .with("max.block.ms", TIMEOUT.toMillis())
                        .with("request.timeout.ms", 10_000)
                        .withBackoffMs(20, 100)
                        .with(overrides);
        return start(id, clients, partitions, load, seed);
    }

    /// Starts a writer whose producer has only the settings of `clients`.
    static Writer start(
            int id,
            Clients clients,
            Map<TopicPartition, Keeping> partitions,
            Load load,
            long seed) {
        var writer = new Writer(id, clients, partitions, load, seed);
        writer.thread.start();
        return writer;
    }

    public List<Strand> strands() {
        return strands;
    }

    /// Returns the number of records acknowledged so far.
    public long acknowledged() {
        return strands.stream().mapToLong(Strand::acknowledged).sum();
    }

    /// Fails if a send has failed permanently.
    public void check() {
        Exception failed = failure.get();
        if (failed != null) {
            throw new AssertionError(thread.getName() + " failed to send a record", failed);
        }
    }

    /// Stops sending and waits until all records are acknowledged.
    public void finish() {
        stopping = true;
        awaitEnd();
        check();
    }

    /// Stops the writer immediately, without waiting for the records in flight.
    public void abandon() {
        abandonAsync();
        awaitEnd();
    }

    /// Signals the writer to stop and returns immediately. Later send failures are ignored.
    public void abandonAsync() {
        abandoned = true;
        stopping = true;
        thread.interrupt();
    }

    @Override
    public void close() {
        if (thread.isAlive()) {
            abandon();
        }
    }

    private void awaitEnd() {
        try {
            if (!thread.join(TIMEOUT)) {
                throw new AssertionError(thread.getName() + " did not stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private void run() {
        var producer = clients.producer();
        try {
            send(producer);
            if (!abandoned) {
                producer.flush();
            }
        } catch (RuntimeException e) {
            if (!abandoned) {
                failure.compareAndSet(null, e);
            }
        } finally {
            // Clear the interrupt that stopped the sending, so that it does not abort the close.
            Thread.interrupted();
            producer.close(Duration.ZERO);
        }
    }

    private void send(KafkaProducer<byte[], byte[]> producer) {
        long next = System.nanoTime();
        long sent = 0;
        while (!stopping) {
            Strand strand = strands.get(random.nextInt(strands.size()));
            boolean isStarting = awaitsFirstAcknowledgement(strand);
            if (isStarting || sent - acknowledged() >= OUTSTANDING_MAX) {
                LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
                if (isStarting || !load.catchesUp()) {
                    next = System.nanoTime();
                }
                continue;
            }
            sent++;
            int number = strand.next(next);
            var unused =
                    producer.send(
                            Numbered.record(strand, number, load.valueBytesMax()),
                            (metadata, error) -> onCompletion(strand, number, metadata, error));
            if (load.recordsPerSecond() > 0) {
                next += Duration.ofSeconds(1).toNanos() / load.recordsPerSecond();
                awaitUntil(next);
            }
        }
    }

    /// Kafka's broker accepts any sequence number from a producer that it does not know. If it
    /// rejects the first batch and accepts a later one, it rejects the retries of the first
    /// forever.
    private static boolean awaitsFirstAcknowledgement(Strand strand) {
        return strand.sent() > 0 && strand.acknowledged() == 0;
    }

    private void onCompletion(
            Strand strand,
            int number,
            @Nullable RecordMetadata metadata,
            @Nullable Exception error) {
        if (error == null && metadata != null) {
            strand.acknowledge(number, metadata.offset(), System.nanoTime());
        } else if (!abandoned) {
            failure.compareAndSet(null, error);
        }
    }

    private void awaitUntil(long nanoTime) {
        long left = nanoTime - System.nanoTime();
        while (left > 0 && !stopping) {
            LockSupport.parkNanos(left);
            left = nanoTime - System.nanoTime();
        }
    }
}
