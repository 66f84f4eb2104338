package dev.odradek.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Steady numbered records from two producers, one with `acks=all` and one with `acks=1`, to a
/// consumer in a group. The clients have their default settings otherwise.
public final class NumberedTraffic implements AutoCloseable {
    /// The time between two records of each producer.
    public static final Duration INTERVAL = Duration.ofMillis(20);

    /// The producers and the consumer of one client library. The value of a record is its `acks`
    /// and its number, such as `all 17`.
    interface Clients extends AutoCloseable {
        void send(String acks, int number);

        @Override
        void close();
    }

    private final RecordFates acksAll = new RecordFates();
    private final RecordFates acksOne = new RecordFates();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final String library;
    private final Clients clients;

    private NumberedTraffic(
            String library, Function<Function<String, RecordFates>, Clients> start) {
        this.library = library;
        this.clients = start.apply(acks -> acks.equals("all") ? acksAll : acksOne);
        var _ = timer.scheduleAtFixedRate(this::send, 0, INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
    }

    public static NumberedTraffic ofJava(String bootstrap, String topic) {
        return new NumberedTraffic("Java", fates -> new JavaClients(bootstrap, topic, fates));
    }

    /// Requires [#hasLibrdkafka].
    public static NumberedTraffic ofLibrdkafka(String bootstrap, String topic) {
        return new NumberedTraffic(
                "librdkafka", fates -> new LibrdkafkaClients(bootstrap, topic, fates));
    }

    public static boolean hasLibrdkafka() {
        return LibrdkafkaClients.isInstalled();
    }

    private void send() {
        clients.send("all", acksAll.onSent(System.nanoTime()));
        clients.send("1", acksOne.onSent(System.nanoTime()));
    }

    public String library() {
        return library;
    }

    public RecordFates acksAll() {
        return acksAll;
    }

    public RecordFates acksOne() {
        return acksOne;
    }

    @Override
    public void close() {
        timer.close();
        clients.close();
    }
}
